#include "node/sessions/sessions.hpp"

#include <variant>

#include "broker/contract/ports/home_worker.hpp"
#include "cluster/members/quorum.hpp"

namespace meshmq::node {

Sessions::Sessions(const Config& config, ControlPorts& ports, cluster::Cluster& cluster,
                   FlushBarriers& flush_barriers, StoreWriter& store, Logger log)
    : config_(config),
      ports_(ports),
      cluster_(cluster),
      flush_barriers_(flush_barriers),
      moves_(*this, config.client_key_seed, log, config.broker.paging.link_bytes),
      shutdown_snapshots_(*this, moves_, store),
      connacks_(cluster),
      bindings_(*this, moves_, log) {
  moves_.directory().on_change = [this](std::string_view client_id) {
    shutdown_snapshots_.changed(client_id);
  };
  bindings_.is_in_sync = [this] { return cluster_.is_in_sync(); };
  moves_.on_kick = [this](const std::string& client_id) {
    tell_workers(ports_, config_.workers, Query{QueryId(), QueryKind::kick, client_id});
  };
  flush_barriers_.on_passed = [this](std::uint64_t round) { moves_.flush_barrier_passed(round); };
}

bool Sessions::kick_elsewhere(const std::string& client_id) {
  if (moves_.has_session(client_id) && !moves_.is_leaving(client_id)) return false;
  const std::string node = moves_.holder(client_id);
  if (node.empty()) return false;
  moves_.kick(node, client_id);
  return true;
}

void Sessions::follow_join(Now now) {
  const cluster::Membership& membership = cluster_.membership();
  const std::optional<cluster::ClusterId> former = std::exchange(cluster_id_, membership.id());
  if (former && former != membership.id() && !membership.alone() && config_.broker.bind_sessions)
    bindings_.joined(now);
}

void Sessions::handle(SessionClaim& m, Now now) {
  if (!bindings_.is_unchecked(m.client_id, now)) return moves_.handle(m, now);
  to_home(m.client_id, ClaimRefused{m.token, broker::ClaimFailure::unknown_user});
}

void Sessions::handle(SessionRegistered& m, Now now) {
  moves_.handle(m, now);
  bindings_.postpone_clean_start(m.client_id);
  if (m.waits) connacks_.wait({m.worker, m.token, moves_.key_of(m.client_id)}, config_.connack_wait, now);
}

void Sessions::peer(const PeerEvent& event, Now now) {
  follow_join(now);
  if (!std::holds_alternative<PeerWent>(event.what)) return;
  bindings_.peer_down(event.node);
  preparation_.peer_down(event.node);
  links_.peer_down(event.node);
  gate_.peer_down(event.node);
  moves_.peer_down(event.node, now);
}

bool Sessions::is_gated(std::string_view frame) const {
  return static_cast<PeerFrame>(frame.front()) == PeerFrame::take_over && config_.pauses_minority();
}

void Sessions::frame(const std::string& node, std::string_view bytes, Now now) {
  if (preparation_.frame(node, bytes) || bindings_.frame(node, bytes, now)) return;
  if (static_cast<PeerFrame>(bytes.front()) == PeerFrame::deduplicated) {
    const std::optional<std::string> inner = links_.receive(node, bytes);
    if (!inner) return ports_.hang_up(node);
    return inner->empty() ? void() : moves_.message(node, *inner, now);
  }
  if (!is_gated(bytes)) return moves_.message(node, bytes, now);
  gate_.wait(node, [this, node, request = std::string(bytes)](Now at) { moves_.message(node, request, at); });
}

bool Sessions::send_to_peer(const std::string& node, std::string bytes) {
  if (!is_gated(bytes) || node == config_.name || !cluster_.running(node))
    return links_.send(node, std::move(bytes));
  const auto enter_gate = [this, node, bytes] {
    gate_.wait(node, [this, node, bytes](Now) { (void)cluster_.send_message(node, bytes); });
  };
  const auto request = wire::decode(bytes);
  cluster_.quorum().participates(node) ? preparation_.begin(node, get<wire::TakeOver>(*request), enter_gate)
                                       : enter_gate();
  return true;
}

bool Sessions::answer_waiting(Now now) {
  connacks_.open(
      now, [this](const Client& client) { ports_.to_worker(client.worker, SessionKnown{client.token}); });
  // A session that arrived now would be discarded together with those that have failed over.
  return !moves_.suspended() && gate_.open(now);
}

void Sessions::to_home(std::string_view client_id, ToWorker message) {
  ports_.to_worker(broker::home_worker(client_id, config_.workers), std::move(message));
}

bool Sessions::connack_waits(cluster::ClientKey key) const {
  return connacks_.contains([&](const Client& client) { return client.key == key; });
}

void Sessions::wait_anew(cluster::ClientKey key, Now now) {
  connacks_.wait_anew([&](const Client& client) { return client.key == key; }, config_.connack_wait, now);
}

}  // namespace meshmq::node
