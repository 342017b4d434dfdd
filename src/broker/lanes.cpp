#include "broker/lanes.hpp"

#include <algorithm>
#include <utility>

#include "broker/channel/connect/session_life.hpp"
#include "broker/contract/queues/lane_name.hpp"
#include "broker/queues/lane_reader.hpp"
#include "broker/transfer/arrival_buffer.hpp"

namespace meshmq::broker {

/// No limits: a full sink refuses its publishers, and never evicts.
const Config& Lanes::zone(bool down) {
  return world_.zones.resolve({.name = "$sink", .queue_store_qos0 = !down, .durable_sessions = true});
}

bool Lanes::in_use() const {
  return in_use_ || (world_.queues && !world_.queues->empty()) ||
         (world_.streams && !world_.streams->all().empty());
}

void Lanes::open(const std::string& lane, Now now) {
  const bool is_claimed =
      std::ranges::any_of(claims_, [&](const auto& claim) { return claim.second == lane; });
  if (is_claimed || world_.sessions.find(lane) != nullptr) return;
  const SessionToken token(++last_token_.value);
  if (world_.node.sessions.claim(token, lane, false)) return create(lane, token, now);
  claims_[token] = lane;
}

bool Lanes::claim_done(SessionToken token, bool superseded, Now now) {
  const auto claim = claims_.extract(token);
  if (!claim) return false;
  if (superseded) return true;
  if (world_.sessions.find(claim.mapped()) == nullptr) {
    create(claim.mapped(), token, now);
  } else {
    (void)world_.node.sessions.add(token, claim.mapped(), false);
  }
  return true;
}

void Lanes::create(const std::string& lane, SessionToken token, Now now) {
  Session& session = life_.create(lane, SessionKind::lane, now);
  session.zone = &zone(false);
  session.version = mqtt::Version::v5;
  session.clean_start = false;
  session.expiry_s = expiry_never;
  session.detached_at = now.mono;
  session.disconnected_at = now.wall;
  // After a failure it may replace a lost lane, whose records are waiting as hints.
  if (!world_.journal.dedup_ids_expire()) {
    session.arrival = std::make_unique<Arrival>();
    session.arrival->former_owners.add_any_node();
    arrivals_.settle(session, now);
  }
  const SubscriptionOptions options{0, static_cast<std::uint32_t>(mqtt::QoS::at_least_once), 0, 0};
  const SubscribeToken routed = world_.next_subscribe_token();
  std::vector<SubscribeFilter> filters{{lane, true, false}};
  const DeclaredQueue* queue = world_.queues ? world_.queues->of_lane(lane) : nullptr;
  // The filter comes first, so that the route of the lane's name implies it.
  if (queue != nullptr && !queue->holds_dead_letters)
    filters.insert(filters.begin(), {queue->filter, true, false});
  if (const DeclaredStream* stream = world_.streams ? world_.streams->of_lane(lane) : nullptr)
    filters.insert(filters.begin(), {stream->filter, true, false});
  for (const SubscribeFilter& one : filters)
    (void)world_.subscriptions.subscribe(session, one.filter, options, routed);
  world_.subscriptions.find(lane)->route_known(routed);
  (void)world_.node.sessions.add(token, lane, false);
  life_.update_journal(session);
  // Other nodes may store hints for the lane only once a replica has it.
  const auto announce = [this, lane, routed, filters](Now) {
    if (world_.subscriptions.find(lane) != nullptr) world_.node.router.subscribe(routed, filters);
  };
  session.journal ? world_.journal.wait(announce) : announce(now);
}

void Lanes::discard(std::string_view lane, Now now) {
  if (Session* session = world_.sessions.find(lane)) life_.end(*session, SessionEnd::terminated, now);
}

void Lanes::abandon_new(Now now) {
  const auto all = world_.sessions.lanes();
  for (const std::string& lane : all) {
    if (!world_.node.router.has_route(lane) && backlog(lane)->records == 0) discard(lane, now);
  }
}

std::vector<std::string> Lanes::names() {
  // The lanes of queues and streams sort before those of sinks.
  static_assert(queue_lane_prefix < lane_prefix && stream_lane_prefix < lane_prefix);
  const auto& all = world_.sessions.lanes();
  return {all.lower_bound(lane_prefix), all.end()};
}

bool Lanes::take_changed() {
  return world_.sessions.take_lanes_changed();
}

std::optional<Lanes::Backlog> Lanes::backlog(std::string_view lane) const {
  Session* session = world_.sessions.find(lane);
  if (session == nullptr) return std::nullopt;
  if (!session->queue) return Backlog{session->inflight.size()};
  const LaneReader reader = reader_of(*session);
  const Outgoing* next = session->queue->peek();
  return Backlog{session->inflight.size() + session->queue->size(), session->queue->bytes(),
                 reader.oldest_with(next == nullptr ? 0 : next->message->created_at()),
                 session->queue->parked_size() + reader.parked_in_window()};
}

void Lanes::set_down(std::string_view lane, bool down) {
  Session* session = world_.sessions.find(lane);
  if (session != nullptr && session->zone->queue_store_qos0 == down) session->zone = &zone(down);
}

std::vector<mqtt::MessagePtr> Lanes::in_flight(std::string_view lane) const {
  std::vector<mqtt::MessagePtr> records;
  Session* session = world_.sessions.find(lane);
  if (session == nullptr) return records;
  for (const InflightEntry* entry : session->inflight.in_order()) records.push_back(entry->outgoing.message);
  return records;
}

LaneReader Lanes::reader_of(Session& session) const {
  return {world_, session, {key_of_, window_max}};
}

LentRecords Lanes::take(std::string_view lane, PageSize size, bool retries, Now now,
                        const std::set<std::uint64_t>& except) {
  Session* session = world_.sessions.find(lane);
  if (session == nullptr) return {};
  const LaneReader reader = reader_of(*session);
  if (reader.is_frozen() || session->inflight.size() <= reader.parked_in_window())
    return take_more(lane, size, retries, now);
  std::vector<mqtt::MessagePtr> records = in_flight(lane);
  std::erase_if(records, [&](const mqtt::MessagePtr& record) { return except.contains(record->id()); });
  if (records.size() <= reader.parked_in_window()) return take_more(lane, size, retries, now);
  resume_all(lane);
  return {std::move(records)};
}

LentRecords Lanes::take_more(std::string_view lane, PageSize size, bool retries, Now now) {
  LentRecords lent;
  Session* session = world_.sessions.find(lane);
  if (session == nullptr) return lent;
  LaneReader reader = reader_of(*session);
  size.messages = std::min(size.messages, batch_max);
  for (std::size_t bytes = 0; !size.reached_by(lent.records.size(), bytes);) {
    std::optional<LaneReader::Taken> next = reader.next(retries ? now.mono : TimePoint{}, now);
    if (!next) break;
    bytes += next->message->footprint();
    lent.records.push_back(std::move(next->message));
    if (next->attempts.deliveries == 0) continue;
    lent.attempts.resize(lent.records.size());
    lent.attempts.back() = next->attempts;
  }
  reader.read_ahead();
  return lent;
}

void Lanes::park(std::string_view lane, std::span<const ParkRequest> requests, Now now) {
  Session* session = world_.sessions.find(lane);
  if (session == nullptr) return;
  LaneReader reader = reader_of(*session);
  std::multimap<std::uint64_t, InflightEntry*> window;
  for (InflightEntry* entry : session->inflight.in_order())
    window.emplace(entry->outgoing.message->id(), entry);
  for (const ParkRequest& request : requests) {
    if (request.resumes) {
      reader.resume(request.key);
      continue;
    }
    for (std::size_t i = request.records.size(); i-- > 0;) {
      if (const auto found = window.extract(request.records[i]->id()))
        reader.park(*found.mapped(), request.key, i == 0 ? request.attempts : Attempts());
    }
    reader.parked_keys().describe(request.key, request.shown);
    if (request.delay) reader.parked_keys().delay(request.key, now.mono + *request.delay);
  }
}

void Lanes::resume(std::string_view lane, std::span<const mqtt::MessagePtr> records) {
  Session* session = world_.sessions.find(lane);
  ParkedKeys* keys = session == nullptr ? nullptr : reader_of(*session).find_parked_keys();
  if (keys == nullptr) return;
  for (const mqtt::MessagePtr& record : records) keys->resume(key_of_(*record));
}

void Lanes::resume_all(std::string_view lane) {
  Session* session = world_.sessions.find(lane);
  ParkedKeys* keys = session == nullptr ? nullptr : reader_of(*session).find_parked_keys();
  if (keys == nullptr) return;
  keys->forget(ParkedKeys::Where::in_window);
  keys->resume_all();
}

ParkedSummary Lanes::parked(std::string_view lane) const {
  Session* session = world_.sessions.find(lane);
  return session == nullptr ? ParkedSummary() : reader_of(*session).summary();
}

void Lanes::finish(std::string_view lane, std::span<const mqtt::MessagePtr> records) {
  Session* session = world_.sessions.find(lane);
  if (session == nullptr || records.empty()) return;
  // By id, because the lane may have left and returned since. Each record finishes one entry.
  std::vector<std::pair<std::uint64_t, bool>> open;
  open.reserve(records.size());
  for (const mqtt::MessagePtr& record : records) open.emplace_back(record->id(), true);
  if (!std::ranges::is_sorted(open)) std::ranges::sort(open);
  for (InflightEntry* entry : session->inflight.in_order()) {
    const std::pair wanted(entry->outgoing.message->id(), true);
    const auto found = std::ranges::lower_bound(open, wanted);
    if (found == open.end() || *found != wanted) continue;
    found->second = false;
    world_.journal.acknowledge(*session, entry->outgoing);
    session->inflight.remove(*entry);
  }
}

}  // namespace meshmq::broker
