#pragma once
// The segments of a database, and which of their rows are live.

#include <cstdint>
#include <deque>
#include <map>
#include <vector>

#include "node/segments/layout.hpp"
#include "node/segments/loans.hpp"
#include "node/segments/row_index.hpp"

namespace meshmq::node::segments {

struct Segment {
  SegmentId id = 0;        ///< 0: the handle is free
  std::uint64_t live = 0;  ///< a bit for each slot
  std::uint32_t bytes = 0;
  std::uint16_t weight = 0;
  std::uint16_t live_weight = 0;
  StoreArea area = StoreArea::journal;
  bool has_mask = false;  ///< on disk
  bool changed = false;   ///< since the last Catalog::settle()
  bool borrowed = false;  ///< it is one large row, whose bytes are in another body
};

struct SeriesRows {
  RowIndex index;
  /// Rows that were written under their own keys, oldest first. Some are gone by now.
  std::deque<std::uint64_t> loose;
};

/// It is rebuilt from the headers at each start. Thread rule: one owner.
class Catalog {
 public:
  using AllSeries = std::map<Series, SeriesRows>;

  /// For a new catalog.
  Result<void> load(const ReadDisk& disk);

  AllSeries& series() { return series_; }
  /// The series of a packable key, which is created if necessary.
  AllSeries::value_type& series_of(StoreArea area, std::string_view key);
  /// By handle.
  const std::deque<Segment>& segments() const { return segments_; }
  bool has_segments() const { return free_.size() + 1 < segments_.size(); }
  /// The size of all segments, including their dead rows.
  std::uint64_t bytes() const { return bytes_ + loans_.orphaned_bytes(); }
  bool is_full() const { return free_.empty() && segments_.size() > handle_max; }
  /// Segments of which less than a third is live.
  const std::map<SegmentId, Handle>& sparse() const { return sparse_; }
  void forget_sparse(SegmentId id) { sparse_.erase(id); }
  bool is_lender(SegmentId id) const { return loans_.is_lender(id); }

  SegmentId next_id() { return ++last_id_; }
  Handle add(SegmentId id, const Header& header, std::uint64_t live = UINT64_MAX);
  static void add_loose(SeriesRows& rows, std::uint64_t row, std::size_t bytes);
  /// Returns where the row was.
  std::optional<Place> remove(SeriesRows& rows, std::uint64_t row);
  /// The same for a row that is about to be added again.
  std::optional<Place> replace(SeriesRows& rows, std::uint64_t row);
  /// Appends what records the removals: masks, and the deletion of segments that have no live row.
  void settle(StoreBatch& changes);

 private:
  Result<void> load_headers(const ReadDisk& disk, StoreArea area);
  Result<void> load_loose(const ReadDisk& disk, StoreQuery range);
  std::optional<Place> vacate(std::optional<Place> place);
  void note_change(Handle handle);
  void note_if_sparse(Handle handle);
  void erase(Handle handle, StoreBatch& changes);

  AllSeries series_;
  AllSeries::value_type* last_series_ = nullptr;
  std::deque<Segment> segments_ = std::deque<Segment>(1);
  std::vector<Handle> free_;
  std::vector<Handle> changed_;
  std::map<SegmentId, Handle> sparse_;
  Loans loans_;
  SegmentId last_id_ = 0;
  std::uint64_t bytes_ = 0;
};

}  // namespace meshmq::node::segments
