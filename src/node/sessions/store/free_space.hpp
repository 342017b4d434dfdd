#pragma once
// How much free disk space a node's backlogs need.

#include <algorithm>
#include <cstdint>

namespace meshmq::node {

/// Of the file system that holds a session store.
struct FreeSpace {
  static constexpr std::uint64_t megabyte = 1024 * 1024;
  static constexpr std::uint64_t needed_max = 1024 * megabyte;
  /// No decision depends on larger amounts.
  static constexpr std::uint64_t plenty = 2 * needed_max;

  std::uint64_t bytes = plenty;
  bool has_reserve = true;

  /// Room for a compaction, which writes no more than is live, and for the messages in transit. The
  /// reserve is enough for a small backlog.
  std::uint64_t needed_for(std::uint64_t backlog) const {
    if (has_reserve && backlog < 16 * megabyte) return 0;
    return std::min({backlog, 64 * megabyte + backlog / 16, needed_max});
  }
  /// A copy must end well before publishers are refused, because this figure lags behind the disk.
  bool has_room_for_page(std::uint64_t page, std::uint64_t backlog) const {
    return bytes >= std::min(needed_for(backlog + page) / 2 * 3 + 4 * page, plenty / 8 * 7);
  }
  /// The size of all backlogs at which streams stop growing, well before needed_for() is reached.
  std::uint64_t backlog_max_with_streams() const {
    const std::uint64_t usable = (bytes - std::min(bytes, 32 * megabyte)) / 3 * 2;
    if (usable >= needed_max) return UINT64_MAX;
    return std::max(usable / 2, (usable - std::min(usable, 128 * megabyte)) * 16);
  }
  /// Whether the change is worth telling other nodes.
  bool differs_from(const FreeSpace& told) const {
    const auto [less, more] = std::minmax(bytes, told.bytes);
    return has_reserve != told.has_reserve || more - less > more / 16;
  }
};

}  // namespace meshmq::node
