#pragma once
// The directory that `meshmq init` writes.

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "base/result.hpp"

namespace meshmq::server {

/// Only the owner can read what it creates.
class InitDirectory {
 public:
  /// Contents by relative path, or the error that prevented them. After any error, nothing is written.
  using Files = std::map<std::string, Result<std::string>>;

  explicit InitDirectory(std::filesystem::path path) : path_(std::move(path)) {}

  Result<std::string> read(const std::string& name) const;
  bool has(const std::string& name) const;
  /// The folders that have a meshmq.conf, sorted. An unreadable one counts, so that no node is skipped.
  std::vector<std::string> hosts() const;
  /// A line for each of those whose node.name has another host.
  std::string warnings() const;
  /// Writes all files or none. Fails if one exists.
  Result<void> create(const Files& files) const;
  /// Keeps each former file as NAME.1, NAME.2 and so on. The new one inherits its owner and permissions.
  Result<void> supersede(const Files& files) const;

 private:
  std::filesystem::path path_;
};

}  // namespace meshmq::server
