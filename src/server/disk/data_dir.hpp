#pragma once
// A node's data directory, and the lock that gives one process exclusive use of it.

#include <string>
#include <string_view>

#include "base/result.hpp"

namespace meshmq::server {

/// Held for as long as the process runs. Thread rule: one owner.
class DataDir {
 public:
  /// Makes the directory if there is none. Fails if another process holds it, and says which.
  static Result<DataDir> open(const std::string& path);
  /// The process that holds the directory; 0: none. Fails if one may not look.
  static Result<long> find_holder(const std::string& path);
  /// Like find_holder(), but returns 0 instead of failing.
  static long holder(const std::string& path) { return find_holder(path).value_or(0); }
  /// Whether the process has the lock file open, according to the kernel.
  static bool is_locked_by(const std::string& path, long pid);
  /// The line that the last holder recorded with write_exit_note(); empty if none.
  static std::string read_exit_note(const std::string& path);

  DataDir(DataDir&& other) noexcept;
  DataDir& operator=(DataDir&&) = delete;
  ~DataDir();

  const std::string& path() const { return path_; }
  /// The whole file, or an empty text if there is none.
  Result<std::string> read(const std::string& name) const;
  /// Replaces a file atomically. The new content is durable when this returns.
  Result<void> replace(const std::string& name, std::string_view content, unsigned mode) const;
  void remove(const std::string& name) const;
  /// Records one line for a process that waits for this one to end. Works on a full disk.
  void write_exit_note(const std::string& line) const;

 private:
  DataDir(std::string path, int lock) : path_(std::move(path)), lock_(lock) {}

  std::string path_;
  int lock_;
};

/// False also if the path cannot be examined: opening it then reports the reason.
bool is_missing(const std::string& path);
/// As DataDir::replace(), for a file anywhere.
Result<void> replace_file(const std::string& path, std::string_view content, unsigned mode);
/// Renames a file, and syncs the directory.
Result<void> rename_durably(const std::string& temporary, const std::string& path);

}  // namespace meshmq::server
