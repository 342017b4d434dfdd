#include "node/segments/row_reader.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace meshmq::node::segments {

namespace {

/// The first row of the series whose key is not less than `key`, if there can be one.
std::optional<std::uint64_t> first_row_from(const Series& series, const std::string& key) {
  if (key <= series.key(0)) return 0;
  if (key > series.key(UINT64_MAX)) return std::nullopt;
  std::string exact = key;
  exact.resize(series.prefix.size() + sizeof(std::uint64_t));
  return number_of(exact) + (exact < key ? 1 : 0);
}

/// Both pages cover the same range of keys.
StorePage merge_pages(StorePage packed, StorePage loose) {
  if (loose.rows.empty()) return packed;
  StorePage page{{}, packed.more || loose.more};
  page.rows.reserve(packed.rows.size() + loose.rows.size());
  std::merge(std::move_iterator(packed.rows.begin()), std::move_iterator(packed.rows.end()),
             std::move_iterator(loose.rows.begin()), std::move_iterator(loose.rows.end()),
             std::back_inserter(page.rows),
             [](const StoreChange& a, const StoreChange& b) { return a.key < b.key; });
  return page;
}

/// Reads the value of each row from its location.
Result<void> fill(const ReadDisk& disk, std::span<const Location> locations, StoreBatch& rows,
                  Originals* originals) {
  // Each of these rows may be in another segment.
  constexpr std::size_t portion_rows = 1024;
  for (std::size_t first = 0; first < locations.size(); first += portion_rows) {
    const auto portion = locations.subspan(first, std::min(portion_rows, locations.size() - first));
    Bodies bodies;
    if (auto fetched = bodies.fetch(disk, portion); !fetched) return fetched;
    for (std::size_t i = 0; i < portion.size(); ++i) {
      const auto& value = rows[first + i].value = bodies.value(portion[i]);
      if (originals == nullptr || !value) continue;
      const Location lender = bodies.slot(portion[i])->lender;
      originals->note(*value, lender.segment != 0 ? lender : portion[i]);
    }
  }
  return {};
}

}  // namespace

Result<StorePage> RowReader::read(const StoreQuery& query) {
  std::erase_if(selections_, [](const Selection& selection) { return selection.receivers.expired(); });
  return query.keys.empty() ? read_range(query) : read_located(disk_, query, locate(query));
}

std::vector<Location> RowReader::locate(const StoreQuery& query) {
  std::vector<Location> locations;
  locations.reserve(query.keys.size());
  for (const std::string& key : query.keys) {
    Place place;
    if (is_packable(query.area, key))
      place = catalog_.series_of(query.area, key).second.index.find(number_of(key)).value_or(Place());
    locations.push_back({catalog_.segments()[place.segment].id, place.slot});
  }
  return locations;
}

Result<StorePage> read_located(const ReadDisk& disk, const StoreQuery& query,
                               std::span<const Location> locations) {
  StorePage page;
  page.rows.reserve(locations.size());
  StoreQuery loose{query.area};
  for (std::size_t i = 0; i < locations.size(); ++i) {
    page.rows.push_back({query.area, query.keys[i]});
    if (locations[i].segment == 0) loose.keys.push_back(query.keys[i]);
  }
  if (auto filled = fill(disk, locations, page.rows, nullptr); !filled)
    return tl::unexpected<Error>(filled.error());
  auto rest = loose.keys.empty() ? StorePage() : disk(loose);
  if (!rest) return rest;
  auto next = rest->rows.begin();
  for (std::size_t i = 0; next != rest->rows.end(); ++i) {
    if (locations[i].segment == 0) page.rows[i] = std::move(*next++);
  }
  return page;
}

// ---------------------------------------------------------------- ranges

Result<std::span<const SegmentId>> RowReader::select(const StoreQuery& query) {
  if (!query.receivers) return {};
  for (const Selection& selection : selections_) {
    if (selection.receivers.lock() == query.receivers) return std::span(selection.skipped);
  }
  std::vector<SegmentId> ids;
  const auto scanned = scan(disk_, header_range(query.area), [&](const StoreChange& row) {
    if (!is_mask_key(row.key) && !may_name(*row.value, *query.receivers)) ids.push_back(number_of(row.key));
  });
  if (!scanned) return tl::unexpected<Error>(scanned.error());
  selections_.push_back({query.receivers});
  for (const Segment& segment : catalog_.segments())
    selections_.back().skipped.push_back(std::ranges::binary_search(ids, segment.id) ? segment.id : 0);
  return std::span<const SegmentId>(selections_.back().skipped);
}

RowReader::Listing RowReader::list(const StoreQuery& query, std::span<const SegmentId> skipped) const {
  Listing listing;
  std::size_t bytes = 0;
  for (const auto& item : catalog_.series()) {
    const Series& series = item.first;
    const auto first = first_row_from(series, query.from);
    if (series.area != query.area || !first || listing.page.more) continue;
    const auto end = first_row_from(series, query.to);
    item.second.index.visit_from(*first, [&](std::uint64_t row, Place place) {
      if (end && row >= *end) return false;
      const Segment& segment = catalog_.segments()[place.segment];
      if (place.segment < skipped.size() && place.segment != 0 && skipped[place.segment] == segment.id)
        return true;
      listing.page.more = bytes >= query.bytes_max || listing.locations.size() >= query.rows_max;
      if (listing.page.more) return false;
      listing.page.rows.push_back({query.area, series.key(row)});
      listing.locations.push_back({segment.id, place.slot});
      bytes += sizeof(StoreChange);
      if (!query.keys_only && place.segment != 0)
        bytes += std::size_t{segment.bytes} * place.weight / segment.weight;
      return true;
    });
  }
  return listing;
}

/// Advances the query. The page may be empty although more follow.
Result<StorePage> RowReader::read_page(StoreQuery& query, std::span<const SegmentId> skipped) {
  Listing listing = list(query, skipped);
  StoreQuery same_range = query;
  if (listing.page.more) same_range.to = query.from = listing.page.next_key();
  auto loose = disk_(same_range);
  if (!loose) return loose;
  StoreBatch& rows = listing.page.rows;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (loose->more && loose->rows.back().key < rows[i].key) listing.locations[i] = {};
    if (query.keys_only && listing.locations[i].segment != 0) rows[i].value.emplace();
  }
  Originals* originals = query.for_copy ? &originals_ : nullptr;
  if (auto filled = query.keys_only ? Result<void>() : fill(disk_, listing.locations, rows, originals);
      !filled)
    return tl::unexpected<Error>(filled.error());
  std::erase_if(rows, [](const StoreChange& row) { return !row.value; });
  return merge_pages(std::move(listing.page), std::move(*loose));
}

Result<StorePage> RowReader::read_range(StoreQuery query) {
  if (query.area == StoreArea::journal && query.to > end_of_journal) query.to = end_of_journal;
  const auto skipped = select(query);
  if (!skipped) return tl::unexpected<Error>(skipped.error());
  for (;;) {
    auto page = read_page(query, *skipped);
    if (!page || !page->more || !page->rows.empty()) return page;
  }
}

}  // namespace meshmq::node::segments
