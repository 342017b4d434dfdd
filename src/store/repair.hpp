#pragma once
// Salvages a damaged database into a new one; the damaged files are preserved.

#include <cstddef>
#include <string>

#include "base/result.hpp"

namespace meshmq::store {

/// Hard-links the files as `<path>.before` until the database has been read whole, because opening a damaged
/// database can make it worse. This takes no space, and does nothing where the file system has no links.
void keep_files(const std::string& path);
void forget_kept_files(const std::string& path);

/// `<path>-<time>`, which no file has yet.
std::string dated_name(const std::string& path);

struct Repaired {
  std::string kept;  ///< where the damaged files are
  std::size_t rows = 0;
  std::size_t sessions = 0;
};

/// Whether values begin with a stamp that tells the newer of two. Without, the database is believed first.
enum class Stamped : bool { no, yes };

/// Puts a new database in the place of a damaged one, which must be closed. It has every row that any file or
/// log still holds whole, the newest of each key, and `damage` as node::damage_note. Until it is complete the
/// old one stays where it is: an end in between costs nothing, and a failure neither.
Result<Repaired> repair(const std::string& path, const std::string& node, const std::string& damage,
                        Stamped stamped = Stamped::yes);

}  // namespace meshmq::store
