#pragma once
// The meaning of the sections and rows in a JSON export of MeshMQ or EMQ X 4.

#include <boost/json/value.hpp>
#include <cstddef>
#include <memory>

#include "admin/data/backup.hpp"
#include "admin/data/export_members.hpp"
#include "admin/data/json_file.hpp"

namespace meshmq::admin {

struct ParsedRow {
  boost::json::value value;
  mqtt::MessagePtr message{};  ///< replaces `value` in the section `retained`; nullptr: malformed
  std::size_t bytes = 0;

  /// The expensive part of the work; for a background thread.
  static ParsedRow of(const ImportSection& section, boost::json::value value, std::size_t bytes);
};

/// Writes the rows of one document. Thread rule: the control thread.
class RowImport {
 public:
  /// `outline` must outlive it.
  static std::unique_ptr<RowImport> make(Context& context, const JsonOutline& outline, ImportMode mode);
  virtual ~RowImport() = default;
  virtual void write(const ImportSection& section, const ParsedRow& row, Now now) = 0;
  /// `done` is called once, perhaps before this returns.
  virtual void finish(Now now, const Imported& done) = 0;
};

bool is_own_export(const JsonOutline& outline);
/// Only an export of MeshMQ may be larger than `bytes_max`, which is management.max_import_size. Blocks.
Result<void> check_import_size(const FileSource& file, std::size_t bytes_max);

}  // namespace meshmq::admin
