#pragma once
// Answers queries for rows, wherever they are stored.

#include <deque>
#include <memory>
#include <vector>

#include "node/segments/bodies.hpp"
#include "node/segments/catalog.hpp"

namespace meshmq::node::segments {

/// Completes RowReader::locate(), on any thread. `disk` must show the database as it was at that time.
Result<StorePage> read_located(const ReadDisk& disk, const StoreQuery& query,
                               std::span<const Location> locations);

/// Thread rule: one owner.
class RowReader {
 public:
  RowReader(const ReadDisk& disk, Catalog& catalog, Originals& originals)
      : disk_(disk), catalog_(catalog), originals_(originals) {}

  Result<StorePage> read(const StoreQuery& query);
  /// A location for each key; none for a row that is in no segment.
  std::vector<Location> locate(const StoreQuery& query);

 private:
  /// The rows of a page, still without their values. Those under their own keys have no location.
  struct Listing {
    StorePage page;
    std::vector<Location> locations;
  };
  /// The segments that have nothing for StoreQuery::receivers. It serves all pages of a scan.
  struct Selection {
    std::weak_ptr<const std::vector<std::uint64_t>> receivers;
    std::vector<SegmentId> skipped{};  ///< by handle, since a handle may get another segment
  };

  Result<StorePage> read_range(StoreQuery query);
  Result<StorePage> read_page(StoreQuery& query, std::span<const SegmentId> skipped);
  Result<std::span<const SegmentId>> select(const StoreQuery& query);
  Listing list(const StoreQuery& query, std::span<const SegmentId> skipped) const;

  const ReadDisk& disk_;
  Catalog& catalog_;
  Originals& originals_;
  std::deque<Selection> selections_;
};

}  // namespace meshmq::node::segments
