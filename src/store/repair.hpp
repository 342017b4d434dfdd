#pragma once
// What can be had of a damaged database, in a new one; the damaged files are kept.

#include <cstddef>
#include <string>

#include "base/result.hpp"

namespace meshmq::store {

/// A database changes its files when it is opened, also for the worse if one of them is damaged. So they have
/// a second name, `<path>.before`, from before it is opened until it has been read whole. Costs no room:
/// links, or nothing where the file system has none.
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
