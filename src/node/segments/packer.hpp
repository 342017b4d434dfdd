#pragma once
// Turns one batch of rows into changes of segments.

#include <map>
#include <span>
#include <vector>

#include "node/segments/bodies.hpp"
#include "node/segments/catalog.hpp"

namespace meshmq::node::segments {

/// Not configurable; tests and the simulator lower these values.
struct Limits {
  /// A segment is read whole, even for one row.
  std::size_t segment_bytes = 8 * 1024;
  /// Fewer small rows than this are cheaper under their own keys.
  std::size_t rows_min = 8;
  /// Such rows are packed later, this many at a time.
  std::size_t loose_rows = 256;
  /// Most sparse segments are being drained, and end by themselves. Those beyond this number are rewritten.
  std::size_t sparse_max = 2048;
};

/// The rows from which a new one may borrow its message.
struct Lenders {
  /// See StoreQuery::for_copy. More than a promotion has between its reads and its writes.
  Originals read{100'000};
  /// Large messages, which come again with each retained delivery and from each worker.
  Originals written{4096};
};

/// It updates the catalog as it goes, and lives for one batch.
class Packer {
 public:
  Packer(const ReadDisk& disk, Catalog& catalog, Lenders& originals, const Limits& limits)
      : disk_(disk), catalog_(catalog), originals_(originals), limits_(limits) {}

  /// The change must outlive this object. A key may come only once.
  void add(const StoreChange& change);
  StoreBatch finish();

 private:
  struct NewRow {
    std::uint64_t number = 0;
    std::string_view value;
    bool was_loose = false;
    std::uint64_t receiver = 0;  ///< the first one
  };

  static void group_by_receiver(std::span<NewRow> rows);
  void write(const Series& series, SeriesRows& known, std::span<NewRow> rows);
  void write_segment(const Series& series, std::span<const NewRow> rows);
  void fetch_originals(std::span<const NewRow> rows);
  Location find_original(std::string_view message_row) const;
  Slot slot_for(std::string_view message_row) const;

  const ReadDisk& disk_;
  Catalog& catalog_;
  Lenders& originals_;
  const Limits& limits_;
  std::map<const SeriesRows*, std::vector<NewRow>> new_rows_;
  Bodies lenders_;
  std::map<SegmentId, std::string_view> new_lenders_;  ///< the large rows of this batch
  StoreBatch changes_;
};

}  // namespace meshmq::node::segments
