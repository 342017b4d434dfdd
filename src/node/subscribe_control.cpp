#include "node/subscribe_control.hpp"

#include <functional>
#include <string_view>
#include <utility>
#include <variant>

namespace meshmq::node {

SubscribeControl::SubscribeControl(const Config& config, ControlPorts& ports, cluster::RouteWriter& routes,
                                   cluster::Cluster& cluster, const SessionMoves& moves,
                                   RetainedStore& retained, Jobs& jobs, const MemoryGuard& memory, Logger log)
    : config_(config),
      ports_(ports),
      cluster_(cluster),
      moves_(moves),
      lookups_(
          retained, jobs, std::bind_front(&SubscribeControl::reply, this),
          [&memory] { return memory.use() != broker::MemoryUse::normal; }, log),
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
  lookups_.expect(m);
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
  for (Budget budget(Jobs::slice_units); !budget.exhausted() && !ready_.empty(); ready_.pop_front()) {
    SubscribeRequest& request = ready_.front();
    if (!request.filters.empty()) lag_.add_ms((now.mono - request.asked_at).count());
    budget.spend(lookups_.look_up(std::move(request), now));
  }
  waiting_.open(now, [this](SubscribeRequest request) { ready_.push_back(std::move(request)); });
  return !ready_.empty();
}

void SubscribeControl::reply(SubscribeRequest& request, RetainedLookups::Found found) {
  exclusive_.check(request);
  ports_.to_worker(request.worker,
                   SubscribeDone{request.token, std::move(found), std::move(request.refused)});
}

}  // namespace meshmq::node
