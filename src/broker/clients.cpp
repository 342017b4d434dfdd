#include "broker/clients.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "base/cursor.hpp"
#include "broker/channel/world.hpp"

namespace meshmq::broker {

using mqtt::ReasonCode;

namespace {

ClientInfo describe(const World& world, const Session& session) {
  const Config& zone = session.zone == nullptr ? world.zones.zone(0) : *session.zone;
  ClientInfo info{.client_id = session.client_id.str(),
                  .username = session.username.str(),
                  .peername = session.peername.str(),
                  .clean_start = session.clean_start,
                  .keepalive_s = session.keepalive_s,
                  .session_expiry_interval_s = session.expiry_s,
                  .subscriptions = session.subscription_count(),
                  .inflight = session.inflight.size(),
                  .awaiting_rel = session.awaiting_rel.size(),
                  .enqueued_msgs = session.enqueued_count,
                  .dropped_msgs = session.dropped_count,
                  .connected = session.online,
                  .created_at = session.created_at,
                  .connected_at = session.connected_at,
                  .disconnected_at = session.disconnected_at,
                  .version = session.version,
                  .bridge = session.bridge,
                  .zone = world.zones.index_of(zone),
                  .mountpoint = session.view ? session.view->mountpoint : std::string(),
                  .subscriptions_max = zone.subscriptions_max,
                  .inflight_max = session.inflight.window(),
                  .awaiting_rel_max = zone.awaiting_rel_max,
                  .queued = session.queue ? session.queue->size() : 0,
                  .queue_max = session.journal && zone.keeps_surplus() ? 0 : zone.queue_messages_max,
                  .traffic = session.traffic};
  if (session.online) info.socket = world.output.traffic(session.conn);
  info.durable = session.journal != nullptr;
  return info;
}

/// Keeps the values with the smallest keys.
template <class Key, class Value>
class SmallestRows {
 public:
  using Row = std::pair<Key, Value>;
  explicit SmallestRows(std::size_t limit) : limit_(limit) {}

  void offer(Key key, Value value) { rows_.emplace_back(key, value); }
  std::vector<Row> take(ListingProgress* progress) {
    if (rows_.size() > limit_) {
      if (progress != nullptr) progress->omitted += rows_.size() - limit_;
      std::ranges::nth_element(rows_, rows_.begin() + static_cast<std::ptrdiff_t>(limit_), {}, &Row::first);
      rows_.resize(limit_);
    }
    if (progress == nullptr) std::ranges::sort(rows_, {}, &Row::first);
    return std::move(rows_);
  }

