#include "rule/actions/ordering_key.hpp"

#include <algorithm>

#include "base/hash.hpp"
#include "rule/actions/field_template.hpp"

namespace meshmq::rule {

bool OrderingKey::is_valid() const {
  const auto is_all_columns = [](const Template::Segment& one) {
    return one.placeholder && one.path.empty();
  };
  return template_.has_placeholders() && std::ranges::none_of(segments(), is_all_columns);
}

std::optional<std::uint64_t> OrderingKey::of(const ActionInput& input) const {
  std::uint64_t hash = 0;
  for (const Template::Segment& segment : segments()) {
    if (!segment.placeholder) continue;
    const Value value = placeholder_value(segment, input);
    if (value.is_missing()) return std::nullopt;
    hash = value.is_text() ? hash_bytes(value.text(), hash) : hash_bytes(to_text(value, Dialect::v5), hash);
  }
  return hash;
}

}  // namespace meshmq::rule
