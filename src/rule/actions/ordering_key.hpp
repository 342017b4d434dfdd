#pragma once
// The setting `ordering_key`: which records of a sink must keep their order.

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "rule/contract/types.hpp"
#include "rule/sql/template.hpp"

namespace meshmq::rule {

/// Immutable, and shared by all workers.
class OrderingKey {
 public:
  /// The dialect is fixed, because the rules of both must agree on a key.
  explicit OrderingKey(std::string_view text) : template_(Template::parse(text, Dialect::v5)) {}

  /// It has placeholders, and each names a column.
  bool is_valid() const;
  std::span<const Template::Segment> segments() const { return template_.segments(); }
  /// RecordNotes::order. Nothing if a value is missing: the record then keeps the order of its client.
  std::optional<std::uint64_t> of(const ActionInput& input) const;

 private:
  Template template_;
};

}  // namespace meshmq::rule
