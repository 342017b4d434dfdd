#include "base/csv.hpp"

#include <algorithm>
#include <utility>

#include "base/text.hpp"

namespace meshmq {

namespace {

/// As many columns as a spreadsheet has.
constexpr std::size_t csv_cells_max = 16384;

tl::unexpected<Error> csv_error(std::size_t line, std::string_view what) {
  return fail(Errc::malformed, "line " + std::to_string(line) + ": " + std::string(what));
}

class CsvReader {
 public:
  explicit CsvReader(std::string_view text) : rest_(text) {
    // Excel's own way to name the separator.
    if (rest_.starts_with("sep=") && rest_.substr(4).find('\n') == 1) {
      separator_ = rest_[4];
      rest_.remove_prefix(5);
    } else if (const auto at = rest_.find_first_of(",;\t", rest_.find_first_not_of(" \t\n"));
               at != std::string_view::npos) {
      separator_ = rest_[at];
    }
  }

  bool at_end() const { return rest_.empty(); }

  Result<CsvRow> row() {
    CsvRow made{.line = line_};
    std::size_t column = 0;
    do {
      if (++column > csv_cells_max)
        return csv_error(line_, "more than " + std::to_string(csv_cells_max) + " cells");
      while (rest_.starts_with(' ')) rest_.remove_prefix(1);
      auto cell = take('"') ? quoted_cell() : Result<std::string>(trim(up_to_separator()));
      if (!cell) return tl::unexpected(cell.error());
      if (cell->empty()) continue;
      made.cells.resize(column - 1);
      made.cells.push_back(*std::move(cell));
    } while (take(separator_));
    if (take('\n')) ++line_;
    return made;
  }

 private:
  bool take(char c) {
    if (!rest_.starts_with(c)) return false;
    rest_.remove_prefix(1);
    return true;
  }

  std::string_view up_to_separator() {
    const char ends[] = {separator_, '\n'};
    const std::string_view text = rest_.substr(0, rest_.find_first_of(std::string_view(ends, 2)));
    rest_.remove_prefix(text.size());
    return text;
  }

  Result<std::string> quoted_cell() {
    std::string text;
    while (true) {
      const std::size_t quote = rest_.find('"');
      if (quote == std::string_view::npos) return csv_error(line_, "a quote is not closed");
      text += rest_.substr(0, quote);
      rest_.remove_prefix(quote + 1);
      if (!take('"')) break;
      text += '"';
    }
    line_ += static_cast<std::size_t>(std::ranges::count(text, '\n'));
    if (!trim(up_to_separator()).empty())
      return csv_error(line_, "text after a closing quote; write a quote inside a cell as \"\"");
    return text;
  }

  std::string_view rest_;
  char separator_ = ',';
  std::size_t line_ = 1;
};

Result<std::vector<std::string>> column_names(CsvRow header) {
  for (std::string& name : header.cells) {
    for (char& c : name) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  }
  std::vector<std::string> sorted = header.cells;
  std::erase(sorted, "");
  std::ranges::sort(sorted);
  if (std::ranges::adjacent_find(sorted) != sorted.end())
    return csv_error(header.line, "two columns have the same name");
  return std::move(header.cells);
}

}  // namespace

bool CsvTable::has(std::string_view column) const {
  return std::ranges::find(columns, column) != columns.end();
}

std::string_view CsvTable::cell(const CsvRow& row, std::string_view column) const {
  const auto index = static_cast<std::size_t>(std::ranges::find(columns, column) - columns.begin());
  return index < row.cells.size() ? std::string_view(row.cells[index]) : std::string_view();
}

Result<CsvTable> read_csv(std::string_view bytes, const CsvVisit& visit) {
  const std::string text = plain_text(bytes);
  if (const std::size_t at = find_no_utf8(text); at != std::string::npos) {
    const auto breaks = std::ranges::count(std::string_view(text).substr(0, at), '\n');
    return csv_error(static_cast<std::size_t>(breaks) + 1, "not UTF-8; save the file as CSV UTF-8");
  }
  CsvTable table;
  bool has_rows = false;
  for (CsvReader reader(text); !reader.at_end();) {
    auto row = reader.row();
    if (!row) return tl::unexpected(row.error());
    if (row->cells.empty()) continue;
    if (table.columns.empty()) {
      auto names = column_names(*std::move(row));
      if (!names) return tl::unexpected(names.error());
      table.columns = *std::move(names);
    } else if (row->cells.size() > table.columns.size() && !has_rows) {
      return csv_error(row->line,
                       "more cells than the first row has; remove any title above the column names, "
                       "and put a cell with a separator in quotes");
    } else if (row->cells.size() > table.columns.size()) {
      return csv_error(row->line, "more cells than the first row has; put a cell with a separator in quotes");
    } else {
      has_rows = true;
      if (!visit) {
        table.rows.push_back(*std::move(row));
      } else if (const auto taken = visit(table, *row); !taken) {
        return tl::unexpected(taken.error());
      }
    }
  }
  return table;
}

}  // namespace meshmq
