#include "broker/journal/journal_replay.hpp"

#include <algorithm>

namespace meshmq::broker {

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
    case RowKind::taken:
      return load_taken(row, r);
    case RowKind::message:
      return load_message(row, r);
    case RowKind::intake:
      return load_intake(row, r);
    case RowKind::outbox:
    case RowKind::late:
      return load_parcel(kind, row, r);
    default:
      return false;
  }
}

// ---------------------------------------------------------------- sessions

JournalReplay::Loading* JournalReplay::loading(RowNumber session) {
  const auto it = sessions_.find(session);
  return it == sessions_.end() ? nullptr : &it->second;
}

const ReplayedSession* JournalReplay::find(std::string_view client_id) const {
  const auto it = by_client_.find(client_id);
  return it == by_client_.end() ? nullptr : &sessions_.at(it->second).replayed;
}

void JournalReplay::discard(std::string_view client_id) {
  const auto it = by_client_.find(client_id);
  if (it == by_client_.end()) return;
  const RowNumber number = it->second;
  const ReplayedSession& old = sessions_.at(number).replayed;
  std::vector<std::string>& garbage = result_.garbage;
  garbage.push_back(row_key(RowKind::head, number));
  garbage.push_back(row_key(RowKind::window, number));
  for (const auto& [filter, options] : old.subscriptions)
    garbage.push_back(row_key(RowKind::subscription, number, filter));
  old.state->open.for_each([&](MessageRow message) {
    if (!result_.readers.release(message.row)) return;
    garbage.push_back(row_key(RowKind::message, message.row));
    result_.message_bytes -= message.bytes;
  });
  sessions_.erase(number);
  by_client_.erase(it);
}

bool JournalReplay::load_head(RowNumber number, ByteReader& r) {
  ReplayedSession replayed;
  if (sessions_.contains(number) || !read_head(r, *replayed.session, *replayed.state)) return false;
  if (slice_ && hash_bytes(replayed.session->client_id) % slice_->parts != slice_->part) return true;
  replayed.state->number = number;
  replayed.stamp = r.rest();
  // An earlier head of the same client is the stub of a session that has left.
  discard(replayed.session->client_id);
  by_client_[replayed.session->client_id] = number;
  sessions_.emplace(number, Loading{std::move(replayed), {}, {}});
  return true;
}

bool JournalReplay::load_subscription(RowNumber number, std::string_view filter, ByteReader& r) {
  const std::uint32_t options = r.u32();
  if (!r.ok() || filter.empty()) return false;
  if (Loading* owner = loading(number)) {
    owner->replayed.subscriptions.emplace_back(filter, options);
  } else {
    result_.garbage.push_back(row_key(RowKind::subscription, number, filter));
  }
  return true;
}

bool JournalReplay::load_window(RowNumber number, ByteReader& r) {
  JournalWindow window;
  if (!read_window(r, window)) return false;
  // Numbers of messages that are erased stand here still, and must not be given again.
  result_.row_max = std::max(result_.row_max, window.finished_max);
  for (const JournalWindow::Sent& sent : window.sent) result_.row_max = std::max(result_.row_max, sent.row);
  if (Loading* owner = loading(number)) {
    for (const JournalWindow::Sent& sent : window.sent) owner->sent.try_emplace(sent.row);
    owner->window = std::move(window);
  } else {
    result_.garbage.push_back(row_key(RowKind::window, number));
  }
  return true;
}

// ---------------------------------------------------------------- messages

bool JournalReplay::load_taken(RowNumber row, ByteReader& r) {
  std::size_t count = 0;
  for (; !r.at_end(); ++count) {
    Loading* owner = loading(r.varint());
    const std::uint64_t id = r.u64();
    if (!r.ok()) return false;
    if (owner != nullptr && owner->replayed.session->arrival->seen.insert(id).second)
      owner->taken.push_back(id);
  }
  result_.taken.emplace_back(row, count);
  return true;
}

bool JournalReplay::load_message(RowNumber row, ByteReader& r) {
  ByteReader receivers(r.bytes32());
  const auto message = mqtt::Message::decode(r.rest(), clock_ahead());
  if (!message) return false;
  std::uint32_t readers = 0;
  mqtt::MessagePtr stand_in;
  while (!receivers.at_end()) {
    JournalReceiver receiver;
    if (!read_receiver(receivers, receiver)) return false;
    receiver.outgoing.message = *message;
    receiver.outgoing.row = row;
    if (give(std::move(receiver), stand_in)) result_.readers.set(row, ++readers);
  }
  if (readers != 0) result_.message_bytes += (*message)->footprint();
  if (readers == 0 && !slice_) result_.garbage.push_back(row_key(RowKind::message, row));
  return true;
}

