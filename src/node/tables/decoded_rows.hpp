#pragma once
// Decodes the rows of a last-writer-wins table. `Row::decode(bytes)` returns std::optional<Row>; an
// unreadable row counts as absent.

#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "node/tables/lww_rows.hpp"

namespace meshmq::node {

template <class Row>
std::optional<Row> find_row(const LwwRows& rows, std::string_view key) {
  const std::string* value = rows.find(key);
  return value == nullptr ? std::nullopt : Row::decode(*value);
}

/// The same, but returns `otherwise` for an unreadable row, so that access control can fail closed.
template <class Row>
std::optional<Row> find_row(const LwwRows& rows, std::string_view key, Row otherwise) {
  const std::string* value = rows.find(key);
  if (value == nullptr) return std::nullopt;
  auto row = Row::decode(*value);
  return row ? std::move(row) : std::optional<Row>(std::move(otherwise));
}

/// Calls visit(key, row) for every live, readable row, in key order.
template <class Row, class Visit>
void for_each_row(const LwwRows& rows, Visit&& visit) {
  rows.for_each_live([&](std::string_view key, std::string_view value) {
    if (auto row = Row::decode(value)) visit(key, *std::move(row));
  });
}

}  // namespace meshmq::node
