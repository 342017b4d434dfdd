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

/// Where messages are on disk that may be written again under other keys.
class Originals {
 public:
  /// Remembers at least the last `rows` messages.
  explicit Originals(std::size_t rows) : generation_rows_(rows) {}

  bool empty() const { return newer_.empty(); }
  /// A batch has been written. All is forgotten once the copying has ended.
  void age() {
    if (!empty() && ++idle_batches_ == idle_batches_max) *this = Originals(generation_rows_);
  }
  void note(std::string_view message_row, Location location);
  /// A candidate, whose content must be compared; or no location.
  Location find(std::string_view message_row) const;

 private:
  static constexpr std::size_t idle_batches_max = 1000;

  std::size_t generation_rows_;
  /// By a hash of invariant_part().
  boost::unordered_flat_map<std::uint64_t, Location> newer_;
  boost::unordered_flat_map<std::uint64_t, Location> older_;
  std::size_t idle_batches_ = 0;
};

}  // namespace meshmq::node::segments
