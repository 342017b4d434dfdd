#include "node/segments/packer.hpp"

#include <algorithm>
#include <utility>

#include "base/assert.hpp"

namespace meshmq::node::segments {

namespace {

void sort_uniquely(std::vector<std::uint64_t>& numbers) {
  std::ranges::sort(numbers);
  numbers.erase(std::unique(numbers.begin(), numbers.end()), numbers.end());
}

bool is_large(std::string_view value) {
  return weight_of(value.size()) == weight_max;
}

}  // namespace

void Packer::add(const StoreChange& change) {
  if (!is_packable(change.area, change.key)) return changes_.push_back(change);
  SeriesRows& rows = catalog_.series_of(change.area, change.key).second;
  const std::uint64_t number = number_of(change.key);
  const std::optional<Place> old =
      change.value ? catalog_.replace(rows, number) : catalog_.remove(rows, number);
  MESHMQ_ASSERT(!old || !old->is_pending(), "a batch changes a row once");
  const bool was_loose = old && old->segment == 0;
  if (change.value) return new_rows_[&rows].push_back({number, *change.value, was_loose});
  if (was_loose) changes_.push_back(change);
}

StoreBatch Packer::finish() {
  for (auto& [series, known] : catalog_.series()) {
    const auto rows = new_rows_.find(&known);
    if (rows == new_rows_.end()) continue;
    if (series.has_messages()) {
      group_by_receiver(rows->second);
      fetch_originals(rows->second);
    }
    write(series, known, rows->second);
  }
  catalog_.settle(changes_);
  return std::move(changes_);
}

/// A session reads and deletes its messages together. Only neighbors are regrouped, since scans go by number.
void Packer::group_by_receiver(std::span<NewRow> rows) {
  constexpr std::size_t neighbors = 512;
  for (NewRow& row : rows) row.receiver = first_receiver(row.value);
  while (!rows.empty()) {
    const auto group = rows.first(std::min(neighbors, rows.size()));
    std::ranges::stable_sort(group, {}, &NewRow::receiver);
    rows = rows.subspan(group.size());
  }
}

void Packer::write(const Series& series, SeriesRows& known, std::span<NewRow> rows) {
  // A large row gets a segment of its own, so that no small one keeps it on disk.
  std::stable_partition(rows.begin(), rows.end(), [](const NewRow& row) { return is_large(row.value); });
  const bool few = rows.size() < limits_.rows_min;
  while (!rows.empty() && !catalog_.is_full()) {
    const bool large = is_large(rows.front().value);
    if (few && !large) break;
    const std::size_t count_max = large ? 1 : std::min(slots_max, rows.size());
    std::size_t count = 0;
    for (std::size_t bytes = 0; count < count_max && bytes < limits_.segment_bytes; ++count)
      bytes += rows[count].value.size();
    write_segment(series, rows.first(count));
    rows = rows.subspan(count);
  }
  for (const NewRow& row : rows) {
    Catalog::add_loose(known, row.number, row.value.size());
    changes_.push_back({series.area, series.key(row.number), std::string(row.value)});
  }
}

void Packer::write_segment(const Series& series, std::span<const NewRow> rows) {
  const bool messages = series.has_messages();
  Header header{series};
  header.rows.reserve(rows.size());
  std::vector<Slot> slots;
  slots.reserve(rows.size());
  std::vector<std::uint64_t> receivers;
  for (const NewRow& row : rows) {
    header.rows.push_back({row.number, weight_of(row.value.size())});
    header.bytes += row.value.size();
    slots.push_back(messages ? slot_for(row.value) : Slot{row.value});
    if (slots.back().lender.segment != 0) header.lenders.push_back(slots.back().lender.segment);
    // Only a promotion looks for the messages of certain sessions.
    if (messages && series.area == StoreArea::replicas) list_receivers(row.value, receivers);
    if (row.was_loose) changes_.push_back({series.area, series.key(row.number)});
  }
  sort_uniquely(header.lenders);
  sort_uniquely(receivers);
  const SegmentId id = catalog_.next_id();
  catalog_.add(id, header);
  if (messages && is_large(rows.front().value)) {
    const Location lender = slots.front().lender;
    originals_.written.note(rows.front().value, lender.segment != 0 ? lender : Location{id, 0});
    if (lender.segment == 0) new_lenders_[id] = rows.front().value;
  }
  changes_.push_back({StoreArea::journal, header_key(series.area, id), encode_header(header, receivers)});
  changes_.push_back({body_area, body_key(id), encode_body(header, slots)});
}

// ---------------------------------------------------------------- messages that are on this disk already

Location Packer::find_original(std::string_view message_row) const {
  // The newest copy on disk is the most likely to be there still.
  const Location written = is_large(message_row) ? originals_.written.find(message_row) : Location();
  return written.segment != 0 || originals_.read.empty() ? written : originals_.read.find(message_row);
}

void Packer::fetch_originals(std::span<const NewRow> rows) {
  std::vector<Location> locations;
  for (const NewRow& row : rows) {
    if (const Location found = find_original(row.value); found.segment != 0) locations.push_back(found);
  }
  // What cannot be read is written again.
  if (!lenders_.fetch(disk_, locations)) lenders_ = {};
}

Slot Packer::slot_for(std::string_view message_row) const {
  const Location location = find_original(message_row);
  if (location.segment == 0) return {message_row};
  std::string_view original;
  if (const auto fresh = new_lenders_.find(location.segment); fresh != new_lenders_.end()) {
    original = fresh->second;
  } else if (const Slot* stored = lenders_.slot(location)) {
    original = stored->own;
  }
  const std::string_view same = invariant_part(message_row);
  if (same.empty() || !original.ends_with(same)) return {message_row};
  return {message_row.substr(0, message_row.size() - same.size()), location, same.size()};
}

}  // namespace meshmq::node::segments
