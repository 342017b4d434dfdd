#include "node/subscribe_control.hpp"

#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "topic/shared_filter.hpp"

namespace meshmq::node {

SubscribeControl::SubscribeControl(const Config& config, ControlPorts& ports, cluster::RouteWriter& routes,
                                   cluster::Cluster& cluster, const SessionMoves& moves,
                                   const RetainedStore& retained)
    : config_(config),
      ports_(ports),
      cluster_(cluster),
      moves_(moves),
      retained_(retained),
      routes_(config, routes, cluster.replicator()),
      exclusive_(exclusive_rows_, *this),
      waiting_(cluster) {
  cluster_.replicator().add_table(cluster::LogEntry::Table::exclusive, exclusive_rows_);
  exclusive_rows_.on_set = [this](Slot slot, std::string_view name, std::string_view value) {
    exclusive_.row(slot, name, value);
  };
}

void SubscribeControl::write_row(std::string_view name, std::string value) {
  const bool add = !value.empty();
  cluster_.replicator().write({.table = cluster::LogEntry::Table::exclusive,
                               .add = add,
                               .key = std::string(name),
                               .value = std::move(value)});
}

void SubscribeControl::handle(SubscribeRequest& m, Now now) {
  routes_.add(m);
  exclusive_.ask(m, now);
  m.asked_at = now.mono;
  // Another worker's SUBSCRIBE of the same filter may not be replicated yet, so wait for the whole log.
  waiting_.wait(std::move(m), config_.suback_wait, now);
}

void SubscribeControl::peer(const PeerEvent& event, Now) {
  if (const auto* came = std::get_if<PeerCame>(&event.what)) exclusive_.peer_up(came->slot);
  if (const auto* went = std::get_if<PeerWent>(&event.what)) exclusive_.peer_down(went->slot);
  if (const auto* forgotten = std::get_if<PeerForgotten>(&event.what)) exclusive_.peer_down(forgotten->slot);
}

bool SubscribeControl::answer_waiting(Now now) {
  for (std::size_t found = 0; found < found_max && !ready_.empty(); ready_.pop_front()) {
    found += reply(ready_.front(), now);
  }
  waiting_.open(now, [this](SubscribeRequest request) { ready_.push_back(std::move(request)); });
  return !ready_.empty();
}

std::size_t SubscribeControl::reply(SubscribeRequest& request, Now now) {
  exclusive_.check(request);
  if (!request.filters.empty()) lag_.add_ms((now.mono - request.asked_at).count());
  SubscribeDone done{request.token, {}, std::move(request.refused)};
  std::size_t found = 0;
  for (const broker::SubscribeFilter& filter : request.filters) {
    const auto shared = topic::parse_shared(filter.filter);
    const std::string_view topics = shared ? shared->filter : filter.filter;
    done.retained.push_back(filter.retained ? retained_.match(topics, now.wall)
                                            : std::vector<mqtt::MessagePtr>());
    found += done.retained.back().size();
  }
  ports_.to_worker(request.worker, std::move(done));
  return found;
}

}  // namespace meshmq::node
