#include "node/sessions/departure/session_spread.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "base/hash.hpp"
#include "broker/contract/queues/lane_name.hpp"

namespace meshmq::node {

namespace {

/// Dead letters stay with their queue.
std::string_view main_lane_of_queue(std::string_view lane) {
  return lane.ends_with("/dead") ? lane.substr(0, lane.rfind('/')) : lane;
}

bool some_peer_is_stopping(const cluster::Cluster& cluster) {
  const auto runs = [&](const std::string& node) { return cluster.running(node); };
  return std::ranges::count_if(cluster.membership().others(), runs) > std::ssize(cluster.available_peers());
}

}  // namespace

SessionCounts shares_of_excess(std::size_t own, const SessionCounts& others, std::size_t tolerance) {
  std::size_t sum = own;
  for (const auto& [node, count] : others) sum += count;
  const std::size_t mean = (sum + others.size()) / (others.size() + 1);
  if (own <= mean + mean * tolerance / 100) return {};
  std::size_t excess = own - mean;
  std::size_t deficits = 0;
  for (const auto& [node, count] : others) deficits += mean - std::min(mean, count);
  SessionCounts shares;
  for (const auto& [node, count] : others) {
    if (count >= mean) continue;
    const std::size_t share = excess * (mean - count) / deficits;
    if (share != 0) shares[node] = share;
    excess -= share;
    deficits -= mean - count;
  }
  return shares;
}

// ---------------------------------------------------------------- candidates

void SessionSpread::after_failover(const std::vector<std::string>& client_ids, Now now) {
  promoted_.reserve(promoted_.size() + client_ids.size());
  for (const std::string& client_id : client_ids) promoted_.insert(moves_.key_of(client_id));
  promoted_at_ = now.mono;
}

void SessionSpread::begin_count() {
  promoted_.clear();
  for_failover_ = false;
  list();
}

void SessionSpread::cancel() {
  ++round_;
  unanswered_ = 0;
  count_.reset();
  clients_.clear();
  lanes_.clear();
  offers_.cancel();
}

void SessionSpread::list() {
  cancel();
  // There is no deadline, so only the time between two ticks is made up for.
  offers_.begin(Duration(200));
  unanswered_ = config_.workers;
  tell_workers(ports_, config_.workers, ListMovableSessions{round_});
}

void SessionSpread::handle(MovableSessions& m) {
  if (m.round != round_) return;
  for (auto& [client_id, bytes] : m.sessions) {
    const bool is_lane = broker::is_lane(client_id);
    // A move would pause a queue or a stream for a second time.
    if ((for_failover_ && is_lane && !broker::is_sink_lane(client_id)) || !moves_.has_session(client_id))
      continue;
    const std::size_t bytes_max = is_lane ? config_.broker.paging.bulk.bytes : failover_queue_bytes;
    if (for_failover_ && (bytes > bytes_max || !promoted_.contains(moves_.key_of(client_id)))) continue;
    const RowStamp stamp = moves_.row_of(client_id).stamp;
    (is_lane ? lanes_ : clients_).push_back({std::move(client_id), bytes, stamp});
  }
  if (!m.last || --unanswered_ != 0) return;
  if (for_failover_) return plan_after_failover();
  count_ = clients_.size();
}

// ---------------------------------------------------------------- destinations

void SessionSpread::plan_after_failover() {
  promoted_ = decltype(promoted_)();
  if (clients_.size() < config_.spread_sessions_min) clients_.clear();
  SessionCounts others;
  for (const std::string& node : cluster_.available_peers()) {
    if (cluster_.has_feature(node, cluster::wire::feature_resume)) others[node] = 0;
  }
  plan(others, 0);
}

void SessionSpread::rebalance(const SessionCounts& others) {
  if (count_) plan(others, config_.rebalance_tolerance);
}

void SessionSpread::plan(const SessionCounts& others, std::size_t tolerance) {
  plan_lanes(others);
  std::vector<Candidate> clients = std::exchange(clients_, {});
  const auto rank = [](const Candidate& one) { return std::tie(one.bytes, one.client_id); };
  const SessionCounts shares = shares_of_excess(clients.size(), others, tolerance);
  if (!shares.empty()) std::ranges::sort(clients, {}, rank);
  auto next = clients.begin();
  for (const auto& [node, share] : shares) {
    for (std::size_t i = 0; i < share; ++i, ++next)
      offers_.add({std::move(next->client_id), node, next->stamp});
  }
}

/// A lane goes to the node that would create it. A move repeats a batch and reconnects a bridge, so a node
/// keeps its only lane of a sink.
void SessionSpread::plan_lanes(const SessionCounts& others) {
  std::vector<std::string> nodes{config_.name};
  for (const auto& [node, count] : others) nodes.push_back(node);
  std::ranges::sort(nodes);
  std::vector<Candidate> lanes = std::exchange(lanes_, {});
  std::ranges::sort(lanes, {}, &Candidate::client_id);
  std::map<std::string_view, std::size_t> here;
  for (const Candidate& lane : lanes) ++here[broker::resource_of_lane(lane.client_id)];
  for (const Candidate& lane : lanes) {
    if (!broker::is_sink_lane(lane.client_id)) {
      const std::string& node = nodes[hash_bytes(main_lane_of_queue(lane.client_id)) % nodes.size()];
      if (node != config_.name) offers_.add({lane.client_id, node, lane.stamp});
      continue;
    }
    const std::string_view sink = broker::resource_of_lane(lane.client_id);
    const std::string& node =
        nodes[(hash_bytes(sink) % nodes.size() + broker::index_of_lane(lane.client_id)) % nodes.size()];
    if (node != config_.name && here[sink] > 1) offers_.add({lane.client_id, node, lane.stamp});
  }
}

// ---------------------------------------------------------------- offers

void SessionSpread::tick(bool rebalancing, Now now) {
  offers_.collect(now);
  // This node hands its sessions over anyway.
  if (!moves_.accepts_offers()) return offers_.cancel();
  // A stopping node has a deadline, and its moves load every node as much as these.
  if (busy() && !some_peer_is_stopping(cluster_)) offers_.send(now);
  if (promoted_.empty() || rebalancing || busy() || unanswered_ != 0 ||
      now.mono < promoted_at_ + failover_wait)
    return;
  for_failover_ = true;
  list();
}

}  // namespace meshmq::node
