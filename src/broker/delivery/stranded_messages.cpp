#include "broker/delivery/stranded_messages.hpp"

#include <algorithm>
#include <span>
#include <utility>

#include "topic/shared_filter.hpp"

namespace meshmq::broker {

namespace {

// For each call of take_offers().
constexpr std::size_t group_offers_max = 64;
constexpr std::size_t inspected_members_max = 4096;
/// A member whose window has been full for this long is not idle, even if its queue is empty.
constexpr Duration full_window_wait = std::chrono::seconds(2);
/// A change of the ACL may be about to suspend the other members too, which would lose messages in transit.
constexpr Duration suspension_wait = std::chrono::seconds(3);

bool is_left(const PageSize& room) {
  return room.messages != 0 && room.bytes != 0;
}

void use_room(PageSize& room, const Outgoing& outgoing) {
  --room.messages;
  room.bytes -= std::min(room.bytes, outgoing.message->footprint());
}

bool came_through(std::string_view group, const Outgoing& outgoing, mqtt::QoS qos_max) {
  return outgoing.group && outgoing.qos != mqtt::QoS::at_most_once && outgoing.qos <= qos_max &&
         outgoing.group->text() == group;
}

std::vector<Outgoing> take_portion(MessageQueue& queue, std::string_view group, mqtt::QoS qos_max,
                                   PageSize& room) {
  const auto is_meant = [&](const Outgoing& outgoing) {
    return is_left(room) && came_through(group, outgoing, qos_max);
  };
  // Most queues hold nothing else, and need not be walked to their end.
  std::vector<Outgoing> taken;
  while (queue.peek() != nullptr && is_meant(*queue.peek())) use_room(room, taken.emplace_back(queue.pop()));
  if (!taken.empty()) return taken;
  std::vector<const mqtt::Message*> chosen;
  queue.for_each([&](const Outgoing& outgoing) {
    if (!is_meant(outgoing)) return;
    use_room(room, outgoing);
    chosen.push_back(outgoing.message.get());
  });
  if (chosen.empty()) return taken;
  std::ranges::sort(chosen);
  return queue.take_if([&](const Outgoing& outgoing) {
    return came_through(group, outgoing, qos_max) &&
           std::ranges::binary_search(chosen, outgoing.message.get());
  });
}

/// Polled, so that acknowledgements cost nothing. A new connection restarts the timer.
void update_ack_timer(GroupMember& member, std::string_view group, Now now) {
  const Session& session = *member.session;
  const InflightEntry* oldest = session.inflight.oldest_if([&](const InflightEntry& entry) {
    return came_through(group, entry.outgoing, mqtt::QoS::at_least_once);
  });
  if (oldest == nullptr) return member.ack_timer.observe(std::nullopt, now.mono);
  member.ack_timer.observe(hash_mix(static_cast<std::uint64_t>(session.connected_at), oldest->order),
                           now.mono);
}

/// The other strategies promise a certain member or node.
bool balances_load(SharedStrategy strategy) {
  using enum SharedStrategy;
  return strategy == random || strategy == round_robin || strategy == round_robin_per_group;
}

}  // namespace

// ---------------------------------------------------------------- members

bool StrandedMessages::is_slow(Session& member) const {
  const Duration limit = config_.shared_rebalance_after;
  if (!member.online || !member.has_waiting() || limit == Duration(0)) return false;
  const Outgoing* next = balances_load(config_.shared_strategy) ? member.queue->peek() : nullptr;
  return next != nullptr &&
         Duration(now_.wall - std::max(next->message->created_at(), member.connected_at)) >= limit;
}

bool StrandedMessages::is_dead(const Session& member) const {
  const Duration limit = config_.shared_redeliver_after;
  return !member.online && limit != Duration(0) && now_.mono - member.detached_at >= limit;
}

bool StrandedMessages::is_hung(const GroupMember& member) const {
  return member.session->online && member.ack_timer.has_reached(config_.shared_ack_timeout, now_.mono);
}

StrandedMessages::Holding StrandedMessages::holding_of(const GroupMember& member, const Watch& watch) const {
  Session& session = *member.session;
  // An arriving session is usually about to be resumed by its client.
  if (session.moving == Moving::arriving) return Holding::messages;
  const bool has_queued = session.has_waiting() && (session.online || watch.offline_queues);
  const bool has_sent = member.ack_timer.is_running();
  if (has_queued && (!session.online || is_slow(session))) return Holding::stranded;
  if (has_sent && (is_dead(session) || is_hung(member))) return Holding::stranded;
  return has_queued || has_sent ? Holding::messages : Holding::nothing;
}

// ---------------------------------------------------------------- offers

void StrandedMessages::watch(SharedGroup& group, const Session& member) {
  const std::string_view name = group.name->text();
  group.watched = true;
  if (topic::is_exclusive(name)) return;
  auto it = watched_.find(name);
  if (it == watched_.end()) it = watched_.emplace(name, Watch{}).first;
  if (!member.online) it->second.offline_queues = true;
}

StrandedMessages::Holding StrandedMessages::inspect(SharedGroup& group, const Watch& watch) {
  const Duration timeout = config_.shared_ack_timeout;
  Holding most = Holding::nothing;
  for (GroupMember& member : group.present_members()) {
    update_ack_timer(member, group.name->text(), now_);
    most = std::max(most, holding_of(member, watch));
    if (member.session->online &&
        member.ack_timer.has_reached(timeout == Duration(0) ? stalled_after : timeout, now_.mono))
      stalled_.emplace(group.name->text(), member.session->client_id.view());
  }
  group.watched = most != Holding::nothing;
  return most;
}

std::vector<std::string> StrandedMessages::take_offers(bool may_offer) {
  std::vector<std::string> offers;
  auto it = watched_.upper_bound(last_inspected_);
  for (std::size_t left = watched_.size(), inspected = 0;
       left > 0 && offers.size() < group_offers_max && inspected < inspected_members_max; --left) {
    if (it == watched_.end()) it = watched_.begin();
    last_inspected_ = it->first;
    stalled_.erase(it->first);
    SharedGroup* group = groups_.find(it->first);
    const Holding holding = std::max(group == nullptr ? Holding::nothing : inspect(*group, it->second),
                                     inspect_suspended(it->first, it->second));
    inspected += group == nullptr ? 1 : group->members.size();
    it->second.offered = may_offer && holding == Holding::stranded;
    if (it->second.offered) offers.push_back(it->first);
    it = holding == Holding::nothing ? watched_.erase(it) : std::next(it);
  }
  return offers;
}

bool StrandedMessages::wants(std::string_view name) {
  const SharedGroup* group = groups_.find(name);
  const auto is_idle = [this](const GroupMember& member) {
    const Inflight& sent = member.session->inflight;
    const bool is_blocked = sent.full() && sent.oldest_sent_at(now_.mono) + full_window_wait <= now_.mono;
    return !member.session->has_waiting() && !is_blocked && !is_hung(member);
  };
  return group != nullptr && std::ranges::any_of(std::span(group->members).first(group->online), is_idle);
}

// ---------------------------------------------------------------- redispatching

void StrandedMessages::give_back(std::string_view name, Now now) {
  now_ = now;
  const auto it = watched_.find(name);
  SharedGroup* group = groups_.find(name);
  if (it == watched_.end() || !std::exchange(it->second.offered, false)) return;
  PageSize room = portion;
  give_back_suspended(name, it->second, room);
  if (group == nullptr) return;
  wanted_.emplace(name);
  bool offline_queues = false;
  // Offline members come first, because a slow one can fill every portion.
  const std::span members = group->present_members();
  for (auto member = members.rbegin(); member != members.rend(); ++member) {
    Session& session = *member->session;
    if (session.moving == Moving::arriving) offline_queues = true;
    if (holding_of(*member, it->second) != Holding::stranded) continue;
    if (is_dead(session)) pass_on_sent(session, name, room);
    if (is_slow(session)) pass_on_queued(session, name, room);
    if (!session.online && pass_on_queued(session, name, room)) offline_queues = true;
  }
  it->second.offline_queues = offline_queues;
}

std::vector<ConnId> StrandedMessages::tick(Now now) {
  now_ = now;
  std::vector<ConnId> hung;
  for (const std::string& name : std::exchange(wanted_, {})) {
    SharedGroup* group = groups_.find(name);
    if (group == nullptr) continue;
    for (GroupMember& member : group->present_members()) {
      update_ack_timer(member, name, now);
      if (!is_hung(member)) continue;
      PageSize room{SIZE_MAX, SIZE_MAX};
      pass_on_sent(*member.session, name, room);
      if (std::ranges::count(hung, member.session->conn) == 0) hung.push_back(member.session->conn);
    }
  }
  return hung;
}

bool StrandedMessages::pass_on_queued(Session& member, std::string_view group, PageSize& room) {
  if (!member.has_waiting() || !is_left(room)) return member.has_waiting();
  // A crash can duplicate a message in transit, so QoS 2 stays with a member that can still receive it.
  const mqtt::QoS qos_max = member.online ? mqtt::QoS::at_least_once : mqtt::QoS::exactly_once;
  const std::vector<Outgoing> taken = take_portion(*member.queue, group, qos_max, room);
  for (const Outgoing& outgoing : taken) pass_on(member, outgoing);
  if (member.online) {
    if (member.has_paged()) journal_.read_ahead(member);
  } else if (is_left(room) && journal_.read_for_group(member, group, room)) {
    room = {};
  }
  return !taken.empty() || !is_left(room);
}

/// [MQTT-4.8.2-5] A QoS 2 message stays with its member.
void StrandedMessages::pass_on_sent(Session& member, std::string_view group, PageSize& room) {
  for (InflightEntry* entry : member.inflight.in_order()) {
    if (!is_left(room) || !came_through(group, entry->outgoing, mqtt::QoS::at_least_once)) continue;
    use_room(room, entry->outgoing);
    pass_on(member, entry->outgoing);
    member.inflight.remove(*entry);
  }
}

void StrandedMessages::pass_on(Session& member, const Outgoing& outgoing) {
  journal_.give_back(member, outgoing, now_);
  router_.redispatch(outgoing.message, outgoing.group->text());
}

// ---------------------------------------------------------------- suspended members

void StrandedMessages::watch_suspended(std::string_view group, const Session& session) {
  if (!topic::is_exclusive(group)) watched_[std::string(group)].suspended.insert(session.client_id.str());
}

bool StrandedMessages::has_suspended(std::string_view group) const {
  const auto it = watched_.find(group);
  return it != watched_.end() && !it->second.suspended.empty();
}

Session* StrandedMessages::find_suspended(std::string_view client_id, std::string_view group) const {
  Session* session = sessions_.find(client_id);
  return session == nullptr || groups_.contains(*session, group) ? nullptr : session;
}

StrandedMessages::Holding StrandedMessages::inspect_suspended(std::string_view group, Watch& watch) const {
  std::set<std::string>& ids = watch.suspended;
  while (!ids.empty() && find_suspended(*ids.begin(), group) == nullptr) ids.erase(ids.begin());
  return ids.empty() ? Holding::nothing : Holding::stranded;
}

void StrandedMessages::give_back_suspended(std::string_view group, Watch& watch, PageSize& room) {
  auto it = watch.suspended.begin();
  for (std::size_t left = inspected_members_max; left > 0 && it != watch.suspended.end() && is_left(room);
       --left) {
    Session* session = find_suspended(*it, group);
    const bool has_more = session != nullptr && pass_on_suspended(*session, group, room);
    it = has_more ? std::next(it) : watch.suspended.erase(it);
  }
}

bool StrandedMessages::pass_on_suspended(Session& session, std::string_view group, PageSize& room) {
  const Suspension* suspension = session.suspension();
  const bool is_recent =
      suspension != nullptr && std::chrono::abs(Duration(now_.wall - suspension->since)) < suspension_wait;
  // The queue of a session that moves is, or will be, on another node too.
  const bool moves = session.moving == Moving::arriving ||
                     (session.journal && (session.journal->pinned || session.journal->stream));
  if (is_recent || moves || session.access.is_paused()) return true;
  if (!session.online) {
    pass_on_sent(session, group, room);
    return pass_on_queued(session, group, room) || !is_left(room);
  }
  if (suspension != nullptr) pass_on_withheld(session, group, room);
  if (is_left(room) && journal_.read_for_group(session, group, room)) room = {};
  // The client may still acknowledge what was sent on this connection.
  const auto is_of_group = [&](const InflightEntry& entry) {
    return came_through(group, entry.outgoing, mqtt::QoS::at_least_once);
  };
  return !is_left(room) || session.inflight.oldest_if(is_of_group) != nullptr;
}

void StrandedMessages::pass_on_withheld(Session& session, std::string_view group, PageSize& room) {
  const auto passes_on = [&](const Outgoing& outgoing) {
    if (!is_left(room) || !came_through(group, outgoing, mqtt::QoS::exactly_once)) return false;
    use_room(room, outgoing);
    pass_on(session, outgoing);
    return true;
  };
  std::erase_if(session.suspension()->sent,
                [&](const Suspension::Sent& sent) { return passes_on(sent.outgoing); });
  std::erase_if(session.suspension()->resident, passes_on);
}

}  // namespace meshmq::broker
