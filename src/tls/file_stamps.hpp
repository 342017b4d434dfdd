#pragma once
// Whether files have changed since they were read.

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace meshmq::tls {

/// A hash of each file's contents. A file that becomes readable or unreadable has changed too. Thread rule:
/// one owner.
class FileStamps {
 public:
  /// Records the files' state. Call it before reading them, so that a change during the read is detected.
  void take(std::vector<std::string> paths);
  bool changed() const;

 private:
  struct Watched {
    std::string path;
    std::uint64_t taken = 0;
    std::uint64_t hash = 0;
    /// Device, inode and status change time as of `hash`. HTTP clients check their files at every request,
    /// so a file is read again only if these differ.
    std::optional<std::array<std::uint64_t, 4>> status{};

    std::uint64_t current_hash();
  };

  mutable std::vector<Watched> files_;
};

}  // namespace meshmq::tls
