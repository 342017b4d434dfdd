#include "node/shared/shared_routing.hpp"

#include <algorithm>
#include <memory>
#include <utility>

namespace meshmq::node {

using broker::PickList;
using broker::SharedPick;
using broker::Token;
using cluster::Slot;

SharedRouting::SharedRouting(const Config& config, Slot self, const cluster::RouteReader& routes,
                             EnvelopePort& port, std::uint64_t seed)
    : config_(config),
      self_(self),
      routes_(routes),
      port_(port),
      chooser_(config.broker.shared_strategy, config.workers, seed) {}

SharedChoice SharedRouting::avoid_congestion(const cluster::RouteMatch::Group& group,
                                             const SharedChoice& choice) {
  if (choice.slot.value < config_.workers || !port_.lags(choice.slot)) return choice;
  // These strategies keep related messages in order, which matters more than speed.
  const broker::SharedStrategy strategy = config_.broker.shared_strategy;
  if (is_hashed(strategy) || strategy == broker::SharedStrategy::sticky) return choice;
  const auto other =
      chooser_.any(group, choice.pick, [this](Slot slot) { return port_.usable(slot) && !port_.lags(slot); });
  return other && !other->pick.last_resort ? *other : choice;
}

void SharedRouting::pick(const cluster::RouteMatch& match, const mqtt::MessagePtr& message, Now now) {
  choices_.clear();
  const auto usable = [this](Slot slot) { return port_.usable(slot); };
  for (std::size_t i = 0; i < match.group_count(); ++i) {
    const auto choice = chooser_.choose(match.group(i), *message, usable);
    choice ? choices_.push_back(avoid_congestion(match.group(i), *choice))
           : buffer(message, match.group(i).name, now);
  }
}

void SharedRouting::resolve(const Envelope& envelope, Now now) {
  choices_.clear();
  const auto own = [this](Slot slot) { return slot.value < config_.workers; };
  for (const SharedPick& pick : envelope.picks->picks()) {
    group_match_.clear();
    routes_.match_group(pick.group, group_match_);
    std::optional<SharedChoice> choice;
    if (group_match_.has_groups()) choice = chooser_.resolve(group_match_.group(0), pick, own);
    if (!choice) {
      pass_on(envelope.message, pick, false, now);
      continue;
    }
    // Only a worker that has considered the whole cluster may conclude that no member is connected.
    choice->pick.last_resort = pick.last_resort;
    choice->pick.group = pick.group;
    choices_.push_back(*choice);
  }
}

void SharedRouting::add_slots(cluster::SlotSet& slots) const {
  for (const SharedChoice& choice : choices_) slots.insert(choice.slot);
}

std::span<const SharedPick> SharedRouting::picks_for(Slot slot) {
  picks_.clear();
  for (const SharedChoice& choice : choices_) {
    if (choice.slot == slot) picks_.push_back(choice.pick);
  }
  return picks_;
}

bool SharedRouting::send(const SharedChoice& choice, const mqtt::MessagePtr& message, Token token) {
  return port_.send(choice.slot,
                    {message, std::make_shared<const PickList>(false, std::span(&choice.pick, 1))}, token);
}

void SharedRouting::send(const SharedChoice& choice, GroupHints::Hint hint) {
  const mqtt::MessagePtr message = hint.message;
  if (hint.row == 0) {
    hints_.erase(hint);
    send(choice, message, 0);
    return;
  }
  const Token token = hints_.begin_sending(choice.pick.group, std::move(hint));
  if (!send(choice, message, token)) hints_.failed(token);
}

std::optional<SharedChoice> SharedRouting::any_member(const cluster::RouteMatch& match,
                                                      const mqtt::Message& message) {
  if (!match.has_groups()) return std::nullopt;
  const auto choice = chooser_.again(match.group(0), message, {.requeued = true},
                                     [this](Slot slot) { return port_.usable(slot); });
  return choice ? avoid_congestion(match.group(0), *choice) : choice;
}

bool SharedRouting::pass_on(const mqtt::MessagePtr& message, const SharedPick& pick, bool has_members,
                            Now now) {
  const bool again = pick.attempts < attempts_at_once;
  if (has_members && !again) return false;
  SharedPick next = pick;
  ++next.attempts;
  next.last_resort = false;
  group_match_.clear();
  routes_.match_group(pick.group, group_match_);
  const auto others = [this](Slot slot) { return slot != self_ && port_.usable(slot); };
  std::optional<SharedChoice> choice;
  if (again && group_match_.has_groups()) {
    // Where full members are skipped, a hash would try the same ones each time.
    const bool skips = config_.broker.shared_dispatch_ack || message->qos() == mqtt::QoS::at_most_once;
    choice = skips ? chooser_.any(group_match_.group(0), next, others)
                   : chooser_.again(group_match_.group(0), *message, next, others);
  }
  if (has_members && (!choice || choice->pick.last_resort || port_.lags(choice->slot))) return false;
  if (!choice) {
    buffer(message, pick.group, now);
  } else if (choice->slot.value < config_.workers || message->qos() == mqtt::QoS::at_most_once) {
    send(*choice, message, 0);
  } else {
    // Links acknowledge in order: two nodes that passed messages on and waited for each other would deadlock.
    send(*choice, hints_.create(pick.group, message, now));
  }
  return true;
}

bool SharedRouting::redispatch(const mqtt::MessagePtr& message, std::string_view group, Token token,
                               Now now) {
  group_match_.clear();
  routes_.match_group(group, group_match_);
  const std::optional<SharedChoice> choice = any_member(group_match_, *message);
  if (choice && !hints_.durable()) return send(*choice, message, token);
  choice ? send(*choice, hints_.create(group, message, now)) : buffer(message, group, now);
  return false;
}

std::vector<Slot> SharedRouting::concerned_by(StrandedSignal signal, std::string_view group) {
  group_match_.clear();
  routes_.match_group(group, group_match_);
  std::vector<Slot> slots;
  if (!group_match_.has_groups()) return slots;
  for (const cluster::GroupSlot& one : group_match_.group(0).slots) {
    if (signal == StrandedSignal::want || one.weight.online != 0) slots.push_back(one.slot);
  }
  return slots;
}

void SharedRouting::buffer(const mqtt::MessagePtr& message, std::string_view group, Now now) {
  // For durable sessions the limit is enforced by refusing publishers.
  const bool has_room = hints_.durable() || hints_.bytes() < config_.forward_keep_bytes;
  if (message->qos() == mqtt::QoS::at_most_once || !has_room) {
    discards_.add(broker::Discard::no_member);
    return;
  }
  hints_.wait(group, hints_.create(group, message, now));
}

void SharedRouting::retry(const std::string& group, std::deque<GroupHints::Hint>& hints, bool complete,
                          Now now) {
  group_match_.clear();
  const bool may_exist = routes_.match_group(group, group_match_) || !complete;
  for (std::size_t left = hints.size(); left > 0; --left, hints.pop_front()) {
    if (const std::optional<SharedChoice> choice = any_member(group_match_, *hints.front().message)) {
      send(*choice, std::move(hints.front()));
      continue;
    }
    // With no durable session missing, the members have clean sessions, and the limit drops the oldest.
    const bool is_full = hints_.durable() && hints_.bytes() > config_.forward_keep_bytes;
    const Duration lifetime = may_exist && !is_full ? config_.forward_keep : unknown_wait;
    if (sessions_are_missing_ || now.mono < std::max(hints.front().since, missing_at_) + lifetime) return;
    if (sessions_may_return_ && hints.front().since <= missing_at_) return;
    hints_.erase(hints.front());
    discards_.add(broker::Discard::no_member);
  }
}

void SharedRouting::tick(bool complete, Now now) {
  if (sessions_are_missing_) missing_at_ = now.mono;
  for (auto& [group, hints] : hints_.waiting()) retry(group, hints, complete, now);
  std::erase_if(hints_.waiting(), [](const auto& item) { return item.second.empty(); });
}

void SharedRouting::expire_unmatched(Now now) {
  for (auto& all = hints_.unmatched(); !all.empty(); all.pop_front()) {
    const bool is_old = all.front().hint.since + config_.forward_keep <= now.mono;
    if (!is_old && hints_.bytes() < config_.forward_keep_bytes / 4) return;
    hints_.erase(all.front().hint);
    discards_.add(broker::Discard::unmet_node);
  }
}

void SharedRouting::replay_unmatched(bool all_known, Now now,
                                     const std::function<void(cluster::RouteMatch&)>& narrow) {
  if (!std::exchange(routes_changed_, false) && !all_known) return;
  for (GroupHints::Unmatched& unmatched : hints_.unmatched()) {
    group_match_.clear();
    routes_.match(unmatched.hint.message->topic(), group_match_);
    if (narrow) narrow(group_match_);
    hints_.match(unmatched, group_match_, now);
    if (all_known) hints_.erase(unmatched.hint);
  }
  if (all_known) hints_.unmatched().clear();
}

}  // namespace meshmq::node
