#pragma once
// The values of segments, as read from the disk.

#include <boost/unordered/unordered_flat_map.hpp>
#include <optional>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "node/segments/layout.hpp"

namespace meshmq::node::segments {

/// Lives for one read or write. A value is missing only if a repair has lost its segment.
class Bodies {
 public:
  /// Reads the segments of these values, and those that the values refer to. Each is read once.
  Result<void> fetch(const ReadDisk& disk, std::span<const Location> locations);
  const Slot* slot(Location location) const;
  std::optional<std::string> value(Location location) const;

 private:
  struct Body {
    std::string bytes;
    std::vector<Slot> slots;
  };

  Result<void> fetch_own(const ReadDisk& disk, std::span<const Location> locations);

  std::unordered_map<SegmentId, Body> bodies_;
};

/// Where the messages are that were last read in order to be written again: see StoreQuery::for_copy.
class Originals {
 public:
  bool empty() const { return newer_.empty(); }
  /// A batch has been written. All is forgotten once the copying has ended.
  void age() {
    if (!empty() && ++idle_batches_ == idle_batches_max) *this = {};
  }
  void note(std::string_view message_row, Location location);
  /// A candidate, whose content must be compared; or no location.
  Location find(std::string_view message_row) const;

 private:
  /// More than a promotion has between its reads and its writes.
  static constexpr std::size_t generation_rows = 100'000;
  static constexpr std::size_t idle_batches_max = 1000;

  /// By the hash of invariant_part().
  boost::unordered_flat_map<std::uint64_t, Location> newer_;
  boost::unordered_flat_map<std::uint64_t, Location> older_;
  std::size_t idle_batches_ = 0;
};

}  // namespace meshmq::node::segments
