#pragma once
// The files of this node's part of a backup, until they have been fetched.

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "node/backup/manifest.hpp"
#include "server/disk/data_dir.hpp"
#include "store/checkpoint.hpp"

namespace meshmq::server {

/// Thread rule: filled by one thread, and then read by any. Reading and the destructor block.
class PartSource {
 public:
  /// Adds the membership, the identity and the saved settings.
  Result<void> add_small_files(const DataDir& data, const std::string& membership);
  void add_database(const std::string& path, const std::shared_ptr<const store::Checkpoint>& checkpoint);

  /// Without checksums.
  std::vector<node::backup::File> files() const;
  Result<std::string> read(const std::string& path, std::uint64_t offset) const;
  /// Whether a checkpoint keeps deleted files on a disk that is nearly full.
  bool takes_needed_space(std::uint64_t backlog_bytes) const;

 private:
  /// By their paths in the part. The names are those of the links, with their directories.
  std::map<std::string, store::Checkpoint::File> files_;
  std::vector<std::shared_ptr<const store::Checkpoint>> checkpoints_;
};

}  // namespace meshmq::server
