#pragma once
// Commands that print a whole table.

#include <string>
#include <utility>

#include "admin/commands/command.hpp"
#include "admin/context/listing.hpp"
#include "base/cursor.hpp"
#include "base/printable.hpp"

namespace meshmq::admin {

/// `line(row)` for each row, or a list of `json(row)`.
template <class Row, class Line, class ToJson>
std::string format_rows(const std::vector<Row>& rows, bool as_json, Line line, ToJson json) {
  std::string text = as_json ? "[" : "";
  for (const Row& row : rows) {
    if (as_json && text.size() > 1) text += ',';
    text += as_json ? json(row).text() : line(row);
  }
  if (as_json) text += "]\n";
  return text;
}

/// Answers with `format(rows, as_json)`, which may run on another thread. Its error refuses the command.
template <class Row, class Format>
void answer_formatted(Context& context, const Call& call, Listing<Row> listing, Format format) {
  const auto work = [format, json = call.json](Listed<Row> listed) -> Result<std::string> {
    return format(std::move(listed.rows), json);
  };
  run_listing(context, std::move(listing), {}, call.caller_gone, work,
              [call](Result<Result<std::string>> text) {
                if (!text || !*text) return call.refuse(text ? text->error().message : text.error().message);
                call.done({Outcome::done, std::move(**text)});
              });
}

/// Answers with format_rows(). `line` and `json` may run on another thread.
template <class Row, class Line, class ToJson>
void answer_listing(Context& context, const Call& call, Listing<Row> listing, Line line, ToJson json) {
  answer_formatted(context, call, std::move(listing),
                   [line, json](const std::vector<Row>& rows, bool as_json) {
                     return format_rows(rows, as_json, line, json);
                   });
}

/// Answers with rows that are lines, or JSON values if the call asks for JSON.
void answer_texts(Context& context, const Call& call, Cursor<std::string> texts);

/// For an ordered table. Its rows may be borrowed, so `line` and `json` run within the slices.
template <class Row, class Line, class ToJson>
void answer_listing(Context& context, const Call& call, Cursor<Row> rows, Line line, ToJson json) {
  const auto text_of_row = [line, json, as_json = call.json](const Row& row) -> std::string {
    return as_json ? json(row).text() : line(row);
  };
  answer_texts(context, call, transformed<std::string>(std::move(rows), text_of_row));
}

/// The same for rows that are shown as one name.
template <class Row, class Name>
void answer_names(Context& context, const Call& call, Cursor<Row> rows, Name name) {
  answer_listing(
      context, call, std::move(rows), [name](const Row& row) { return printable(name(row)) + "\n"; },
      [name](const Row& row) { return Json(name(row)); });
}

}  // namespace meshmq::admin
