#include "cluster/members/contact.hpp"

#include <algorithm>
#include <utility>

namespace meshmq::cluster {

// ---------------------------------------------------------------- forwarding links

void Contact::forward_called(const std::string& node, const std::optional<LinkFailure>& failure, Now now) {
  Peer& p = world_.peer(node);
  if (!failure) {
    p.called = true;
    p.forward_trouble.reset();
  } else if (p.is_up()) {
    const TimePoint since = p.forward_trouble ? p.forward_trouble->since : now.mono;
    p.forward_trouble = Trouble{*failure, since};
  }
}

bool Contact::is_proven(const std::string& node) const {
  const Peer* p = world_.find(node);
  return p != nullptr && p->is_up() && p->called && p->calls_here;
}

// ---------------------------------------------------------------- startup

std::vector<std::string> Contact::awaited(Now now) const {
  std::vector<std::string> result;
  for (const std::string& node : world_.membership.others()) {
    if (is_awaited(node, true, now)) result.push_back(node);
  }
  for (const std::string& node : world_.membership.cleaned()) {
    if (is_awaited(node, false, now)) result.push_back(node);
  }
  std::sort(result.begin(), result.end());
  return result;
}

bool Contact::is_awaited(const std::string& node, bool member, Now now) const {
  const bool early = now.mono - began_ < start_settle;
  const Peer* p = world_.find(node);
  if (p == nullptr) return early || member;
  if (p->is_up()) {
    const bool in_sync = world_.replicator.in_sync_with(node) && world_.shared_sync.in_sync_with(node);
    return !in_sync || !(p->called || p->forward_trouble);
  }
  if (early) return true;
  if (p->is_linked()) return !p->hanging_up;
  if (!member) return false;
  // A member that others can reach may only have been too busy for the handshake.
  if (p->trouble) return p->trouble->failure.error == LinkError::timed_out && members_.seen_by_any_peer(node);
  // The member does not respond. Any peer that is already connected knows whether it is running.
  return world_.running_nodes().size() == 1 || members_.seen_by_any_peer(node);
}

// ---------------------------------------------------------------- obstacles

const Trouble* Contact::trouble_with(const std::string& node) const {
  const Peer* p = world_.find(node);
  return p == nullptr || p->is_up() || !p->trouble ? nullptr : &*p->trouble;
}

bool Contact::is_impostor() const {
  if (world_.running_nodes().size() > 1) return false;
  return std::any_of(world_.peers.begin(), world_.peers.end(), [](const auto& item) {
    return item.second.trouble && item.second.trouble->failure.error == LinkError::duplicate_name;
  });
}

std::string Contact::rejection(std::vector<std::string> nodes) const {
  for (const auto& [node, record] : world_.membership.records()) nodes.push_back(node);
  for (const std::string& node : nodes) {
    const Peer* p = world_.find(node);
    if (p != nullptr && p->rejection && !world_.membership.is_removed(node))
      return node + ": " + explain(p->rejection->failure);
  }
  return {};
}

std::optional<Obstacle> Contact::look_at(const std::string& node, Now now) const {
  const Peer* p = world_.find(node);
  if (p == nullptr) return std::nullopt;
  const std::optional<Trouble>& trouble = p->is_up() ? p->forward_trouble : p->trouble;
  if (!trouble || now.mono - trouble->since < obstacle_settle) return std::nullopt;
  Obstacle obstacle{node, p->is_up(), trouble->failure, world_.membership.was_stopped(node)};
  // It was connected and has stopped, which every node can see.
  const bool has_stopped = p->announced_shutdown || (p->incarnation != 0 && obstacle.may_be_stopped());
  if (!p->is_up() && has_stopped && !is_rejection(trouble->failure.error)) return std::nullopt;
  return obstacle;
}

void Contact::tick(Now now) {
  if (now.mono < next_look_ || world_.shutting_down) return;
  next_look_ = now.mono + look_interval;
  if (world_.reached_member || !is_impostor()) {
    impostor_since_.reset();
  } else if (!impostor_since_) {
    impostor_since_ = now.mono;
  } else if (*impostor_since_ + impostor_timeout <= now.mono &&
             !std::exchange(world_.stopped_dialing, true)) {
    world_.log.error(
        "Another running node is named {}: this node stays out of the cluster until it is restarted",
        world_.settings.self);
  }
  std::vector<Obstacle> found;
  std::set<std::string> names;
  for (const auto& [node, record] : world_.membership.records()) {
    if (record.status == MemberStatus::removed) continue;
    auto obstacle = look_at(node, now);
    if (!obstacle || !(record.is_member() || is_rejection(obstacle->failure.error))) continue;
    if (told_.emplace(node, obstacle->messages_only, obstacle->failure.error).second)
      world_.log.warning("Cannot connect to member {}: {}", node, explain(*obstacle));
    names.insert(node);
    found.push_back(*std::move(obstacle));
  }
  std::erase_if(told_, [&](const auto& told) { return !names.contains(std::get<0>(told)); });
  obstacles_ = std::move(found);
}

}  // namespace meshmq::cluster
