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

}  // namespace

void StrandedMessages::note(std::string_view group) {
  if (!topic::is_exclusive(group) && !offered_.contains(group)) offered_.emplace(group, false);
}

std::vector<std::string> StrandedMessages::take_offers() {
  std::vector<std::string> offers;
  auto it = offered_.upper_bound(last_offer_);
  for (std::size_t left = std::min(offered_.size(), offers_max); left > 0; --left) {
    if (it == offered_.end()) it = offered_.begin();
    last_offer_ = it->first;
    const SharedGroup* group = groups_.find(it->first);
    if (group == nullptr || group->online == group->members.size()) {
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
  return group != nullptr &&
         std::ranges::any_of(std::span(group->members).first(group->online),
                             [](const GroupMember& member) { return !member.session->has_waiting(); });
}

void StrandedMessages::give_back(std::string_view name, Now now) {
  const auto noted = offered_.find(name);
  const SharedGroup* group = groups_.find(name);
  if (noted == offered_.end() || group == nullptr || !std::exchange(noted->second, false)) return;
  PortionRoom room;
  bool more_may_wait = false;
  for (const GroupMember& member : std::span(group->members).subspan(group->online)) {
    Session& session = *member.session;
    // An arriving session is usually about to be resumed by its client.
    if (session.moving == Moving::arriving) more_may_wait = true;
    if (session.moving == Moving::arriving || !session.has_waiting() || !room.is_left()) continue;
    for (const Outgoing& outgoing : take_portion(*session.queue, name, room)) {
      journal_.give_back(session, outgoing, now);
      router_.redispatch(outgoing.message, name);
      more_may_wait = true;
    }
    if (room.is_left() && journal_.read_for_group(session, name, {room.messages, room.bytes})) {
      more_may_wait = true;
      room = {0, 0};
    }
  }
  if (!more_may_wait) offered_.erase(noted);
}

}  // namespace meshmq::broker
