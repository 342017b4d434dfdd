#pragma once
// Commands that print a whole table.

#include <string>
#include <utility>

#include "admin/commands/command.hpp"
#include "base/cursor.hpp"
#include "base/printable.hpp"

namespace meshmq::admin {

/// Answers with `line(row)` for each row, or with a list of `json(row)`. The answer is built in slices.
template <class Row, class Line, class ToJson>
void answer_listing(Context& context, const Call& call, Cursor<Row> rows, Line line, ToJson json) {
  context.control.jobs().start(
      "listing", [call, rows = std::move(rows), line, json, text = std::string(call.json ? "[" : "")](
                     Budget& budget, Now) mutable {
        const bool complete = rows.advance(budget, [&](const Row& row) {
          budget.spend(Budget::heavy_row);
          if (call.json && text.size() > 1) text += ',';
          text += call.json ? json(row).text() : line(row);
        });
        if (!complete) return false;
        if (call.json) text += "]\n";
        call.done({Outcome::done, std::move(text)});
        return true;
      });
}

/// The same for rows that are shown as one name.
template <class Row, class Name>
void answer_names(Context& context, const Call& call, Cursor<Row> rows, Name name) {
  answer_listing(
      context, call, std::move(rows), [name](const Row& row) { return printable(name(row)) + "\n"; },
      [name](const Row& row) { return Json(name(row)); });
}

}  // namespace meshmq::admin
