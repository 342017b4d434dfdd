#include "broker/delivery/stranded_messages.hpp"

#include <algorithm>
#include <span>
#include <utility>

#include "topic/shared_filter.hpp"

namespace meshmq::broker {

namespace {

/// What one portion still has room for.
struct PortionRoom {
  std::size_t messages = StrandedMessages::portion_messages;
  std::size_t bytes = StrandedMessages::portion_bytes;

  bool is_left() const { return messages != 0 && bytes != 0; }
  void use(const Outgoing& outgoing) {
    --messages;
    bytes -= std::min(bytes, outgoing.message->footprint());
  }
};

std::vector<Outgoing> take_portion(MessageQueue& queue, std::string_view group, PortionRoom& room) {
  const auto is_meant = [&](const Outgoing& outgoing) {
    return room.is_left() && outgoing.group && outgoing.qos != mqtt::QoS::at_most_once &&
           outgoing.group->text() == group;
  };
  // Most queues hold nothing else, and need not be walked to their end.
  std::vector<Outgoing> taken;
  while (queue.peek() != nullptr && is_meant(*queue.peek())) room.use(taken.emplace_back(queue.pop()));
  if (!taken.empty()) return taken;
  std::vector<const mqtt::Message*> chosen;
  queue.for_each([&](const Outgoing& outgoing) {
    if (!is_meant(outgoing)) return;
    room.use(outgoing);
    chosen.push_back(outgoing.message.get());
  });
  std::ranges::sort(chosen);
  return queue.take_if([&](const Outgoing& outgoing) {
    return outgoing.group && outgoing.group->text() == group &&
           std::ranges::binary_search(chosen, outgoing.message.get());
  });
}

/// [MQTT-4.8.2-5] A QoS 2 message stays with its member.
bool is_qos1_of(const Outgoing& outgoing, std::string_view group) {
  return outgoing.qos == mqtt::QoS::at_least_once && outgoing.group && outgoing.group->text() == group;
}

/// The other strategies promise a certain member or node.
bool balances_load(SharedStrategy strategy) {
  using enum SharedStrategy;
  return strategy == random || strategy == round_robin || strategy == round_robin_per_group;
}

}  // namespace

void StrandedMessages::note(std::string_view group) {
  if (!topic::is_exclusive(group) && !offered_.contains(group)) offered_.emplace(group, false);
}

void StrandedMessages::watch(SharedGroup& group) {
  if (!std::exchange(group.watched, true) && !topic::is_exclusive(group.name->text()))
    watched_.push_back(group.name);
}

std::optional<Duration> StrandedMessages::time_left(Session& member, std::string_view group, Now now) const {
  if (member.moving == Moving::arriving) return Duration::max();
  if (!member.online) {
    const auto is_meant = [&](const InflightEntry* entry) { return is_qos1_of(entry->outgoing, group); };
    if (std::ranges::none_of(member.inflight.in_order(), is_meant)) return std::nullopt;
    return member.detached_at + reconnect_wait - now.mono;
  }
  if (!member.has_waiting() || !balances_load(config_.shared_strategy)) return std::nullopt;
  const Outgoing* next = member.queue->peek();
  if (next == nullptr || !is_qos1_of(*next, group)) return Duration::max();
  return slow_after - Duration(now.wall - std::max(next->message->created_at(), member.connected_at));
}

void StrandedMessages::tick(Now now) {
  now_ = now.mono;
  for (std::size_t left = std::min(watched_.size(), offers_max); left > 0; --left) {
    const GroupNamePtr name = std::move(watched_.front());
    watched_.pop_front();
    SharedGroup* group = groups_.find(name->text());
    if (group == nullptr || group->name.get() != name.get()) continue;
    group->watched = false;
    for (const GroupMember& member : group->members) {
      const std::optional<Duration> time = time_left(*member.session, name->text(), now);
      if (time) watch(*group);
      if (!time || *time > Duration(0)) continue;
      note(name->text());
      overdue_.emplace(name->text());
      break;
    }
  }
}

std::vector<std::string> StrandedMessages::take_offers() {
  std::vector<std::string> offers;
  auto it = offered_.upper_bound(last_offer_);
  for (std::size_t left = std::min(offered_.size(), offers_max); left > 0; --left) {
    if (it == offered_.end()) it = offered_.begin();
    last_offer_ = it->first;
    const SharedGroup* group = groups_.find(it->first);
    const bool is_overdue = overdue_.erase(it->first) != 0;
    if (group == nullptr || (group->online == group->members.size() && !is_overdue)) {
      it = offered_.erase(it);
      continue;
    }
    it->second = true;
    offers.push_back(it++->first);
  }
  return offers;
}

bool StrandedMessages::wants(std::string_view name) {
  const SharedGroup* group = groups_.find(name);
  // A hung member has an empty queue too, once it has been relieved.
  const auto is_idle = [this](const GroupMember& member) {
    const Inflight& sent = member.session->inflight;
    return !member.session->has_waiting() && (!sent.full() || now_ < sent.oldest_sent_at(now_) + slow_after);
  };
  return group != nullptr && std::ranges::any_of(std::span(group->members).first(group->online), is_idle);
}

void StrandedMessages::pass_on(Session& member, const Outgoing& outgoing, Now now) {
  journal_.give_back(member, outgoing, now);
  router_.redispatch(outgoing.message, outgoing.group->text());
}

void StrandedMessages::give_back_overdue(const SharedGroup& group, Now now) {
  const std::string_view name = group.name->text();
  PortionRoom room;
  for (const GroupMember& member : group.members) {
    Session& session = *member.session;
    const auto is_overdue = [&] {
      return room.is_left() && time_left(session, name, now).value_or(Duration::max()) <= Duration(0);
    };
    while (session.online && is_overdue()) {
      room.use(*session.queue->peek());
      pass_on(session, session.queue->pop(), now);
      if (session.has_paged()) journal_.read_ahead(session);
    }
    if (session.online || !is_overdue()) continue;
    for (InflightEntry* entry : session.inflight.in_order()) {
      if (!room.is_left() || !is_qos1_of(entry->outgoing, name)) continue;
      room.use(entry->outgoing);
      pass_on(session, entry->outgoing, now);
      session.inflight.remove(*entry);
    }
  }
}

void StrandedMessages::give_back(std::string_view name, Now now) {
  const auto noted = offered_.find(name);
  const SharedGroup* group = groups_.find(name);
  if (noted == offered_.end() || group == nullptr || !std::exchange(noted->second, false)) return;
  give_back_overdue(*group, now);
  PortionRoom room;
  bool more_may_wait = false;
  for (const GroupMember& member : std::span(group->members).subspan(group->online)) {
    Session& session = *member.session;
    // An arriving session is usually about to be resumed by its client.
    if (session.moving == Moving::arriving) more_may_wait = true;
    if (session.moving == Moving::arriving || !session.has_waiting() || !room.is_left()) continue;
    for (const Outgoing& outgoing : take_portion(*session.queue, name, room)) {
      pass_on(session, outgoing, now);
      more_may_wait = true;
    }
    if (room.is_left() && journal_.read_for_group(session, name, {room.messages, room.bytes})) {
      more_may_wait = true;
      room = {0, 0};
    }
  }
  if (!more_may_wait && !overdue_.contains(name)) offered_.erase(noted);
}

}  // namespace meshmq::broker
