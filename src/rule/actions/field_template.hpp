#pragma once
// The templates of sinks. They also know `${record_id}`, and escape each value for the place where it stands.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "rule/contract/types.hpp"
#include "rule/sql/template.hpp"

namespace meshmq::rule {

/// 16 hexadecimal digits.
std::string record_id_text(std::uint64_t id);
/// The value of a placeholder; it may borrow from the columns.
Value placeholder_value(const Template::Segment& segment, const ActionInput& input);

void append_percent_escape(std::string& out, char byte);
/// Percent-encodes all but the unreserved characters of RFC 3986.
void escape_for_url(std::string& out, std::string_view text);
/// Appends `text` if it is a JSON document, and otherwise a JSON string that holds it.
void append_as_json(std::string& out, std::string_view text);

/// Immutable, and shared by all workers.
class FieldTemplate {
 public:
  FieldTemplate() = default;
  /// `escape` applies to all values; nullptr leaves them as they are.
  FieldTemplate(std::string_view text, Dialect dialect, Template::Escape escape = nullptr);
  /// For a body or a payload; an empty one is all columns as JSON. If the text is a JSON object or array, a
  /// value inside a string is escaped, and any other becomes exactly one JSON value.
  static FieldTemplate document(std::string_view text, Dialect dialect, bool expects_json);

  const Template& source() const { return template_; }
  bool is_all_columns() const { return all_columns_; }
  bool renders_json() const { return all_columns_ || !in_string_.empty(); }
  /// Whether a placeholder stands inside a string of a JSON template.
  bool has_quoted_placeholder() const;
  /// Appends to `out`. Fails at limits::result_bytes.
  Result<void> render(std::string& out, const ActionInput& input) const;
  /// Adds it as the next field of a record. `scratch` is overwritten.
  Result<void> write(RecordWriter& out, const ActionInput& input, std::string& scratch) const;

 private:
  void append_value(std::string& out, std::size_t segment, const Value& value) const;

  Template template_;
  Template::Escape escape_ = nullptr;
  std::vector<bool> in_string_;  ///< of a JSON template, for each segment
  bool all_columns_ = false;
};

}  // namespace meshmq::rule
