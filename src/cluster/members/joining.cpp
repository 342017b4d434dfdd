#include "cluster/members/joining.hpp"

#include <algorithm>
#include <utility>

namespace meshmq::cluster {

namespace {

/// Whether the name refers to the local machine wherever it is resolved.
bool is_local_name(std::string_view node) {
  const std::string_view host = node.substr(std::min(node.find('@'), node.size() - 1) + 1);
  return host.starts_with("127.") || host == "localhost" || host == "::1";
}

std::string local_name_hint(std::string_view node) {
  return ". '" + std::string(node) +
         "' is a loopback name that other hosts cannot reach: set node.name on that node";
}

}  // namespace

// ---------------------------------------------------------------- join: the joining node

void Joining::join(OperationId operation, const std::string& node, Proof proof, Now now) {
  World& w = world_;
  if (node == w.settings.self) {
    return w.ports.operation_done(operation, fail(Errc::invalid_argument, "a node cannot join itself"));
  }
  if (w.membership.is_member(node)) {
    const Trouble* trouble = contact_.trouble_with(node);
    const std::string why =
        trouble == nullptr ? ""
                           : ": it is a member, but connecting to it fails: " + explain(trouble->failure);
    return w.ports.operation_done(operation,
                                  fail(Errc::already_exists, "{already_in_cluster,'" + node + "'}" + why));
  }
  if (join_) {
    return w.ports.operation_done(operation,
                                  fail(Errc::refused, "another join is in progress: " + join_->node));
  }
  join_ =
      Join{.operation = operation, .node = node, .proof = proof, .deadline = now.mono + w.settings.join_wait};
  Peer& p = w.peer(node);
  join_->reuses_link = p.is_linked();
  if (p.link == LinkState::none) {
    links_.dial(node, p, now);
  } else if (p.link == LinkState::linked && !p.hanging_up) {
    request(node);
  }
}

void Joining::request(const std::string& node) {
  if (!std::exchange(join_->requested, true))
    world_.send(node, wire::JoinRequest{join_->proof == Proof::demanded});
}

void Joining::met_same_cluster(const std::string& node) {
  if (!is_joining(node) || join_->accepted) return;
  if (world_.membership.is_member(node)) {
    // They are already in one cluster; only this node did not know of the other yet.
    join_->accepted = true;
    join_->running = {node};
  } else {
    // One of the two was removed by the other, and is rejoining.
    request(node);
  }
}

bool Joining::met_other_cluster(const std::string& node) {
  if (!is_joining(node) || join_->accepted) return false;
  request(node);
  return true;
}

void Joining::refused_version(const std::string& node, const std::string& reason) {
  if (!is_joining(node)) return;
  fail_join({Errc::unsupported, "{node_down,'" + node + "'}: " +
                                    std::string(to_string(LinkError::version_mismatch)) + ": " + reason});
}

void Joining::link_down(const std::string& node, LinkError error, std::string_view detail, Now now) {
  if (is_joining(node) && !join_->accepted && std::exchange(join_->reuses_link, false)) {
    join_->requested = false;  // check_join() dials again
  } else if (is_joining(node) && !join_->accepted) {
    const Errc code = error == LinkError::cookie_refused ? Errc::refused : Errc::unreachable;
    const std::string& self = world_.settings.self;
    const std::string hint = is_local_name(self) && !is_local_name(node) ? local_name_hint(self) : "";
    fail_join({code, "{node_down,'" + node + "'}: " + explain({error, std::string(detail)}) + hint});
  }
  check_farewells(now);
}

void Joining::handle(const std::string& node, const wire::JoinAccept& frame, Now now) {
  World& w = world_;
  if (!is_joining(node) || join_->accepted) return;
  for (const auto& [name, record] : frame.records) w.clock.observe(record.stamp);
  join_->accepted = true;
  join_->running = frame.running;
  if (frame.cluster == w.membership.id()) {
    // Another member connected first, and its records were already adopted.
    return members_.handle(node, wire::View{frame.cluster, frame.records}, now);
  }
  if (!w.membership.alone()) {
    // A node is in one cluster only. Tell the old one, so that it keeps no stale member.
    const Stamp when = w.stamp(now);
    w.membership.remove(w.settings.self, when);
    w.broadcast(w.view(), node);
    members_.become_alone(when, Members::Parting::moves, now);
  }
  w.membership.adopt(frame.cluster, frame.records);
  w.log.info("Joined the cluster of {}", node);
  links_.say_hello_to_all();
  members_.changed(node, now);
  links_.establish(node, w.peer(node), now);
}

void Joining::handle(const std::string& node, const wire::JoinRefuse& frame, Now) {
  if (is_joining(node)) fail_join({Errc::refused, "'" + node + "' refused: " + frame.reason});
}

void Joining::fail_join(Error error) {
  const OperationId operation = join_->operation;
  const std::string node = join_->node;
  join_.reset();
  if (!world_.membership.is_member(node)) links_.hang_up(node, world_.peer(node));
  world_.ports.operation_done(operation, tl::unexpected<Error>(std::move(error)));
}

bool Joining::in_sync_with(const std::string& node) const {
  return world_.replicator.in_sync_with(node) && world_.shared_sync.in_sync_with(node);
}

void Joining::check_join(Now now) {
  if (!join_) return;
  const bool late = join_->deadline <= now.mono;
  if (!join_->accepted) {
    if (Peer& p = world_.peer(join_->node); !late && p.link == LinkState::none)
      links_.dial(join_->node, p, now);
    if (late)
      fail_join({Errc::timed_out,
                 "{node_down,'" + join_->node + "'}: timed out (no response within cluster.join_wait)"});
    return;
  }
  // The join is complete when this node and all running members are in sync in both directions.
  const bool complete =
      std::all_of(join_->running.begin(), join_->running.end(), [&](const std::string& node) {
        return node == world_.settings.self || !world_.membership.is_member(node) || in_sync_with(node);
      });
  const std::string doubt = join_->proof == Proof::demanded ? unproven() : "";
  if (!late && (!complete || !doubt.empty())) return;
  if (!complete) world_.log.warning("Joined, but not all members could be reached within cluster.join_wait");
  const OperationId operation = join_->operation;
  join_.reset();
  if (doubt.empty()) return world_.ports.operation_done(operation, {});
  world_.ports.operation_done(
      operation,
      fail(Errc::unreachable,
           "this node has joined, but message forwarding does not work in both directions" + doubt));
}

std::string Joining::unproven() const {
  std::string text;
  for (const std::string& node : join_->running) {
    const Peer* p = world_.find(node);
    if (p == nullptr || !p->is_up() || contact_.is_proven(node)) continue;
    if (!p->called) {
      text += ": this node cannot reach '" + node + "'";
      if (p->forward_trouble) text += ": " + explain(p->forward_trouble->failure);
    }
    if (!p->calls_here) text += ": '" + node + "' cannot reach this node";
  }
  if (!text.empty() && is_local_name(world_.settings.self)) text += local_name_hint(world_.settings.self);
  return text;
}

// ---------------------------------------------------------------- join: the target node

void Joining::handle(const std::string& node, const wire::JoinRequest& frame, Now now) {
  if (!frame.proof) return accept(node, now);
  if (asked_by_.insert(node).second) world_.ports.call_back(node);
}

void Joining::called_back(const std::string& node, const std::optional<LinkFailure>& failure, Now now) {
  const Peer& p = world_.peer(node);
  if (asked_by_.erase(node) == 0 || !p.is_linked() || p.hanging_up) return;
  if (!failure) return accept(node, now);
  std::string reason = "it cannot connect back to this node: " + explain(*failure);
  if (is_local_name(node)) reason += local_name_hint(node);
  world_.log.warning("Refused to let node {} join: {}", node, reason);
  world_.send(node, wire::JoinRefuse{reason});
}

void Joining::accept(const std::string& node, Now now) {
  World& w = world_;
  if (w.shutting_down) return w.send(node, wire::JoinRefuse{"it is shutting down"});
  if (undecided()) return w.send(node, wire::JoinRefuse{"it is joining " + join_->node + " itself"});
  if (const std::string reason = objection(w.peer(node).features); !reason.empty()) {
    w.log.warning("Refused to let node {} join: {}", node, reason);
    return w.send(node, wire::JoinRefuse{reason});
  }
  // A member of another cluster has left this one, even if we were not told.
  if (!w.membership.is_member(node) || w.peer(node).cluster != w.membership.id()) {
    w.log.info("Node {} is joining the cluster", node);
    w.membership.join(node, w.stamp(now));
    w.membership.set_stays_out(false);  // a node was told to join this one
    members_.changed(node, now);
  }
  wire::JoinAccept accept{w.membership.id(), w.membership.records(), {w.settings.self}};
  for (const auto& [name, p] : w.peers) {
    if (p.is_up()) accept.running.push_back(name);
  }
  w.send(node, accept);
}

// ---------------------------------------------------------------- leave

void Joining::leave(OperationId operation, Now now) {
  World& w = world_;
  const std::vector<std::string> others = w.membership.others();
  if (w.membership.was_removed()) {
    // It has been alone since its removal; now its own operator has confirmed that.
    w.membership.set_stays_out(true);
    w.save();
    return w.ports.operation_done(operation, {});
  }
  if (others.empty()) return w.ports.operation_done(operation, fail(Errc::not_found, "node_not_in_cluster"));
  const Stamp when = w.stamp(now);
  w.membership.remove(w.settings.self, when);
  w.broadcast(w.view());
  // This node remembers that it left, and tells members that are down now when they reconnect.
  farewells_.push_back({operation, others, now.mono + Links::non_member_wait});
  members_.become_alone(when, Members::Parting::leaves, now);
  check_farewells(now);
}

void Joining::force_leave(OperationId operation, const std::string& node, Now now) {
  World& w = world_;
  if (node == w.settings.self) {
    return w.ports.operation_done(
        operation, fail(Errc::invalid_argument, "a node cannot force-leave itself: use `cluster leave`"));
  }
  if (!w.membership.is_member(node) && !w.membership.is_cleaned(node)) {
    return w.ports.operation_done(operation, fail(Errc::not_found, "node_not_in_cluster"));
  }
  w.membership.remove(node, w.stamp(now));
  farewells_.push_back({operation, {node}, now.mono + Links::non_member_wait});
  members_.changed({}, now);
  check_farewells(now);
}

void Joining::check_farewells(Now now) {
  for (auto it = farewells_.begin(); it != farewells_.end();) {
    const bool gone = std::none_of(it->nodes.begin(), it->nodes.end(),
                                   [&](const std::string& node) { return world_.peer(node).is_linked(); });
    if (!gone && now.mono < it->deadline) {
      ++it;
      continue;
    }
    const OperationId operation = it->operation;
    it = farewells_.erase(it);
    world_.ports.operation_done(operation, {});
  }
}

void Joining::tick(Now now) {
  check_join(now);
  check_farewells(now);
}

}  // namespace meshmq::cluster
