#include "node/segments/segment_store.hpp"

#include <algorithm>
#include <iterator>
#include <set>
#include <unordered_set>
#include <utility>

namespace meshmq::node::segments {

namespace {

/// Journal formats 1 and 2 both have the number 1 here.
StoreChange format_row(bool has_segments) {
  return {about_store, "format", std::to_string(has_segments ? format : 1)};
}

}  // namespace

Result<std::unique_ptr<SegmentStore>> SegmentStore::load(ReadDisk disk, const Limits& limits) {
  std::unique_ptr<SegmentStore> store(new SegmentStore(std::move(disk), limits));
  if (auto loaded = store->catalog_.load(store->disk_); !loaded) return tl::unexpected<Error>(loaded.error());
  const StoreChange raised = format_row(true);
  const auto found = store->disk_({.area = raised.area, .keys = {raised.key}});
  if (!found) return tl::unexpected<Error>(found.error());
  store->format_raised_ = found->rows.front() == raised;
  return store;
}

StoreBatch SegmentStore::pack(const StoreBatch& rows) {
  Packer packer(disk_, catalog_, originals_, limits_);
  for (const StoreChange& change : rows) packer.add(change);
  // The catalog now lists only rows that this batch leaves alone, so the disk has their values.
  StoreBatch moved;
  take_sparse(1 + rows.size() / limits_.rows_min, moved);
  for (auto& [series, known] : catalog_.series()) take_loose(series, known, moved);
  for (const StoreChange& change : moved) packer.add(change);
  StoreBatch changes = packer.finish();
  originals_.read.age();
  if (!catalog_.has_segments()) originals_ = {};
  unpacked_ = 0;
  if (catalog_.has_segments() && !std::exchange(format_raised_, true)) changes.push_back(format_row(true));
  return changes;
}

// ---------------------------------------------------------------- rows that are packed anew

/// A row that a repair has lost has no value.
Result<StoreBatch> SegmentStore::live_rows(Handle handle) {
  const Segment& segment = catalog_.segments()[handle];
  if (segment.live == 0) return {};
  const auto stored = disk_({.keys = {header_key(segment.area, segment.id)}});
  if (!stored) return tl::unexpected<Error>(stored.error());
  const std::optional<Header> header = decode_header(stored->rows.front().value.value_or(""));
  if (!header) return fail(Errc::malformed, "the session store has lost the header of a segment");
  StoreQuery query{segment.area};
  for (std::size_t slot = 0; slot < header->rows.size(); ++slot) {
    if ((segment.live >> slot & 1) != 0) query.keys.push_back(header->series.key(header->rows[slot].number));
  }
  auto page = reader_.read(query);
  if (!page) return tl::unexpected<Error>(page.error());
  return std::move(page->rows);
}

/// Damage must not fail the write. It is reported when somebody needs those rows.
void SegmentStore::take_sparse(std::size_t count, StoreBatch& rows) {
  for (; count > 0 && catalog_.sparse().size() > limits_.sparse_max; --count) {
    const auto [id, handle] = *catalog_.sparse().begin();
    catalog_.forget_sparse(id);
    if (auto live = live_rows(handle)) std::ranges::move(*live, std::back_inserter(rows));
  }
}

/// This also converts the rows of earlier formats, a portion with each write.
void SegmentStore::take_loose(const Series& series, SeriesRows& known, StoreBatch& rows) {
  if (known.loose.size() < 2 * limits_.loose_rows) return;
  std::set<std::uint64_t> numbers;
  std::size_t large = 0;
  const auto is_enough = [&] { return numbers.size() == limits_.loose_rows || large == limits_.rows_min; };
  for (; !known.loose.empty() && !is_enough(); known.loose.pop_front()) {
    const std::optional<Place> place = known.index.find(known.loose.front());
    if (!place || place->segment != 0 || place->is_pending()) continue;
    numbers.insert(known.loose.front());
    large += place->weight == weight_max ? 1 : 0;
  }
  if (!is_enough()) return known.loose.assign(numbers.begin(), numbers.end());
  StoreQuery query{series.area};
  for (const std::uint64_t number : numbers) query.keys.push_back(series.key(number));
  if (auto page = disk_(query)) std::ranges::move(page->rows, std::back_inserter(rows));
}

// ---------------------------------------------------------------- downgrade and repair

std::uint64_t SegmentStore::packed_bytes() const {
  std::uint64_t bytes = 0;
  for (const Segment& segment : catalog_.segments()) {
    if (segment.id != 0) bytes += std::uint64_t{segment.bytes} * segment.live_weight / segment.weight;
  }
  return bytes;
}

Result<StoreBatch> SegmentStore::unpack() {
  const std::size_t step_bytes = limits_.loose_rows * limits_.segment_bytes;
  StoreBatch changes;
  for (std::size_t bytes = 0; bytes < step_bytes && unpacked_ < catalog_.segments().size(); ++unpacked_) {
    auto live = live_rows(unpacked_);
    if (!live) return live;
    bytes += catalog_.segments()[unpacked_].bytes;
    std::ranges::move(*live, std::back_inserter(changes));
  }
  for (const StoreChange& row : changes) {
    SeriesRows& known = catalog_.series_of(row.area, row.key).second;
    catalog_.remove(known, number_of(row.key));
    if (row.value) Catalog::add_loose(known, number_of(row.key), row.value->size());
  }
  catalog_.settle(changes);
  if (!catalog_.has_segments() && std::exchange(format_raised_, false)) changes.push_back(format_row(false));
  return changes;
}

Result<StoreBatch> SegmentStore::lost_headers() const {
  std::unordered_set<SegmentId> known;
  for (const Segment& segment : catalog_.segments()) known.insert(segment.id);
  StoreBatch changes;
  const auto scanned = scan(disk_, body_range(), [&](const StoreChange& body) {
    const SegmentId id = number_of(body.key);
    const std::optional<Header> header = decode_header(header_in_body(*body.value));
    if (header && !known.contains(id) && !catalog_.is_lender(id))
      changes.push_back({StoreArea::journal, header_key(header->series.area, id), encode_header(*header)});
  });
  if (!scanned) return tl::unexpected<Error>(scanned.error());
  if (catalog_.has_segments() || !changes.empty()) changes.push_back(format_row(true));
  return changes;
}

}  // namespace meshmq::node::segments
