#include "sinks/rejection.hpp"

#include <utility>

#include "base/printable.hpp"
#include "base/text.hpp"
#include "sasl/base64.hpp"

namespace meshmq::sinks {

Json field_as_json(std::optional<std::string_view> field) {
  if (!field) return {};
  if (find_no_utf8(*field) == std::string_view::npos) return *field;
  return Json::object({{"base64", sasl::to_base64(*field)}});
}

std::string quoted_error(std::string_view text) {
  constexpr std::size_t bytes_max = 400;
  return printable(shortened(text.substr(0, text.find_last_not_of("\r\n ") + 1), bytes_max));
}

void reject(rule::BatchResult& result, std::size_t index, std::string error, const Json& description,
            rule::Outcome outcome) {
  result.outcomes[index] = outcome;
  result.rejections.push_back({index, std::move(error), description.text()});
}

void reject_foreign(rule::BatchResult& result, std::size_t index) {
  reject(result, index, "the record was not made for this type of resource", Json::object({}));
}

}  // namespace meshmq::sinks
