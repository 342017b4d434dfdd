#pragma once
// Stores many rows of a journal under few keys. Why: ADR 27.

#include <cstdint>
#include <memory>

#include "node/segments/packer.hpp"
#include "node/segments/row_reader.hpp"

namespace meshmq::node::segments {

/// It stands between JournalPort and a key-value database, whose cost is mostly per key. It does no
/// I/O itself: each batch that it returns must be written atomically before the next call. If that fails,
/// the object is ahead of the disk, and must be replaced. Thread rule: one owner.
class SegmentStore {
 public:
  static Result<std::unique_ptr<SegmentStore>> load(ReadDisk disk, const Limits& limits = {});

  /// What to write instead of `rows`, in which no key may come twice.
  StoreBatch pack(const StoreBatch& rows);
  Result<StorePage> read(const StoreQuery& query) { return reader_.read(query); }
  /// The first half of read() for a query with keys; read_located() is the second.
  std::vector<Location> locate(const StoreQuery& query) { return reader_.locate(query); }

  /// The size of the bodies that are still needed, roughly.
  std::uint64_t body_bytes() const { return catalog_.bytes(); }
  /// The size of the live rows in segments, roughly.
  std::uint64_t packed_bytes() const;
  /// One step back to a key for each row, which earlier versions read. Empty: that is complete.
  Result<StoreBatch> unpack();
  /// After a repair: the headers that it has lost, from their bodies. This object must then be replaced.
  Result<StoreBatch> lost_headers() const;

 private:
  SegmentStore(ReadDisk disk, const Limits& limits) : disk_(std::move(disk)), limits_(limits) {}

  Result<StoreBatch> live_rows(Handle handle);
  void take_sparse(std::size_t count, StoreBatch& rows);
  void take_loose(const Series& series, SeriesRows& known, StoreBatch& rows);

  const ReadDisk disk_;
  const Limits limits_;
  Catalog catalog_;
  Lenders originals_;
  RowReader reader_{disk_, catalog_, originals_.read};
  bool format_raised_ = false;
  Handle unpacked_ = 0;  ///< the segments below are gone
};

}  // namespace meshmq::node::segments
