#include "rule/runtime/function.hpp"

#include <fmt/format.h>

#include <fmt/ranges.h>
#include <algorithm>

namespace meshmq::rule {

std::size_t Call::choice(std::size_t index, std::initializer_list<std::string_view> words) const {
  if (!has(index)) return 0;
  const auto found = std::find(words.begin(), words.end(), text(index));
  if (found != words.end()) return static_cast<std::size_t>(found - words.begin());
  stop(fmt::format("argument {} must be one of '{}'", index + 1,
                   fmt::join(words.begin(), words.end(), "', '")));
  return 0;
}

Value Call::stop(std::string_view message) const {
  return work.stop(fmt::format("{}: {}", name, message));
}

}  // namespace meshmq::rule
