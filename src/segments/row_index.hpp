#pragma once
// Where the rows of one series are.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

namespace meshmq::segments {

/// Names a segment in memory; see Catalog.
using Handle = std::uint32_t;
inline constexpr Handle handle_max = (1U << 26) - 1;

struct Place {
  Handle segment = 0;  ///< 0: the row is stored under its own key
  std::uint8_t slot = 0;
  std::uint8_t weight = 0;
};

/// An ordered map from row number to Place, at six bytes per row. Thread rule: one owner.
class RowIndex {
 public:
  bool empty() const { return blocks_.empty(); }

  /// The row must be new.
  void insert(std::uint64_t row, Place place) {
    Block& block = blocks_[row / block_rows];
    block.insert(position(block, row), Entry::of(row, place));
  }
  std::optional<Place> find(std::uint64_t row) const {
    const auto block = blocks_.find(row / block_rows);
    if (block == blocks_.end()) return std::nullopt;
    const auto it = position(block->second, row);
    if (it == block->second.end() || it->offset() != row % block_rows) return std::nullopt;
    return it->place();
  }
  std::optional<Place> take(std::uint64_t row) {
    const auto found = blocks_.find(row / block_rows);
    if (found == blocks_.end()) return std::nullopt;
    Block& block = found->second;
    const auto it = position(block, row);
    if (it == block.end() || it->offset() != row % block_rows) return std::nullopt;
    const Place place = it->place();
    block.erase(it);
    if (4 * block.size() < block.capacity()) block.shrink_to_fit();
    if (block.empty()) blocks_.erase(found);
    return place;
  }
  /// Calls visit(row, place) from row `first` on, until it returns false; then this returns false too.
  template <class Visit>
  bool visit_from(std::uint64_t first, Visit&& visit) const {
    for (auto block = blocks_.lower_bound(first / block_rows); block != blocks_.end(); ++block) {
      for (const Entry& entry : block->second) {
        const std::uint64_t row = block->first * block_rows + entry.offset();
        if (row >= first && !visit(row, entry.place())) return false;
      }
    }
    return true;
  }

 private:
  static constexpr std::uint64_t block_rows = 1024;

  struct Entry {
    std::uint16_t offset_and_slot;
    std::uint16_t handle_high_and_weight;
    std::uint16_t handle_low;

    static Entry of(std::uint64_t row, Place place) {
      return {static_cast<std::uint16_t>((row % block_rows) << 6 | place.slot),
              static_cast<std::uint16_t>((place.segment >> 16) << 6 | place.weight),
              static_cast<std::uint16_t>(place.segment)};
    }
    std::uint64_t offset() const { return std::uint64_t{offset_and_slot} >> 6; }
    Place place() const {
      return {(Handle{handle_high_and_weight} >> 6) << 16 | handle_low,
              static_cast<std::uint8_t>(offset_and_slot & 63),
              static_cast<std::uint8_t>(handle_high_and_weight & 63)};
    }
  };
  using Block = std::vector<Entry>;

  static Block::const_iterator position(const Block& block, std::uint64_t row) {
    return std::partition_point(block.begin(), block.end(),
                                [row](const Entry& entry) { return entry.offset() < row % block_rows; });
  }

  std::map<std::uint64_t, Block> blocks_;
};

}  // namespace meshmq::segments
