#include "rule/functions/library.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>

#include "base/printable.hpp"
#include "rule/functions/lookup.hpp"
#include "rule/runtime/operators.hpp"
#include "rule/sql/template.hpp"

namespace meshmq::rule {

Result<const Function*> find_function(std::string_view name, std::size_t arguments) {
  const Function* found = nullptr;
  std::size_t fewest = std::numeric_limits<std::size_t>::max();
  std::size_t most = 0;
  functions::for_each_function([&](const Function& function) {
    if (function.name != name) return;
    const std::string_view letters = function.signature;
    const std::size_t required = std::min(letters.find_first_of("|*"), letters.size());
    const std::size_t allowed =
        letters.ends_with('*') ? limits::statement_bytes : std::max(required + 1, letters.size()) - 1;
    if (arguments >= required && arguments <= allowed) found = &function;
    fewest = std::min(fewest, required);
    most = std::max(most, allowed);
  });
  if (found != nullptr) return found;
  if (fewest <= most) {
    const std::string count = fewest == most                    ? std::to_string(most)
                              : most == limits::statement_bytes ? fmt::format("at least {}", fewest)
                                                                : fmt::format("{} to {}", fewest, most);
    return fail(Errc::invalid_argument, fmt::format("{} takes {} argument{}, not {}", name, count,
                                                    count.ends_with('1') ? "" : "s", arguments));
  }
  const std::string shown = printable(shortened(name, 60));
  if (name == "jq") return fail(Errc::unsupported, "the function jq is not supported");
  if (name.starts_with("schema_")) {
    return fail(Errc::unsupported,
                fmt::format("the function {} is not supported: there is no schema registry", shown));
  }
  return fail(Errc::invalid_argument, fmt::format("unknown function {}", shown));
}

namespace functions {

std::string text_of(const Call& call, const Value& value) {
  return call.work.weigh(value) ? to_text(value, call.dialect) : std::string();
}

Value whole_number(const Call& call, double number) {
  if (!(number >= -0x1p63 && number < 0x1p63)) return integer_overflow(call.work);
  return static_cast<std::int64_t>(number);
}

std::string to_hex(std::string_view bytes, bool upper_case) {
  const std::string_view digits = upper_case ? "0123456789ABCDEF" : "0123456789abcdef";
  std::string text;
  text.reserve(bytes.size() * 2);
  for (const char c : bytes) {
    text += digits[c >> 4 & 0xF];
    text += digits[c & 0xF];
  }
  return text;
}

}  // namespace functions
}  // namespace meshmq::rule
