#include "node/segments/catalog.hpp"

#include <algorithm>
#include <utility>

#include "base/bytes.hpp"

namespace meshmq::node::segments {

// ---------------------------------------------------------------- loading

Result<void> Catalog::load(const ReadDisk& disk) {
  for (const StoreArea area : {StoreArea::journal, StoreArea::replicas}) {
    if (auto read = load_headers(disk, area); !read) return read;
  }
  last_id_ = std::max(last_id_, loans_.last_lender());
  loans_.forget_headers();
  for (const Segment& segment : segments_) loans_.set_has_header(segment.id, true);
  StoreQuery rest{
      .area = StoreArea::replicas, .to = std::string(sizeof(std::uint64_t) + 1, '\xFF'), .bytes_max = 1};
  for (;;) {
    const auto first = disk(rest);
    if (!first) return tl::unexpected<Error>(first.error());
    if (first->rows.empty()) return load_loose(disk, packable_range(StoreArea::journal));
    const std::string replica = first->rows.front().key.substr(0, sizeof(std::uint64_t));
    if (auto read = load_loose(disk, packable_range(StoreArea::replicas, replica)); !read) return read;
    rest.from = std::max(replica + '\xFF', first->rows.front().key + '\0');
  }
}

/// A mask follows its header.
Result<void> Catalog::load_headers(const ReadDisk& disk, StoreArea area) {
  std::optional<Header> header;
  SegmentId id = 0;
  bool readable = true;
  auto read = scan(disk, header_range(area), [&](const StoreChange& row) {
    const bool is_mask = is_mask_key(row.key);
    const SegmentId owner =
        number_of(std::string_view(row.key).substr(0, row.key.size() - (is_mask ? 1 : 0)));
    last_id_ = std::max(last_id_, owner);
    if (header && owner == id) segments_[add(id, *header, ByteReader(*row.value).u64())].has_mask = true;
    if (header && owner != id) add(id, *header);
    id = owner;
    header = is_mask ? std::nullopt : decode_header(*row.value);
    readable = readable && (is_mask || header);
  });
  if (header) add(id, *header);
  if (!readable) return fail(Errc::unsupported, "the session store has a segment of an unknown format");
  return read;
}

Result<void> Catalog::load_loose(const ReadDisk& disk, StoreQuery range) {
  return scan(disk, std::move(range), [this](const StoreChange& row) {
    if (!is_packable(row.area, row.key)) return;
    SeriesRows& rows = series_of(row.area, row.key).second;
    // Only a repair leaves two versions of a row.
    remove(rows, number_of(row.key));
    add_loose(rows, number_of(row.key), row.value->size());
  });
}

// ---------------------------------------------------------------- rows

Catalog::AllSeries::value_type& Catalog::series_of(StoreArea area, std::string_view key) {
  key.remove_suffix(sizeof(std::uint64_t));
  if (last_series_ == nullptr || last_series_->first.area != area || last_series_->first.prefix != key)
    last_series_ = &*series_.try_emplace({area, std::string(key)}).first;
  return *last_series_;
}

Handle Catalog::add(SegmentId id, const Header& header, std::uint64_t live) {
  const auto handle = free_.empty() ? static_cast<Handle>(segments_.size()) : free_.back();
  free_.empty() ? (void)segments_.emplace_back() : free_.pop_back();
  Segment& segment = segments_[handle];
  segment = {.id = id, .bytes = static_cast<std::uint32_t>(header.bytes), .area = header.series.area};
  segment.borrowed =
      !header.lenders.empty() && header.rows.size() == 1 && header.rows[0].weight == weight_max;
  if (!segment.borrowed) bytes_ += segment.bytes;
  SeriesRows& rows = series_[header.series];
  for (std::size_t slot = 0; slot < header.rows.size(); ++slot) {
    const auto [row, weight] = header.rows[slot];
    segment.weight += weight;
    if ((live >> slot & 1) == 0) continue;
    vacate(rows.index.put(row, {handle, static_cast<std::uint8_t>(slot), weight}));
    segment.live |= std::uint64_t{1} << slot;
    segment.live_weight += weight;
  }
  loans_.borrow(handle, header.lenders, segment.borrowed ? segment.bytes : 0);
  segment.live == 0 ? note_change(handle) : note_if_sparse(handle);
  return handle;
}

void Catalog::add_loose(SeriesRows& rows, std::uint64_t row, std::size_t bytes) {
  rows.index.put(row, {.weight = weight_of(bytes)});
  rows.loose.push_back(row);
}

std::optional<Place> Catalog::remove(SeriesRows& rows, std::uint64_t row) {
  return vacate(rows.index.take(row));
}

std::optional<Place> Catalog::replace(SeriesRows& rows, std::uint64_t row) {
  return vacate(rows.index.put(row, Place::pending()));
}

std::optional<Place> Catalog::vacate(std::optional<Place> place) {
  if (!place || place->segment == 0) return place;
  Segment& segment = segments_[place->segment];
  segment.live &= ~(std::uint64_t{1} << place->slot);
  segment.live_weight -= place->weight;
  note_change(place->segment);
  return place;
}

// ---------------------------------------------------------------- segments

void Catalog::note_change(Handle handle) {
  if (!std::exchange(segments_[handle].changed, true)) changed_.push_back(handle);
}

void Catalog::note_if_sparse(Handle handle) {
  const Segment& segment = segments_[handle];
  if (3 * segment.live_weight < segment.weight) sparse_[segment.id] = handle;
}

void Catalog::settle(StoreBatch& changes) {
  for (const Handle handle : std::exchange(changed_, {})) {
    Segment& segment = segments_[handle];
    if (segment.live == 0) {
      erase(handle, changes);
      continue;
    }
    changes.push_back({StoreArea::journal, mask_key(segment.area, segment.id), std::string()});
    ByteWriter(*changes.back().value).u64(segment.live);
    segment.changed = false;
    segment.has_mask = true;
    note_if_sparse(handle);
  }
  last_series_ = nullptr;
  std::erase_if(series_, [](const auto& item) { return item.second.index.empty(); });
  if (has_segments()) return;
  segments_.resize(1);
  free_ = std::vector<Handle>();
}

void Catalog::erase(Handle handle, StoreBatch& changes) {
  const Segment segment = std::exchange(segments_[handle], {});
  if (!segment.borrowed) bytes_ -= segment.bytes;
  free_.push_back(handle);
  sparse_.erase(segment.id);
  changes.push_back({StoreArea::journal, header_key(segment.area, segment.id)});
  if (segment.has_mask) changes.push_back({StoreArea::journal, mask_key(segment.area, segment.id)});
  if (!loans_.set_has_header(segment.id, false)) changes.push_back({body_area, body_key(segment.id)});
  for (const SegmentId lender : loans_.release(handle)) changes.push_back({body_area, body_key(lender)});
}

}  // namespace meshmq::node::segments
