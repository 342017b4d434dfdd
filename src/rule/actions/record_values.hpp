#pragma once
// The values that a record was rendered from, so that a corrected action can render it again.

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "rule/contract/record.hpp"
#include "rule/sql/template.hpp"

namespace meshmq::rule {

/// A record always keeps the values of its action's placeholders, and other columns as far as they are small.
/// A long text that the record's fields contain is not stored twice. Immutable, and shared by all workers.
class RecordValues {
 public:
  /// Whole columns are kept until they take this much.
  static constexpr std::size_t column_bytes_max = 1024;

  struct Restored {
    Value columns = Value::object();
    bool complete = false;  ///< it has all columns of the rule's result
  };

  /// `params`: those of the action.
  RecordValues(const Value& params, Dialect dialect);

  std::span<const Template::Segment> placeholders() const { return placeholders_; }
  bool needs_all() const { return needs_all_; }

  /// Appends RecordNotes::values for a record that has just been rendered from `columns`.
  void keep(const Value& columns, const RecordWriter& record, std::string& out) const;
  /// Reads what any action has kept. Nothing if that is malformed, or lacks a value that this action needs.
  std::optional<Restored> restore(std::string_view values, std::string_view record) const;

 private:
  void collect(const Value& param, Dialect dialect);

  std::vector<Template::Segment> placeholders_;
  bool needs_all_ = false;  ///< it has `${.}`
};

}  // namespace meshmq::rule
