#pragma once
// A backup in a directory. Nothing here changes it.

#include <string>

#include "cluster/contract/membership.hpp"
#include "node/backup/inventory.hpp"
#include "node/backup/manifest.hpp"

namespace meshmq::server {

class StoredBackup {
 public:
  /// Reads the manifest, and refuses the backup of a newer version.
  static Result<StoredBackup> open(const std::string& directory);

  const node::backup::Manifest& manifest() const { return manifest_; }
  /// Checks the size and checksum of every file, and then counts the contents.
  Result<node::backup::Inventory> verify(WallMillis now) const;
  Result<cluster::Membership> membership_of(const node::backup::Part& part) const;
  /// Copies a file, and checks it again.
  Result<void> copy(const node::backup::Part& part, const node::backup::File& file,
                    const std::string& to) const;

 private:
  std::string path_of(const node::backup::Part& part, std::string_view path) const;
  Result<void> count(const node::backup::Part& part, node::backup::Inventory& inventory) const;

  std::string directory_;
  node::backup::Manifest manifest_;
};

}  // namespace meshmq::server
