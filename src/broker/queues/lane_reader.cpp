#include "broker/queues/lane_reader.hpp"

#include "broker/channel/world.hpp"

namespace meshmq::broker {

namespace {

std::uint64_t place_in_window(const InflightEntry& entry) {
  return ParkedKeys::Entry::in_window_bit | std::uint64_t{entry.order} << 16 | entry.packet_id;
}

void complete_fetch(ParkedKeys& keys, const std::vector<StoredMessage>& rows) {
  auto row = rows.begin();
  for (ParkedKeys::Fetch& one : keys.fetched) {
    if (one.entry.where() != ParkedKeys::Where::on_disk) continue;
    one.read = row->outgoing;
    one.exclusive = row++->exclusive;
  }
  keys.reading = false;
}

}  // namespace

bool LaneReader::is_frozen() const {
  return session_.journal && (session_.journal->stream || session_.journal->pinned);
}

ParkedKeys* LaneReader::find_parked_keys() const {
  return session_.queue ? session_.queue->parked_keys() : nullptr;
}

ParkedKeys& LaneReader::parked_keys() {
  if (!session_.queue) session_.queue = std::make_unique<MessageQueue>();
  if (find_parked_keys() == nullptr) session_.queue->begin_parking(std::make_shared<ParkedKeys>());
  return *find_parked_keys();
}

// ---------------------------------------------------------------- reading

std::optional<LaneReader::Taken> LaneReader::next(TimePoint due_by, Now now) {
  if (!session_.queue || is_frozen()) return std::nullopt;
  if (const ParkedKeys* ended = find_parked_keys(); ended != nullptr && ended->empty())
    session_.queue->end_parking();
  ParkedKeys* keys = find_parked_keys();
  if (keys == nullptr) return next_queued(nullptr, now);
  keys->sweep(now.mono, [this](const ParkedKeys::Entry& entry) { return size_of(entry); });
  std::optional<Taken> taken;
  if (std::exchange(keys->fetched_last, false)) taken = next_queued(keys, now);
  if (!taken) taken = next_fetched(*keys, now);
  if (!taken && keys->fetched.empty() && keys->is_due(due_by)) fetch(*keys, due_by);
  if (!taken) taken = next_fetched(*keys, now);
  return taken ? taken : next_queued(keys, now);
}

void LaneReader::read_ahead() {
  if (session_.has_paged() && !is_frozen()) world_.journal.read_ahead(session_);
}

std::optional<LaneReader::Taken> LaneReader::next_queued(ParkedKeys* keys, Now now) {
  while (session_.inflight.size() < options_.window && session_.queue->peek() != nullptr) {
    Outgoing outgoing = session_.queue->pop();
    if (keys == nullptr || options_.key_of == nullptr) return hand_out(std::move(outgoing), now);
    const OrderingKey key = options_.key_of(*outgoing.message);
    if (!keys->contains(key)) return hand_out(std::move(outgoing), now);
    keys->push_back(key, session_.journal
                             ? to_disk(outgoing, {})
                             : ParkedKeys::Entry{place_in_window(add_to_window(std::move(outgoing), now))});
  }
  return std::nullopt;
}

InflightEntry& LaneReader::add_to_window(Outgoing&& outgoing, Now now) {
  // Parked messages may exceed Options::window, or a window full of waiting ones would never drain.
  session_.inflight.set_window(UINT16_MAX);
  outgoing.qos = mqtt::QoS::at_least_once;
  if (!outgoing.subscription_ids.empty()) outgoing.subscription_ids = {};
  InflightEntry& entry = session_.inflight.add(std::move(outgoing), now.mono);
  world_.journal.send(session_, entry);
  return entry;
}

LaneReader::Taken LaneReader::hand_out(Outgoing&& outgoing, Now now) {
  if (outgoing.qos == mqtt::QoS::at_most_once && !options_.keeps_qos0) {
    world_.journal.acknowledge(session_, outgoing);
    return {std::move(outgoing.message)};
  }
  const InflightEntry& entry = add_to_window(std::move(outgoing), now);
  return {entry.outgoing.message, entry.packet_id};
}

// ---------------------------------------------------------------- parking

void LaneReader::park(InflightEntry& entry, OrderingKey key, Attempts attempts) {
  ParkedKeys& keys = parked_keys();
  // After a move, the window has higher rows than the messages behind it.
  const ParkedKeys::Entry* later = keys.front(key);
  const bool keeps_order =
      later == nullptr ? entry.outgoing.row < first_queued_row()
                       : later->where() == ParkedKeys::Where::on_disk && entry.outgoing.row < later->place;
  keys.push_front(key, leave_window(entry, attempts, keeps_order));
}

void LaneReader::park_last(InflightEntry& entry, OrderingKey key, Attempts attempts) {
  ParkedKeys& keys = parked_keys();
  keys.push_back(key, leave_window(entry, attempts, true));
}

ParkedKeys::Entry LaneReader::leave_window(InflightEntry& entry, Attempts attempts, bool keeps_order) {
  if (!keeps_order || !session_.journal || is_frozen()) return {place_in_window(entry), attempts};
  const ParkedKeys::Entry parked = to_disk(entry.outgoing, attempts);
  session_.inflight.remove(entry);
  return parked;
}

ParkedKeys::Entry LaneReader::to_disk(const Outgoing& outgoing, Attempts attempts) {
  world_.journal.park(session_, outgoing);
  find_parked_keys()->note_age(outgoing.row, outgoing.message->created_at());
  return {outgoing.row, attempts};
}

RowNumber LaneReader::first_queued_row() const {
  if (const Outgoing* first = session_.queue->peek()) return first->row;
  RowNumber row = UINT64_MAX;
  session_.queue->for_each_index([&](const PagedIndex& index, std::size_t) {
    if (&index != session_.queue->parked_index()) row = std::min(row, index.first_row());
  });
  return row;
}

// ---------------------------------------------------------------- returning

void LaneReader::resume(OrderingKey key) {
  if (ParkedKeys* keys = find_parked_keys()) keys->resume(key);
}

InflightEntry* LaneReader::find_in_window(const ParkedKeys::Entry& entry) const {
  InflightEntry* found = session_.inflight.find(static_cast<mqtt::PacketId>(entry.place));
  return found != nullptr && place_in_window(*found) == entry.place ? found : nullptr;
}

std::optional<std::size_t> LaneReader::size_of(const ParkedKeys::Entry& entry) const {
  std::optional<std::size_t> bytes;
  if (entry.where() == ParkedKeys::Where::in_window) {
    if (const InflightEntry* found = find_in_window(entry)) bytes = found->outgoing.message->footprint();
    return bytes;
  }
  session_.queue->parked_index()->scan(entry.place - 1, [&](const QueueEntry& found) {
    if (found.row == entry.place) bytes = found.bytes;
    return false;
  });
  return bytes;
}

void LaneReader::fetch(ParkedKeys& keys, TimePoint due_by) {
  keys.fetched = keys.plan(due_by, world_.config.paging.read, std::bind_front(&LaneReader::size_of, this));
  std::vector<RowNumber> rows;
  for (const ParkedKeys::Fetch& one : keys.fetched) {
    if (one.entry.where() == ParkedKeys::Where::on_disk) rows.push_back(one.entry.place);
  }
  if (rows.empty()) return;
  keys.reading = true;
  const auto done = [weak = keys.weak_from_this(), &sessions = world_.sessions,
                     lane = session_.client_id.str()](const std::vector<StoredMessage>& read, Now) {
    if (const auto alive = weak.lock()) complete_fetch(*alive, read);
    if (const Session* session = sessions.find(lane)) sessions.note_fed(*session);
  };
  world_.journal.read_rows(session_, std::move(rows), done);
}

std::optional<LaneReader::Taken> LaneReader::next_fetched(ParkedKeys& keys, Now now) {
  while (!keys.reading && !keys.fetched.empty() && session_.inflight.size() < UINT16_MAX - 1) {
    ParkedKeys::Fetch one = std::move(keys.fetched.front());
    keys.fetched.pop_front();
    std::optional<Taken> taken = keys.is_next(one, now.mono) ? unpark(one, now) : std::nullopt;
    if (!taken) continue;
    taken->attempts = keys.front(one.key)->attempts;
    taken->parked_under = one.key;
    keys.take(one.key);
    keys.fetched_last = true;
    return taken;
  }
  return std::nullopt;
}

std::optional<LaneReader::Taken> LaneReader::unpark(ParkedKeys::Fetch& fetch, Now now) {
  if (fetch.entry.where() == ParkedKeys::Where::in_window) {
    const InflightEntry* entry = find_in_window(fetch.entry);
    return entry == nullptr ? std::nullopt : std::optional(Taken{entry->outgoing.message, entry->packet_id});
  }
  if (fetch.read.message && world_.journal.unpark(session_, {fetch.read, fetch.exclusive}))
    return hand_out(std::move(fetch.read), now);
  if (const auto lost = session_.queue->take_paged(fetch.entry.place)) {
    world_.journal.discard(session_, {*lost}, true);
    count_discard(world_.metrics, Discard::unreadable);
    ++session_.dropped_count;
    world_.log.error("a parked message of '{}' is missing from the disk", session_.client_id);
  }
  return std::nullopt;
}

// ---------------------------------------------------------------- figures

std::size_t LaneReader::parked_in_window() const {
  const ParkedKeys* keys = find_parked_keys();
  return keys == nullptr ? 0 : keys->in_window();
}

ParkedSummary LaneReader::summary() const {
  const ParkedKeys* keys = find_parked_keys();
  return keys == nullptr ? ParkedSummary() : keys->summary(session_.queue->parked_size());
}

WallMillis LaneReader::oldest_with(WallMillis other) const {
  if (!session_.queue || session_.queue->parked_size() == 0) return other;
  const WallMillis own = find_parked_keys()->created_at(session_.queue->parked_index()->first_row());
  return other == 0 ? own : std::min(own, other);
}

}  // namespace meshmq::broker
