#pragma once
// The table of contents of a backup. Format: docs/wire/backup-v1.md.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "base/time.hpp"

namespace meshmq::node::backup {

inline constexpr const char* manifest_name = "backup.manifest";
inline constexpr const char* parts_directory = "nodes";
inline constexpr std::size_t manifest_bytes_max = 64 * 1024 * 1024;

// The paths in a part. All but the first are the same as in a data directory.
inline constexpr const char* membership_path = "membership";
inline constexpr const char* tables_path = "store";
inline constexpr const char* journal_path = "sessions/store";
inline constexpr const char* optional_paths[] = {
    "data.id",           "copy-of",     "release", "pinned.conf", "conf-set.conf", "conf-set-cluster.conf",
    "conf-set-acl.conf", "sso_settings"};

struct File {
  std::string path;
  std::uint64_t bytes = 0;
  std::uint32_t crc = 0;

  friend bool operator==(const File&, const File&) = default;
};

/// The data of one node.
struct Part {
  std::string node;
  std::string version;
  std::vector<File> files{};

  std::uint64_t bytes() const;
  friend bool operator==(const Part&, const Part&) = default;
};

struct Manifest {
  WallMillis taken_at = 0;
  std::vector<Part> parts{};
  std::vector<std::string> absent{};  ///< members that were not running, and had no sessions

  std::uint64_t bytes() const;
  std::vector<std::string> nodes() const;
  /// nullptr if there is no such part.
  const Part* find(std::string_view node) const;
  std::string encode() const;
  /// No name or path in the result leads out of its directory. Errc::unsupported: a later format.
  static Result<Manifest> decode(std::string_view text);
  friend bool operator==(const Manifest&, const Manifest&) = default;
};

/// Whether this is `name@host`, and usable as a file name.
bool is_node_name(std::string_view name);

}  // namespace meshmq::node::backup
