#pragma once
// CSV (RFC 4180) as editors and spreadsheets save it.

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"

namespace meshmq {

struct CsvRow {
  std::size_t line = 0;  ///< where it starts
  std::vector<std::string> cells{};
};

struct CsvTable {
  std::vector<std::string> columns{};  ///< in lower case
  std::vector<CsvRow> rows{};

  bool has(std::string_view column) const;
  /// Empty if there is no such column, or the row is too short.
  std::string_view cell(const CsvRow& row, std::string_view column) const;
};

/// Takes the rows instead of CsvTable::rows. An error ends the reading.
using CsvVisit = std::function<Result<void>(const CsvTable&, const CsvRow&)>;

/// The first row names the columns, and shows whether commas, semicolons or tabs separate them. Reads the
/// encodings of plain_text(), skips empty rows, and trims cells that are not quoted. Errors start with the
/// line, `line 3: ...`, and never repeat a cell.
Result<CsvTable> read_csv(std::string_view bytes, const CsvVisit& visit = {});

}  // namespace meshmq
