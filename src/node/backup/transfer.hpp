#pragma once
// What `meshmq_ctl data backup` and the nodes agree on. Protocol: docs/wire/backup-v1.md.

#include <algorithm>
#include <cstdint>

#include "node/sessions/store/free_space.hpp"

namespace meshmq::node::backup {

inline constexpr const char* rpc_module = "meshmq_backup";

/// The size of the piece of a file that begins at `offset`.
inline std::size_t piece_bytes(std::uint64_t file_bytes, std::uint64_t offset) {
  return std::min(file_bytes - offset, FreeSpace::megabyte / 2);
}

/// The free space that a backup must leave on a disk, so that a node with `data_bytes` there refuses no
/// messages. It is 0 if the capacity is unknown.
inline std::uint64_t disk_margin(std::uint64_t capacity, std::uint64_t data_bytes) {
  return std::min(capacity / 4, 128 * FreeSpace::megabyte + FreeSpace().needed_for(data_bytes));
}

inline double megabytes(std::uint64_t bytes) {
  return static_cast<double>(bytes) / FreeSpace::megabyte;
}

}  // namespace meshmq::node::backup
