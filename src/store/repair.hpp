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

/// Whether values begin with a timestamp that selects the newer version. Otherwise the first one read wins.
enum class Stamped : bool { no, yes };

/// Replaces a damaged database, which must be closed. The new one has the newest intact version of every row
/// in any file or log, and `damage` as node::damage_note. The old one stays in place until the new one is
/// complete, so a crash or failure loses nothing.
Result<Repaired> repair(const std::string& path, const std::string& node, const std::string& damage,
                        Stamped stamped = Stamped::yes);

}  // namespace meshmq::store
