#include "broker/transfer/session_snapshot.hpp"

#include <utility>

#include "base/assert.hpp"
#include "broker/delivery/shared_groups.hpp"
#include "broker/transfer/recent_matches.hpp"
#include "topic/shared_filter.hpp"

namespace meshmq::broker {

namespace {

constexpr std::uint8_t snapshot_version = 1;
constexpr std::uint8_t offline_version = 2;
constexpr std::uint8_t former_owners_version = 3;
constexpr std::uint8_t attributes_version = 4;
constexpr std::uint8_t flag_clean_start = 1;
constexpr std::uint8_t flag_bridge = 2;
// Of a message; bits 0 and 1 are its QoS.
constexpr std::uint8_t flag_retain = 4;
constexpr std::uint8_t flag_group = 8;

void write_inflight(ByteWriter& w, Session& session) {
  const auto entries = session.inflight.in_order();
  w.u16(session.inflight.last_id());
  w.varint(entries.size());
  for (const InflightEntry* entry : entries) {
    w.u16(entry->packet_id);
    w.u8(static_cast<std::uint8_t>(entry->state));
    if (entry->state != InflightState::awaiting_pubcomp) write_outgoing(w, entry->outgoing);
  }
}

bool read_inflight(ByteReader& r, Session& session, Now now, WallMillis clock_ahead) {
  const mqtt::PacketId last_id = r.u16();
  const std::uint64_t count = r.varint();
  for (std::uint64_t i = 0; i < count && r.ok(); ++i) {
    const mqtt::PacketId packet_id = r.u16();
    const std::uint8_t state = r.u8();
    if (packet_id == 0 || state > static_cast<std::uint8_t>(InflightState::awaiting_pubcomp)) return false;
    Outgoing outgoing;
    if (static_cast<InflightState>(state) != InflightState::awaiting_pubcomp) {
      outgoing = read_outgoing(r, clock_ahead);
      if (!outgoing.message) return false;
    }
    if (!session.inflight.restore(packet_id, static_cast<InflightState>(state), std::move(outgoing),
                                  now.mono))
      return false;
  }
  session.inflight.set_last_id(last_id);
  return r.ok();
}

template <class Messages>
void write_messages(ByteWriter& w, const Messages* messages) {
  w.varint(messages == nullptr ? 0 : messages->size());
  if (messages != nullptr) messages->for_each([&](const Outgoing& outgoing) { write_outgoing(w, outgoing); });
}

void write_queue(ByteWriter& w, const Session& session) {
  if (!session.journal || !session.journal->stream) {
    MESHMQ_ASSERT(!session.has_paged(), "a queue is loaded or streamed before its snapshot is made");
    return write_messages(w, session.queue.get());
  }
  w.varint(session.journal->recent.size());
  for (const Outgoing& outgoing : session.journal->recent) write_outgoing(w, outgoing);
}

bool read_messages(ByteReader& r, Session& session, WallMillis clock_ahead) {
  const std::uint64_t count = r.varint();
  for (std::uint64_t i = 0; i < count && r.ok(); ++i) {
    Outgoing outgoing = read_outgoing(r, clock_ahead);
    if (!outgoing.message) return false;
    if (!session.queue) session.queue = std::make_unique<MessageQueue>();
    session.queue->push(std::move(outgoing));
  }
  return r.ok();
}

}  // namespace

void write_outgoing(ByteWriter& w, const Outgoing& outgoing) {
  const auto ids = outgoing.subscription_ids.values();
  w.u8(static_cast<std::uint8_t>(static_cast<unsigned>(outgoing.qos) | (outgoing.retain ? flag_retain : 0U) |
                                 (outgoing.group ? flag_group : 0U)));
  if (outgoing.group) w.bytes16(outgoing.group->text());
  w.varint(ids.size());
  for (const std::uint32_t id : ids) w.u32(id);
  std::string message;
  outgoing.message->encode(message);
  w.varint(message.size());
  w.bytes(message);
}

Outgoing read_outgoing(ByteReader& r, WallMillis clock_ahead) {
  Outgoing outgoing;
  const std::uint8_t flags = r.u8();
  if ((flags & 3) > 2) return {};
  outgoing.qos = static_cast<mqtt::QoS>(flags & 3);
  outgoing.retain = (flags & flag_retain) != 0;
  if ((flags & flag_group) != 0) outgoing.group = GroupName::make(r.bytes16());
  const std::uint64_t ids = r.varint();
  for (std::uint64_t i = 0; i < ids && r.ok(); ++i) outgoing.subscription_ids.add(r.u32());
  const std::string_view bytes = r.bytes(r.varint());
  if (!r.ok()) return {};
  auto message = mqtt::Message::decode(bytes, clock_ahead);
  if (!message) return {};
  outgoing.message = std::move(*message);
  return outgoing;
}

std::vector<SavedSubscription> shared_subscriptions(const Session& session) {
  std::vector<SavedSubscription> result;
  if (!session.shared) return result;
  for (const SharedRef& ref : *session.shared) {
    result.push_back({std::string(ref.group->name->text()), ref.group->members[ref.index].options});
  }
  return result;
}

namespace {

/// The ids of messages that the new owner must not deliver again.
std::vector<std::uint64_t> seen_by(const Session& session, const RecentMessages* recent, Now now) {
  std::vector<std::uint64_t> seen;
  // A message that missed the session here may be queued in an older session that is unreachable. A durable
  // session cannot rule that out, but its journal records exactly what it has received at QoS 2.
  const bool incomplete = session.journal || (session.arrival && session.arrival->remember);
  if (recent != nullptr) {
    // For copies that no cut covers. The limit keeps snapshots small.
    const TimePoint oldest = now.mono - std::chrono::seconds(1);
    const RecentMatches matches(session);
    recent->since(session.subscribed_at, session.cutover(), [&](const RecentMessages::Entry& entry) {
      if (entry.at >= oldest && (!incomplete || entry.qos == mqtt::QoS::at_most_once) &&
          matches.contains(entry))
        seen.push_back(entry.id);
    });
  }
  if (session.arrival)
    seen.insert(seen.end(), session.arrival->received.ids().begin(), session.arrival->received.ids().end());
  return seen;
}

void write_state(ByteWriter& w, Session& session, const RecentMessages* recent, Now now) {
  w.bytes16(session.client_id);
  w.bytes16(session.username);
  w.u8(static_cast<std::uint8_t>((session.clean_start ? flag_clean_start : 0U) |
                                 (session.bridge ? flag_bridge : 0U)));
  w.u8(static_cast<std::uint8_t>(session.version));
  w.u32(session.expiry_s);
  w.u64(static_cast<std::uint64_t>(session.created_at));
  w.u64(0);
  w.u64(session.enqueued_count);
  w.u64(session.dropped_count);
  w.varint(session.subscription_count());
  for (const SubscriptionRef& ref : session.subscriptions) {
    w.bytes16(SubscriptionTable::filter_of(*ref.list));
    w.u32((*ref.list)[ref.index].options.packed());
  }
  for (const SharedRef& ref : session.shared ? std::span(*session.shared) : std::span<SharedRef>()) {
    w.bytes16(ref.group->name->text());
    w.u32(ref.group->members[ref.index].options.packed());
  }
  write_inflight(w, session);
  w.varint(session.awaiting_rel.size());
  session.awaiting_rel.for_each([&](mqtt::PacketId id) { w.u16(id); });
  write_queue(w, session);
  if (session.retained_backlog) session.retained_backlog->compact();
  write_messages(w, session.retained_backlog.get());
  const std::vector<std::uint64_t> seen = seen_by(session, recent, now);
  w.varint(seen.size());
  for (const std::uint64_t id : seen) w.u64(id);
}

void write_offline_state(ByteWriter& w, const Session& session, Now now) {
  w.u64(static_cast<std::uint64_t>(session.disconnected_at != 0 ? session.disconnected_at : now.wall));
  w.u8(session.will ? 1 : 0);
  if (!session.will) return;
  std::string message;
  session.will->message->encode(message);
  w.u32(session.will->delay_s);
  w.varint(message.size());
  w.bytes(message);
}

bool read_offline_state(ByteReader& r, Session& session, Now now, WallMillis clock_ahead) {
  session.disconnected_at = r.time() + clock_ahead;
  // Never in the future, even if the clock was set back.
  const bool known = session.disconnected_at > 0 && session.disconnected_at <= now.wall;
  const WallMillis away = known ? now.wall - session.disconnected_at : 0;
  session.detached_at = now.mono - Duration(away);
  if (r.u8() == 0) return r.ok();
  const std::uint32_t delay_s = r.u32();
  auto message = mqtt::Message::decode(r.bytes(r.varint()), clock_ahead);
  if (!r.ok() || !message) return false;
  session.will = std::make_unique<PendingWill>(PendingWill{std::move(*message), delay_s});
  return true;
}

bool read_former_owners(std::string_view snapshot, Session& session, Now now, WallMillis clock_ahead) {
  ByteReader whole(without_attributes(snapshot));
  if (whole.u8() != former_owners_version) return true;
  ByteReader r(whole.bytes32());
  session.arrival->former_owners.read(r);
  for (std::uint64_t left = r.varint(); left > 0 && r.ok(); --left) {
    const mqtt::PacketId id = r.u16();
    session.awaiting_rel.insert(id, now.mono, r.u32());
  }
  const std::optional<MoveAttributes> move = snapshot_attributes(snapshot).move;
  const WallMillis exported_at = move ? move->exported_at : now.wall - clock_ahead;
  while (r.ok() && !r.at_end())
    session.arrival->inherited.push_back({r.u64(), now.mono - Duration(exported_at - r.time())});
  return r.ok();
}

bool known_version(std::uint8_t version) {
  return version == snapshot_version || version == offline_version;
}

void read_snapshot_head(ByteReader& r, Session& session, WallMillis clock_ahead) {
  (void)r.bytes16();
  session.username = r.bytes16();
  const std::uint8_t flags = r.u8();
  session.clean_start = (flags & flag_clean_start) != 0;
  session.bridge = (flags & flag_bridge) != 0;
  session.version = static_cast<mqtt::Version>(r.u8());
  session.expiry_s = r.u32();
  session.created_at = r.time() + clock_ahead;
  (void)r.u64();
  session.enqueued_count = r.u64();
  session.dropped_count = r.u64();
}

/// The rest of the snapshot, from the number of its subscriptions on.
std::string_view from_subscriptions(std::string_view snapshot) {
  ByteReader r(without_former_owners(snapshot));
  if (!known_version(r.u8())) return {};
  Session skipped;
  read_snapshot_head(r, skipped, 0);
  return r.ok() ? r.rest() : std::string_view();
}

}  // namespace

std::string session_snapshot(Session& session, const RecentMessages* recent, Now now) {
  std::string snapshot;
  ByteWriter w(snapshot);
  w.u8(snapshot_version);
  write_state(w, session, recent, now);
  return snapshot;
}

std::string offline_snapshot(Session& session, const RecentMessages* recent, Now now) {
  std::string snapshot;
  ByteWriter w(snapshot);
  w.u8(offline_version);
  write_state(w, session, recent, now);
  write_offline_state(w, session, now);
  return snapshot;
}

std::string with_former_owners(std::string_view snapshot, const Session& session, std::string_view home,
                               Now now) {
  std::string part;
  ByteWriter w(part);
  FormerOwners former_owners = session.arrival ? session.arrival->former_owners : FormerOwners();
  former_owners.leave(home);
  former_owners.write(w);
  w.varint(session.awaiting_rel.size());
  session.awaiting_rel.for_each([&](mqtt::PacketId id) {
    w.u16(id);
    w.u32(session.awaiting_rel.fingerprint(id));
  });
  const auto write_id = [&](DedupId entry) {
    w.u64(entry.id);
    w.u64(static_cast<std::uint64_t>(now.wall - (now.mono - entry.at).count()));
  };
  if (session.journal->dedup_window) session.journal->dedup_window->for_each(write_id);
  std::string whole(1, former_owners_version);
  ByteWriter(whole).bytes32(part);
  whole += snapshot;
  return whole;
}

std::string with_attributes(std::string_view snapshot, const Session& session, const MoveAttributes* move) {
  std::string whole(1, attributes_version);
  ByteWriter(whole).bytes32(encode_attributes(session, move));
  whole += snapshot;
  return whole;
}

std::string_view without_attributes(std::string_view snapshot) {
  ByteReader r(snapshot);
  if (r.u8() != attributes_version) return snapshot;
  (void)r.bytes32();
  return r.rest();
}

SessionAttributes snapshot_attributes(std::string_view snapshot) {
  ByteReader r(snapshot);
  return r.u8() == attributes_version ? decode_attributes(r.bytes32()) : SessionAttributes();
}

std::string_view without_former_owners(std::string_view snapshot) {
  snapshot = without_attributes(snapshot);
  ByteReader r(snapshot);
  if (r.u8() != former_owners_version) return snapshot;
  (void)r.bytes32();
  return r.rest();
}

std::string_view snapshot_client_id(std::string_view snapshot) {
  ByteReader r(without_former_owners(snapshot));
  if (!known_version(r.u8())) return {};
  const std::string_view owner = r.bytes16();
  return r.ok() ? owner : std::string_view();
}

std::size_t snapshot_subscription_count(std::string_view snapshot) {
  return ByteReader(from_subscriptions(snapshot)).varint();
}

Cursor<SavedSubscription> snapshot_subscriptions(std::string_view snapshot) {
  const auto bytes = std::make_shared<const std::string>(from_subscriptions(snapshot));
  ByteReader r(*bytes);
  std::uint64_t left = r.varint();
  return {[bytes, r, left](Budget& budget, const Cursor<SavedSubscription>::Visit& visit) mutable {
    for (; left > 0 && !budget.exhausted(); --left, budget.spend(1)) {
      const SavedSubscription one{std::string(r.bytes16()), SubscriptionOptions::unpacked(r.u32())};
      if (!r.ok()) return true;
      visit(one);
    }
    return left == 0;
  }};
}

Result<std::vector<SavedSubscription>> restore_session(std::string_view snapshot, Session& session, Now now,
                                                       WallMillis clock_ahead, bool staged) {
  ByteReader r(without_former_owners(snapshot));
  const std::uint8_t version = r.u8();
  if (!known_version(version)) return fail(Errc::unsupported, "session snapshot of an unknown version");
  read_snapshot_head(r, session, clock_ahead);
  std::vector<SavedSubscription> subscriptions;
  const std::uint64_t count = r.varint();
  for (std::uint64_t i = 0; i < count && r.ok(); ++i) {
    const std::string_view filter = r.bytes16();
    const auto options = SubscriptionOptions::unpacked(r.u32());
    if (!staged || topic::is_exclusive(filter)) subscriptions.push_back({std::string(filter), options});
  }
  bool good = r.ok() && read_inflight(r, session, now, clock_ahead);
  const std::uint64_t awaiting = good ? r.varint() : 0;
  for (std::uint64_t i = 0; i < awaiting && r.ok(); ++i) session.awaiting_rel.insert(r.u16(), now.mono);
  good = good && read_messages(r, session, clock_ahead) && read_messages(r, session, clock_ahead);
  session.arrival = std::make_unique<Arrival>();
  const std::uint64_t seen = good ? r.varint() : 0;
  for (std::uint64_t i = 0; i < seen && r.ok(); ++i) session.arrival->received.ids().insert(r.u64());
  if (version == offline_version) good = good && read_offline_state(r, session, now, clock_ahead);
  good = good && read_former_owners(snapshot, session, now, clock_ahead);
  if (!good || !r.ok() || !r.at_end()) return fail(Errc::malformed, "session snapshot is corrupt");
  return subscriptions;
}

}  // namespace meshmq::broker
