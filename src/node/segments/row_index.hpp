#pragma once
// Where the rows of one series are.

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

namespace meshmq::node::segments {

/// Names a segment in memory; see Catalog.
using Handle = std::uint32_t;
inline constexpr Handle handle_max = (1U << 26) - 1;

struct Place {
  Handle segment = 0;  ///< 0: the row is stored under its own key
  std::uint8_t slot = 0;
  std::uint8_t weight = 0;  ///< see weight_of()

  /// The row is in the batch that is being packed.
  static constexpr Place pending() { return {.slot = 1, .weight = 1}; }
  bool is_pending() const { return segment == 0 && slot != 0; }
};

/// An ordered map from row number to Place, at four bytes per row and per segment. Thread rule: one owner.
class RowIndex {
 public:
  RowIndex() = default;
  RowIndex(const RowIndex&) = delete;
  RowIndex& operator=(const RowIndex&) = delete;

  bool empty() const { return blocks_.empty(); }

  /// These return where the row was.
  std::optional<Place> put(std::uint64_t row, Place place);
  std::optional<Place> take(std::uint64_t row);
  std::optional<Place> find(std::uint64_t row);
  /// Calls visit(row, place) from row `first` on, until it returns false; then this returns false too.
  template <class Visit>
  bool visit_from(std::uint64_t first, Visit&& visit) const {
    for (auto block = blocks_.lower_bound(first / block_rows); block != blocks_.end(); ++block) {
      for (const Entry& entry : block->second.entries) {
        const std::uint64_t row = block->first * block_rows + entry.offset();
        if (row >= first && entry.is_live() && !visit(row, block->second.place(entry))) return false;
      }
    }
    return true;
  }

 private:
  static constexpr std::uint64_t block_rows = 1024;

  /// Ten bits of offset, ten for an index into Block::segments, six of slot and six of weight.
  struct Entry {
    std::uint32_t bits = 0;

    static Entry of(std::uint64_t row, std::size_t segment_index, Place place) {
      return {static_cast<std::uint32_t>((row % block_rows) << 22 | segment_index << 12 |
                                         std::uint64_t{place.slot} << 6 | place.weight)};
    }
    std::uint64_t offset() const { return bits >> 22; }
    bool is_live() const { return (bits & 63) != 0; }
  };
  /// Entries are sorted. Dead ones stay until they are most, so that taking a row moves no others.
  struct Block {
    std::vector<Entry> entries;
    std::vector<Handle> segments;  ///< some are repeated, or no longer used
    std::size_t live = 0;

    std::vector<Entry>::iterator position(std::uint64_t offset);
    Place place(Entry entry) const {
      return {segments[(entry.bits >> 12) % block_rows], static_cast<std::uint8_t>(entry.bits >> 6 & 63),
              static_cast<std::uint8_t>(entry.bits & 63)};
    }
    Entry encode(std::uint64_t row, Place where);
    void drop_unused_segments();
  };

  Block* block_of(std::uint64_t row);
  Entry* entry_of(std::uint64_t row);

  std::map<std::uint64_t, Block> blocks_;
  std::pair<const std::uint64_t, Block>* last_ = nullptr;  ///< most rows are near the previous one
};

}  // namespace meshmq::node::segments