bool JournalReplay::give(JournalReceiver receiver, mqtt::MessagePtr& stand_in) {
  Loading* owner = loading(receiver.session);
  if (owner == nullptr) return false;
  const RowNumber row = receiver.outgoing.row;
  const JournalWindow& window = owner->window;
  if (row <= window.finished_max && !std::binary_search(window.open.begin(), window.open.end(), row))
    return false;
  Session& session = *owner->replayed.session;
  if (receiver.provisional) {
    const std::uint64_t id = copy_id(receiver.outgoing);
    if (!session.arrival->seen.insert(id).second && !owner->sent.contains(row)) return false;
    owner->taken.push_back(id);
    owner->replayed.state->provisional_max = row;
  }
  owner->replayed.state->open.push_back({row, receiver.outgoing.message->footprint()});
  queued_bytes_ += MessageQueue::bytes_of(*receiver.outgoing.message);
  if (slice_) receiver.outgoing.row = 0;
  if (const auto sent = owner->sent.find(row); sent != owner->sent.end()) {
    sent->second = std::move(receiver.outgoing);
    return true;
  }
  if (!session.queue) session.queue = std::make_unique<MessageQueue>();
  if (!slice_ && is_worth_paging(receiver.outgoing, session.queue->size(), session.queue->bytes()))
    page_out(receiver.outgoing, stand_in);
  (void)session.queue->push(std::move(receiver.outgoing), 0);
  return true;
}

bool JournalReplay::load_intake(RowNumber row, ByteReader& r) {
  const auto due = r.time();
  const auto message = mqtt::Message::decode(r.rest(), clock_ahead());
  if (!message) return false;
  result_.intakes.push_back({row, *message, due == 0 ? std::nullopt : std::optional(due)});
  if (const auto publisher = by_client_.find((*message)->publisher());
      slice_ && publisher != by_client_.end())
    sessions_.at(publisher->second).replayed.intakes.push_back(result_.intakes.back());
  intake_ids_.insert((*message)->id());
  return true;
}

bool JournalReplay::load_parcel(RowKind kind, RowNumber row, ByteReader& r) {
  const std::string_view node = r.bytes16();
  const bool for_residents = kind == RowKind::late && r.u8() != 0;
  const auto message = mqtt::Message::decode(r.rest(), clock_ahead());
  if (!message) return false;
  if (kind == RowKind::late) {
    result_.late.push_back({row, std::string(node), *message, for_residents});
  } else if (intake_ids_.contains((*message)->id())) {
    // An intake is routed anew, to that node too.
    result_.garbage.push_back(row_key(RowKind::outbox, row));
  } else {
    result_.outbox.push_back({row, std::string(node), *message});
  }
  return true;
}

// ---------------------------------------------------------------- behind the last row

void JournalReplay::complete(Loading& loaded, Now now) const {
  Session& session = *loaded.replayed.session;
  const JournalWindow& window = loaded.window;
  loaded.replayed.state->finished_max = window.finished_max;
  for (const JournalWindow::Sent& sent : window.sent) {
    Outgoing& outgoing = loaded.sent[sent.row];
    if (!outgoing.message && sent.state != InflightState::awaiting_pubcomp) continue;
    (void)session.inflight.restore(sent.packet_id, sent.state, std::move(outgoing), now.mono);
  }
  for (const auto& [id, fingerprint] : window.awaiting_rel)
    session.awaiting_rel.insert(id, now.mono, fingerprint);
  for (const std::uint64_t id : loaded.taken)
    (slice_ ? session.arrival->inherited : loaded.replayed.taken).push_back({id, now.wall});
  // The moment of a crash is not known: who was connected then counts as away from now on.
  const bool was_connected = session.disconnected_at == 0;
  const mqtt::PacketId skipped = was_connected ? skipped_ids : 0;
  session.inflight.set_last_id(static_cast<mqtt::PacketId>(window.last_id + skipped));
  if (session.created_at > 0) session.created_at += clock_ahead();
  if (session.disconnected_at > 0) session.disconnected_at += clock_ahead();
  if (session.disconnected_at <= 0 || session.disconnected_at > now.wall) session.disconnected_at = now.wall;
  session.detached_at = now.mono - Duration(now.wall - session.disconnected_at);
  loaded.replayed.head_changed = was_connected;
}

Replayed JournalReplay::finish(Now now) {
  result_.sessions.reserve(sessions_.size());
  for (auto& [number, loaded] : sessions_) {
    complete(loaded, now);
    result_.sessions.push_back(std::move(loaded.replayed));
  }
  return std::move(result_);
}

}  // namespace meshmq::broker