 private:
  const std::size_t limit_;
  std::vector<Row> rows_;
};

/// Calls visit(session, budget).
template <class Visit>
void for_each_listed(const World& world, std::string_view client_id, ListingProgress* progress, Visit visit) {
  ListingProgress whole;
  ListingProgress& at = progress == nullptr ? whole : *progress;
  if (at.complete) return;
  Budget budget(progress == nullptr ? SIZE_MAX : Budget::scan_slice);
  const auto unless_lane = [&](const Session& session) {
    budget.spend(2, session.client_id.view().size());
    if (session.kind == SessionKind::client) visit(session, budget);
  };
  if (client_id.empty()) {
    while (at.next_shard < SessionRegistry::shards && !budget.exhausted())
      world.sessions.for_each_in(at.next_shard++, unless_lane);
  } else if (const Session* session = world.sessions.find(client_id)) {
    unless_lane(*session);
  }
  at.complete = !client_id.empty() || at.next_shard == SessionRegistry::shards;
}

using ClientAndFilter = std::pair<std::string_view, std::string_view>;

SubscriptionInfo describe(ClientAndFilter key, const SubscriptionOptions& options) {
  return {std::string(key.first), std::string(key.second), options.qos(), options.no_local != 0,
          options.retain_as_published != 0};
}

}  // namespace

std::vector<ClientInfo> Clients::list(std::string_view client_id, const Selection& selection,
                                      ListingProgress* progress) const {
  SmallestRows<std::string_view, const Session*> first(selection.rows_max);
  for_each_listed(world_, client_id, progress, [&](const Session& session, Budget&) {
    if (!selection.wants_client || selection.wants_client(describe(world_, session)))
      first.offer(session.client_id.view(), &session);
  });
  std::vector<ClientInfo> result;
  for (const auto& [id, session] : first.take(progress)) result.push_back(describe(world_, *session));
  return result;
}

std::vector<SubscriptionInfo> Clients::subscriptions(std::string_view client_id, const Selection& selection,
                                                     ListingProgress* progress) const {
  SmallestRows<ClientAndFilter, SubscriptionOptions> first(selection.rows_max);
  for_each_listed(world_, client_id, progress, [&](const Session& session, Budget& budget) {
    const auto add = [&](std::string_view filter, const SubscriptionOptions& options) {
      budget.spend(1, filter.size());
      const ClientAndFilter key{session.client_id.view(), filter};
      if (!selection.wants_subscription || selection.wants_subscription(describe(key, options)))
        first.offer(key, options);
    };
    for (const SubscriptionRef& ref : session.subscriptions)
      add(SubscriptionTable::filter_of(*ref.list), (*ref.list)[ref.index].options);
    if (!session.shared) return;
    for (const SharedRef& ref : *session.shared)
      add(ref.group->name->text(), ref.group->members[ref.index].options);
  });
  std::vector<SubscriptionInfo> result;
  for (const auto& [key, options] : first.take(progress)) result.push_back(describe(key, options));
  return result;
}

Stats Clients::stats() const {
  const std::size_t lanes = world_.sessions.lanes().size();
  std::size_t of_lanes = 0;
  for (const std::string& lane : world_.sessions.lanes())
    of_lanes += world_.sessions.find(lane)->subscriptions.size();
  return {world_.connected_count, world_.sessions.size() - lanes,
          world_.subscriptions.size() - of_lanes + world_.groups.size(), world_.groups.size()};
}

std::vector<std::pair<std::string, std::size_t>> Clients::movable_sessions() const {
  std::vector<std::pair<std::string, std::size_t>> movable;
  world_.sessions.for_each([&](const Session& session) {
    if (!session.online && !session.will && session.expiry_s != 0)
      movable.emplace_back(session.client_id.str(), session.queue ? session.queue->bytes() : 0);
  });
  return movable;
}

bool Clients::has_session(std::string_view client_id) const {
  return world_.sessions.find(client_id) != nullptr;
}

Channel* Clients::connected(std::string_view client_id) {
  const Session* session = world_.sessions.find(client_id);
  return session == nullptr || !session->online ? nullptr : world_.channels.find(session->conn);
}

bool Clients::kick(std::string_view client_id, Now now) {
  Session* session = world_.sessions.find(client_id);
  if (session == nullptr || session->kind != SessionKind::client) return false;
  if (session->online) {
    Channel& channel = *world_.channels.find(session->conn);
    closing_.close(channel, CloseReason::kicked, ReasonCode::administrative_action, now);
    session = world_.sessions.find(client_id);
  }
  if (session != nullptr) life_.end(*session, SessionEnd::terminated, now);
  return true;
}

bool Clients::subscribe(std::string_view client_id, const mqtt::Subscription& wanted,
                        Subscribing::Outcome outcome) {
  Channel* channel = connected(client_id);
  if (channel == nullptr) return false;
  subscribing_.subscribe_for(*channel, wanted, std::move(outcome));
  return true;
}

std::optional<ReasonCode> Clients::unsubscribe(std::string_view client_id, std::string_view filter) {
  Channel* channel = connected(client_id);
  if (channel == nullptr) return std::nullopt;
  const ReasonCode code = subscribing_.unsubscribe_for(*channel, filter);
  if (code == ReasonCode::success)
    world_.observation.events.raise(*channel->session,
                                    {.kind = mqtt::EventKind::session_unsubscribed, .topic = filter});
  return code;
}

void Clients::review(std::string_view client_id, const Review& judge, Now now) {
  const auto look_at = [&](Channel& channel) {
    if (channel.state != ChannelState::connected) return;
    const Session& session = *channel.session;
    const ReasonCode reason =
        judge({.client_id = session.client_id,
               .username = session.username.str(),
               .peername = session.peername.str(),
               .zone = static_cast<std::uint16_t>(world_.zones.index_of(*channel.zone))});
    if (reason == ReasonCode::success) return;
    closing_.close(channel, CloseReason::not_authorized, reason, now, {},
                   reason == ReasonCode::banned ? "it has been banned" : "its user was deleted or changed");
  };
  if (client_id.empty()) return world_.channels.for_each(look_at);
  if (Channel* channel = connected(client_id)) look_at(*channel);
}

void Clients::pause(bool on, Now now) {
  world_.paused = on;
  if (!on) return;
  for (const Session* session : world_.sessions.sorted()) {
    if (session->will) life_.drop_will(*world_.sessions.find(session->client_id));
  }
  world_.channels.for_each([&](Channel& channel) {
    if (is_open(channel.state) || channel.state == ChannelState::waiting)
      closing_.close(channel, CloseReason::evacuated, ReasonCode::use_another_server, now);
  });
}

void Clients::turn_away(bool on) {
  world_.turns_away = on;
}

std::size_t Clients::send_away(std::size_t count, Now now) {
  std::size_t sent = 0;
  if (count == 0) return sent;
  world_.channels.for_each([&](Channel& channel) {
    if (sent == count || channel.state != ChannelState::connected) return;
    closing_.close(channel, CloseReason::evacuated, ReasonCode::use_another_server, now);
    ++sent;
  });
  return sent;
}

void Clients::shut_down(Now now) {
  world_.channels.for_each([&](Channel& channel) {
    if (!is_open(channel.state) && channel.state != ChannelState::waiting) return;
    closing_.close(channel, CloseReason::shutting_down, ReasonCode::server_shutting_down, now);
  });
}

}  // namespace meshmq::broker
