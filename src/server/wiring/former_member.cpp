#include "server/wiring/former_member.hpp"

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include "net/io/clock.hpp"

namespace meshmq::server {

namespace {

/// By then a started node has met the others.
constexpr auto meeting_time = std::chrono::seconds(10);

bool has(const std::vector<std::string>& nodes, const std::string& node) {
  return std::find(nodes.begin(), nodes.end(), node) != nodes.end();
}

}  // namespace

void FormerMember::tick(admin::Context& context) {
  if (name_.empty() || net::read_clock().mono - context.started.mono < meeting_time) return;
  const node::ClusterStatus status = context.control.status();
  if (status.running_nodes.size() < 2 && has(status.stopped_nodes, name_)) return;
  const std::string former = std::exchange(name_, {});
  if (has(status.running_nodes, former))
    return log_.error(
        "{} is running although this node has adopted its data: one of the two data directories is a copy",
        former);
  const auto done = [log = log_, former](const Result<void>&) {
    log.warning("Removed {} from the cluster: it is this node's former name", former);
  };
  shell_.event(
      [&](node::Control& control) { control.force_leave(context.await(done), former, net::read_clock()); });
}

}  // namespace meshmq::server
