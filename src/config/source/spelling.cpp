#include "config/source/spelling.hpp"

#include <algorithm>

#include "config/schema/schema.hpp"

namespace meshmq::config {

std::string_view canonical_spelling(std::string_view key, std::string_view value) {
  if (value != "true" && value != "false") return value;
  const std::string_view flag = value == "true" ? "on" : "off";
  if (const Key* row = find_key(key)) {
    const auto takes = [&](std::string_view text) {
      return parse_value(row->type, text, row->range, row->words).has_value();
    };
    return !takes(value) && takes(flag) ? flag : value;
  }
  const bool foreign_flag = std::ranges::any_of(foreign_keys(), [&](const ForeignKey& row) {
    return (row.same == "on" || row.same == "off") && matches(row.key, key);
  });
  return foreign_flag ? flag : value;
}

}  // namespace meshmq::config
