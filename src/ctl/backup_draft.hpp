#pragma once
// The directory of a backup that is being written.

#include <filesystem>
#include <string>

#include "node/backup/manifest.hpp"

namespace meshmq::ctl {

/// Unless it is committed, the destructor removes what it has created.
class BackupDraft {
 public:
  explicit BackupDraft(std::filesystem::path directory) : directory_(std::move(directory)) {}
  BackupDraft(const BackupDraft&) = delete;
  BackupDraft& operator=(const BackupDraft&) = delete;
  ~BackupDraft();

  /// The directory must be missing or empty.
  Result<void> create();
  /// Fails unless the rest of the backup fits with a margin, since a node may use the same disk.
  Result<void> check_space(std::uint64_t bytes_left, std::uint64_t bytes_total) const;
  std::string path_of(const std::string& node, const std::string& file) const { return parts_ / node / file; }
  /// Makes the files durable, and then writes the manifest.
  Result<void> commit(const node::backup::Manifest& manifest);

 private:
  const std::filesystem::path directory_;
  std::filesystem::path parts_;  ///< empty: there is nothing to remove
  bool is_new_ = false;
};

}  // namespace meshmq::ctl
