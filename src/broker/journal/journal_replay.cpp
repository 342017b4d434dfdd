#include "broker/journal/journal_replay.hpp"

#include <algorithm>
#include <array>
#include <tuple>

#include "broker/contract/streams/stored_records.hpp"

namespace meshmq::broker {

namespace {

void keep_newest_record_ids(std::vector<DedupId>& ids) {
  constexpr auto limit = static_cast<std::ptrdiff_t>(unconfirmed_records_max);
  if (std::ssize(ids) > limit) ids.erase(ids.begin(), ids.end() - limit);
}

/// Other nodes resend what a stream had stored but not confirmed, and do so before it has read its rows.
void note_if_stream_record(std::vector<DedupId>& ids, const Outgoing& outgoing) {
  const mqtt::Message& message = *outgoing.message;
  if (message.qos() == mqtt::QoS::at_most_once || message.id() == 0 || !has_stream_record_marker(message))
    return;
  if (ids.size() == 2 * unconfirmed_records_max) keep_newest_record_ids(ids);
  ids.push_back({.id = message.id()});
}

}  // namespace

JournalReplay::JournalReplay(const Config& config)
    : front_(config.paging.front), priorities_(config.queue_priorities) {
  for (const Config& zone : config.more_zones) priorities_.add(zone.queue_priorities);
}

JournalReplay JournalReplay::of_replica(WallMillis clock_ahead) {
  JournalReplay replay{Config()};
  replay.replica_ = true;
  replay.clock_ahead_ = clock_ahead;
  return replay;
}

bool JournalReplay::load(std::string_view key, std::string_view value) {
  ByteReader name(key);
  const auto kind = static_cast<RowKind>(name.u8());
  const RowNumber row = name.u64();
  result_.row_max = std::max(result_.row_max, row);
  ByteReader r(value);
  if (!name.ok() || r.u8() != journal_row_version) return false;
  switch (kind) {
    case RowKind::stopped:
      result_.stopped = true;
      return true;
    case RowKind::head:
      return load_head(row, r);
    case RowKind::subscription:
      return load_subscription(row, name.rest(), r);
    case RowKind::window:
      return load_window(row, r);
    case RowKind::dedup:
      return load_dedup_ids(row, r);
    case RowKind::message:
      return load_message(row, r);
    case RowKind::qos2_record:
      return load_qos2_record(row, r);
    case RowKind::handoff:
    case RowKind::hint:
      return load_hint(kind, row, r);
    default:
      return false;
  }
}

// ---------------------------------------------------------------- sessions

JournalReplay::Loading* JournalReplay::loading(RowNumber session) {
  const auto it = sessions_.find(session);
  return it == sessions_.end() ? nullptr : it->second.get();
}

const ReplayedSession* JournalReplay::find(std::string_view client_id) const {
  const auto it = by_client_.find(client_id);
  return it == by_client_.end() ? nullptr : &it->second->replayed;
}

void JournalReplay::discard(std::string_view client_id) {
  give_messages();
  const auto it = by_client_.find(client_id);
  if (it == by_client_.end()) return;
  const Loading& old = *it->second;
  const RowNumber number = old.replayed.state->number;
  std::vector<std::string>& garbage = result_.garbage;
  garbage.push_back(row_key(RowKind::head, number));
  garbage.push_back(row_key(RowKind::window, number));
  for (const auto& [filter, options] : old.replayed.subscriptions)
    garbage.push_back(row_key(RowKind::subscription, number, filter));
  const auto release = [&](MessageRow message) {
    if (!result_.readers.release(message.row)) return;
    result_.garbage_messages.insert({.row = message.row});
    result_.message_bytes -= message.bytes;
  };
  old.open.for_each(release);
  old.queue.for_each_index([&](const PagedIndex& index, std::size_t) {
    index.scan(0, [&](const QueueEntry& entry) {
      release(MessageRow::of(entry));
      return true;
    });
  });
  by_client_.erase(it);
  sessions_.erase(number);
}

bool JournalReplay::load_head(RowNumber number, ByteReader& r) {
  if (ByteReader ahead = r; only_ && !only_(ahead.bytes16())) return ahead.ok();
  auto loaded = std::make_unique<Loading>();
  ReplayedSession& replayed = loaded->replayed;
  if (sessions_.contains(number) || !read_head(r, *replayed.session, *replayed.state)) return false;
  replayed.state->number = number;
  const std::string_view tail = r.rest();
  replayed.stamp = tail.substr(0, JournalBatch::Head::stamp_bytes);
  replayed.attributes = decode_attributes(tail.substr(replayed.stamp.size()));
  // An earlier head of the same client is the forwarding entry of a session that has moved.
  discard(replayed.session->client_id);
  by_client_[replayed.session->client_id] = loaded.get();
  sessions_.emplace(number, std::move(loaded));
  return true;
}

bool JournalReplay::load_subscription(RowNumber number, std::string_view filter, ByteReader& r) {
  const std::uint32_t options = r.u32();
  if (!r.ok() || filter.empty()) return false;
  if (Loading* owner = loading(number)) {
    owner->replayed.subscriptions.emplace_back(filter, options);
  } else if (!replica_) {
    result_.garbage.push_back(row_key(RowKind::subscription, number, filter));
  }
  return true;
}

bool JournalReplay::load_window(RowNumber number, ByteReader& r) {
  JournalWindow window;
  if (!read_window(r, window)) return false;
  // The window still names erased rows, whose numbers must not be reused.
  result_.row_max = std::max(result_.row_max, window.finished_max);
  for (const JournalWindow::Sent& sent : window.sent) result_.row_max = std::max(result_.row_max, sent.row);
  if (Loading* owner = loading(number)) {
    for (const JournalWindow::Sent& sent : window.sent) owner->sent.try_emplace(sent.row);
    owner->window = std::move(window);
  } else if (!replica_) {
    result_.garbage.push_back(row_key(RowKind::window, number));
  }
  return true;
}

// ---------------------------------------------------------------- messages

bool JournalReplay::load_dedup_ids(RowNumber row, ByteReader& r) {
  std::size_t count = 0;
  for (; !r.at_end(); ++count) {
    Loading* owner = loading(r.varint());
    const std::uint64_t id = r.u64();
    if (!r.ok()) return false;
    if (owner != nullptr && owner->replayed.session->arrival->received.ids().insert(id).second)
      owner->dedup_ids.push_back(id);
  }
  result_.dedup_rows.emplace_back(row, count);
  return true;
}

std::vector<RowNumber> JournalReplay::receiving_sessions() const {
  std::vector<RowNumber> numbers;
  for (const auto& [number, loaded] : sessions_) {
    if (!loaded->replayed.deferred) numbers.push_back(number);
  }
  std::ranges::sort(numbers);
  return numbers;
}

/// Also true if the list cannot be read.
bool JournalReplay::has_receiver(ByteReader receivers) {
  while (!receivers.at_end()) {
    JournalReceiver receiver;
    if (!read_receiver(receivers, receiver)) return true;
    const Loading* owner = loading(receiver.session);
    if (owner != nullptr && !owner->replayed.deferred) return true;
  }
  return false;
}

bool JournalReplay::load_message(RowNumber row, ByteReader& r) {
  ByteReader receivers(r.bytes32());
  if ((only_ || deferred_ != 0) && r.ok() && !has_receiver(receivers)) return true;
  const auto message = mqtt::Message::decode(r.rest(), clock_ahead_);
  if (!message) return false;
  if (ungiven_.size() == ungiven_max || receivers_.size() >= ungiven_max) give_messages();
  // Each delivery of a retained message has a row of its own.
  const bool may_repeat = SharedMessages::is_large(**message);
  ungiven_.push_back({row, may_repeat ? shared_.intern(*message) : *message});
  for (; !receivers.at_end(); ++ungiven_.back().receivers) {
    JournalReceiver receiver;
    if (!read_receiver(receivers, receiver)) return false;
    receivers_.push_back(std::move(receiver));
  }
  return true;
}

/// The receivers' queues are in no CPU cache. These loops overlap the misses.
void JournalReplay::prefetch_queues() {
  std::array<Loading*, ungiven_max> owners{};
  for (std::size_t i = 0; i < std::min(owners.size(), receivers_.size()); ++i) {
    owners[i] = loading(receivers_[i].session);
    if (owners[i] == nullptr) continue;
    __builtin_prefetch(&owners[i]->queue);
    __builtin_prefetch(&owners[i]->open);
    __builtin_prefetch(&owners[i]->window);
  }
  for (Loading* owner : owners) {
    if (owner == nullptr || owner->open.empty()) continue;
    if (const Outgoing* first = owner->queue.peek()) __builtin_prefetch(first + owner->queue.resident_size());
    __builtin_prefetch(&owner->open.front() + owner->open.size());
  }
}

void JournalReplay::give_messages() {
  if (ungiven_.empty()) return;
  prefetch_queues();
  auto receiver = receivers_.begin();
  for (const auto& [row, message, receivers] : ungiven_) {
    std::uint32_t readers = 0;
    for (std::size_t i = 0; i < receivers; ++i, ++receiver) {
      receiver->outgoing.message = message;
      receiver->outgoing.row = row;
      if (give(std::move(*receiver), receivers == 1)) ++readers;
    }
    if (replica_) continue;
    result_.readers.set(row, readers);
    if (readers != 0) result_.message_bytes += message->footprint();
    if (readers == 0) result_.garbage_messages.insert({.row = row});
  }
  ungiven_.clear();
  receivers_.clear();
}

bool JournalReplay::give(JournalReceiver receiver, bool exclusive) {
  Loading* owner = loading(receiver.session);
  if (owner == nullptr || (replica_ && owner->replayed.deferred)) return false;
  const RowNumber row = receiver.outgoing.row;
  if (row <= std::exchange(owner->last_row, row)) return false;
  const JournalWindow& window = owner->window;
  if (row <= window.finished_max && !std::binary_search(window.open.begin(), window.open.end(), row))
    return false;
  if (receiver.provisional) {
    const std::uint64_t id = receiver.outgoing.message->id();
    MessageIds& known = owner->replayed.session->arrival->received.ids();
    if (contains_message(known, receiver.outgoing) && !owner->provisional.contains(receiver.outgoing) &&
        !owner->sent.contains(row))
      return false;
    known.insert(id);
    owner->provisional.accepted(receiver.outgoing);
    owner->dedup_ids.push_back(id);
    owner->replayed.state->provisional_max = row;
  }
  if (replica_) receiver.outgoing.row = 0;
  const auto sent = owner->sent.find(row);
  if (sent == owner->sent.end()) {
    enqueue(*owner, std::move(receiver.outgoing), exclusive);
    return true;
  }
  if (!replica_) owner->open.push_back(MessageRow::of(receiver.outgoing, exclusive));
  sent->second = std::move(receiver.outgoing);
  return true;
}

void JournalReplay::enqueue(Loading& owner, Outgoing outgoing, bool exclusive) {
  MessageQueue& queue = owner.queue;
  if (!replica_) note_if_stream_record(owner.replayed.dedup_ids, outgoing);
  if (replica_) {
    owner.queued_bytes += MessageQueue::bytes_of(*outgoing.message);
    add_to_backlog(owner.replayed.state->number, std::move(outgoing));
  } else if (front_.reached_by(queue.resident_size(), queue.resident_bytes())) {
    queue.push_paged(QueueEntry::of(outgoing, priorities_.names(outgoing.message->topic())));
  } else {
    owner.open.push_back(MessageRow::of(outgoing, exclusive));
    queue.push(std::move(outgoing));
  }
}

void JournalReplay::add_to_backlog(RowNumber session, Outgoing outgoing) {
  const bool shared = !backlog_.empty() && backlog_.back().second.message.get() == outgoing.message.get();
  backlog_bytes_ += sizeof(Outgoing) + (shared ? 0 : outgoing.message->footprint());
  backlog_.emplace_back(session, std::move(outgoing));
}

std::size_t JournalReplay::unshared_backlog_bytes() {
  give_messages();
  std::size_t bytes = 0;
  for (const auto& [session, outgoing] : backlog_) bytes += MessageQueue::bytes_of(*outgoing.message);
  return bytes;
}

void JournalReplay::defer_long_queues(std::size_t bytes, const ClientFilter& awaited) {
  give_messages();
  std::vector<std::tuple<bool, std::size_t, RowNumber>> queues;  // the next to go is last
  for (const auto& [number, loaded] : sessions_) {
    const std::size_t size = loaded->queued_bytes;
    if (size != 0)
      queues.emplace_back(size > bytes || !awaited(loaded->replayed.session->client_id), size, number);
  }
  std::ranges::sort(queues);
  while (backlog_bytes_ > bytes && !queues.empty()) {
    // Giving up a queue frees less than its size if others share its messages.
    const std::size_t excess = std::max(backlog_bytes_ - bytes, unshared_backlog_bytes() / 4);
    for (std::size_t freed = 0; freed < excess && !queues.empty(); queues.pop_back()) {
      Loading& longest = *loading(std::get<2>(queues.back()));
      freed += std::exchange(longest.queued_bytes, 0);
      longest.replayed.deferred = true;
      ++deferred_;
    }
    backlog_bytes_ = 0;
    for (auto& [session, outgoing] : std::exchange(backlog_, {})) {
      const Loading* owner = loading(session);
      if (owner != nullptr && !owner->replayed.deferred) add_to_backlog(session, std::move(outgoing));
    }
  }
}

std::vector<BacklogMessage> JournalReplay::take_backlog() {
  give_messages();
  backlog_bytes_ = 0;
  std::vector<BacklogMessage> messages;
  for (auto& [session, outgoing] : std::exchange(backlog_, {})) {
    if (const Loading* owner = loading(session))
      messages.push_back({owner->replayed.session->client_id.str(), std::move(outgoing)});
  }
  return messages;
}

bool JournalReplay::load_qos2_record(RowNumber row, ByteReader& r) {
  const auto due = r.time();
  const auto message = mqtt::Message::decode(r.rest(), clock_ahead_);
  if (!message) return false;
  result_.qos2_records.push_back({row, *message, due == 0 ? std::nullopt : std::optional(due)});
  if (const auto publisher = by_client_.find((*message)->publisher());
      replica_ && publisher != by_client_.end())
    publisher->second->replayed.qos2_records.push_back(result_.qos2_records.back());
  qos2_record_ids_.insert((*message)->id());
  return true;
}

bool JournalReplay::load_hint(RowKind kind, RowNumber row, ByteReader& r) {
  std::optional<JournalHint> hint = read_hint(kind, r, clock_ahead_);
  if (!hint) return false;
  hint->row = row;
  // The inbound QoS 2 record is routed again, to that node too.
  if (qos2_record_ids_.contains(hint->message->id())) hint->unconfirmed = false;
  if (hint->unconfirmed || hint->needs_replay) {
    (kind == RowKind::hint ? result_.late : result_.handoff).push_back(*std::move(hint));
  } else {
    result_.garbage.push_back(row_key(kind, row));
  }
  return true;
}

// ---------------------------------------------------------------- after the last row

void JournalReplay::complete(Loading& loaded, Now now) const {
  Session& session = *loaded.replayed.session;
  const JournalWindow& window = loaded.window;
  if (!loaded.queue.empty()) session.queue = std::make_unique<MessageQueue>(std::move(loaded.queue));
  loaded.replayed.state->open = std::move(loaded.open);
  loaded.replayed.state->finished_max = window.finished_max;
  for (const JournalWindow::Sent& sent : window.sent) {
    Outgoing& outgoing = loaded.sent[sent.row];
    if (!outgoing.message && sent.state != InflightState::awaiting_pubcomp) continue;
    (void)session.inflight.restore(sent.packet_id, sent.state, std::move(outgoing), now.mono);
  }
  for (const auto& [id, fingerprint] : window.awaiting_rel)
    session.awaiting_rel.insert(id, now.mono, fingerprint);
  keep_newest_record_ids(loaded.replayed.dedup_ids);
  for (DedupId& of_record : loaded.replayed.dedup_ids) of_record.at = now.mono;
  for (const std::uint64_t id : loaded.dedup_ids)
    (replica_ ? session.arrival->inherited : loaded.replayed.dedup_ids).push_back({id, now.mono});
  // The time of a crash is unknown, so a client that was connected counts as offline from now.
  const bool was_connected = session.disconnected_at == 0;
  const mqtt::PacketId skipped = was_connected ? skipped_ids : 0;
  session.inflight.set_last_id(static_cast<mqtt::PacketId>(window.last_id + skipped));
  if (session.created_at > 0) session.created_at += clock_ahead_;
  if (session.disconnected_at > 0) session.disconnected_at += clock_ahead_;
  if (session.disconnected_at <= 0 || session.disconnected_at > now.wall) session.disconnected_at = now.wall;
  session.detached_at = now.mono - Duration(now.wall - session.disconnected_at);
  loaded.replayed.head_changed = was_connected;
}

void JournalReplay::end_loading(Now now) {
  ended_at_ = now;
  backlog_bytes_ = 0;
  give_messages();
  for (auto& [session, outgoing] : std::exchange(backlog_, {})) {
    if (Loading* owner = loading(session)) owner->queue.push(std::move(outgoing));
  }
  by_client_ = {};
  // Sessions were allocated in the order of their numbers, and are traversed several times from here on.
  incomplete_.reserve(sessions_.size());
  for (auto& [number, loaded] : sessions_) incomplete_.emplace_back(number, std::move(loaded));
  std::ranges::sort(incomplete_, std::greater(), [](const auto& item) { return item.first; });
  result_.sessions.reserve(incomplete_.size());
}

bool JournalReplay::complete_sessions(Budget& budget, Now now) {
  if (!ended_at_) end_loading(now);
  for (; !incomplete_.empty() && !budget.exhausted(); incomplete_.pop_back(), budget.spend(1)) {
    Loading& loaded = *incomplete_.back().second;
    complete(loaded, *ended_at_);
    result_.sessions.push_back(std::move(loaded.replayed));
  }
  return incomplete_.empty();
}

Replayed JournalReplay::finish(Now now) {
  Budget unlimited(SIZE_MAX);
  complete_sessions(unlimited, now);
  return std::move(result_);
}

}  // namespace meshmq::broker
