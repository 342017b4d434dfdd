#include "broker/queues/backlog_view.hpp"

#include <algorithm>

#include "broker/queues/served_queue.hpp"

namespace meshmq::broker {

namespace {

BacklogEntry backlog_entry(const Outgoing& outgoing) {
  return {outgoing.row, outgoing.message->footprint(), outgoing.message};
}

}  // namespace

std::size_t page_length(std::span<const BacklogEntry> entries, PageSize size) {
  std::size_t count = 0;
  for (std::size_t bytes = 0; count < entries.size() && !size.reached_by(count, bytes); ++count)
    bytes += entries[count].bytes;
  return count;
}

/// The window of a lane also has messages that are merely loaded.
BacklogView::Entries BacklogView::window() const {
  const auto leases = queue_ != nullptr ? queue_->lease_states() : ServedQueue::LeaseStates();
  Entries entries;
  for (const InflightEntry* sent : session_.inflight.in_order()) {
    if (!sent->outgoing.message) continue;
    BacklogEntry& entry = entries.emplace_back(backlog_entry(sent->outgoing));
    if (session_.kind == SessionKind::client) {
      entry.inflight = true;
      entry.deliveries = 1;
    } else if (const auto lease = leases.find(sent->packet_id); lease != leases.end()) {
      entry.inflight = !lease->second.waiting;
      entry.deliveries = lease->second.deliveries;
    }
  }
  return entries;
}

template <class Visit>
void BacklogView::for_each_in_memory(Visit&& visit) const {
  for (const BacklogEntry& entry : window()) visit(entry);
  if (session_.queue) session_.queue->for_each([&](const Outgoing& one) { visit(backlog_entry(one)); });
}

std::size_t BacklogView::size() const {
  return window().size() + (session_.queue ? session_.queue->size() : 0);
}

std::size_t BacklogView::waiting() const {
  return size() - static_cast<std::size_t>(std::ranges::count(window(), true, &BacklogEntry::inflight));
}

BacklogView::Entries BacklogView::at(std::size_t offset, std::size_t count) const {
  Entries entries;
  const auto add = [&](const BacklogEntry& entry) {
    if (offset == 0 && entries.size() < count) entries.push_back(entry);
    if (offset != 0) --offset;
  };
  const auto add_paged = [&](const PagedIndex& index) {
    index.scan_from(offset, [&](const QueueEntry& entry) {
      if (entries.size() < count) entries.push_back({entry.row, entry.bytes});
      return entries.size() < count;
    });
    offset -= std::min(offset, index.size());
  };
  for (const BacklogEntry& entry : window()) add(entry);
  if (!session_.queue) return entries;
  const PagedIndex* parked = session_.queue->parked_index();
  if (parked != nullptr) add_paged(*parked);
  session_.queue->for_each([&](const Outgoing& one) { add(backlog_entry(one)); });
  session_.queue->for_each_index([&](const PagedIndex& index, std::size_t) {
    if (&index != parked) add_paged(index);
  });
  return entries;
}

BacklogView::Entries BacklogView::waiting_between(RowNumber after, RowNumber last, PageSize size) const {
  Entries entries;
  for_each_in_memory([&](const BacklogEntry& entry) {
    if (!entry.inflight && after < entry.row && entry.row <= last) entries.push_back(entry);
  });
  const auto add_paged = [&](const PagedIndex& index, std::size_t) {
    index.scan(after, [&, end = entries.size() + size.messages](const QueueEntry& entry) {
      if (entry.row <= last) entries.push_back({entry.row, entry.bytes});
      return entry.row < last && entries.size() < end;
    });
  };
  if (session_.queue) session_.queue->for_each_index(add_paged);
  if (!std::ranges::is_sorted(entries, {}, &BacklogEntry::row))
    std::ranges::sort(entries, {}, &BacklogEntry::row);
  entries.resize(page_length(entries, size));
  return entries;
}

void BacklogView::read(Entries entries, Now now, std::function<void(Entries, Now)> done) const {
  std::vector<RowNumber> rows;
  for (const BacklogEntry& entry : entries) {
    if (!entry.message) rows.push_back(entry.row);
  }
  if (rows.empty()) return done(std::move(entries), now);
  journal_.read_rows(session_, std::move(rows),
                     [entries = std::move(entries), done = std::move(done)](
                         const std::vector<StoredMessage>& stored, Now then) mutable {
                       auto next = stored.begin();
                       for (BacklogEntry& entry : entries) {
                         if (!entry.message) entry.message = next++->outgoing.message;
                       }
                       done(std::move(entries), then);
                     });
}

void BacklogView::erase(std::span<const RowNumber> rows, bool is_front) {
  const auto is_meant = [&](const Outgoing& one) { return std::ranges::binary_search(rows, one.row); };
  const auto leases = queue_ != nullptr ? queue_->lease_states() : ServedQueue::LeaseStates();
  for (InflightEntry* sent : session_.inflight.in_order()) {
    if (!is_meant(sent->outgoing)) continue;
    if (const auto lease = leases.find(sent->packet_id); lease != leases.end()) {
      if (lease->second.waiting) queue_->erase_waiting(lease->second.number);
      continue;
    }
    journal_.drop(session_, sent->outgoing);
    session_.inflight.remove(*sent);
  }
  journal_.change_window(session_, Urgency::urgent);
  if (!session_.queue) return;
  for (const Outgoing& outgoing : session_.queue->take_if(is_meant)) journal_.drop(session_, outgoing);
  for (const RowNumber row : rows) {
    if (const auto entry = session_.queue->take_paged(row)) journal_.discard(session_, {*entry}, !is_front);
  }
}

}  // namespace meshmq::broker
