#include "sim/combined/minority.hpp"

#include <fmt/format.h>

#include <algorithm>

#include <utility>
#include <vector>

namespace meshmq::sim {

namespace {

/// A silent link is given up, and then the lease of one of its ends runs out.
constexpr Micros pause_time_max = 10_s;
constexpr std::size_t late_clients_max = 2;

}  // namespace

void Minority::watch_partition(Combined& run, const std::string& a, const std::string& b, Micros time) {
  run.verifiable_ = false;
  run.scheduler.after(run.up_to(std::min(time + 1, pause_time_max)), [&run] {
    if (!run.over_ && run.clients_.size() < run.plan_.clients.size() + late_clients_max)
      run.add_client({.filter = "t/+", .late = true});
  });
  // Another fault can change which of the two has to pause.
  const auto is_cut_off = [&](const std::string& node) {
    return run.network_.is_cut(node, a) || run.network_.is_cut(node, b);
  };
  if (time <= pause_time_max || std::ranges::any_of(run.nodes(), is_cut_off)) return;
  run.scheduler.after(1, [&run, a, b] {
    run.scheduler.after(pause_time_max - 2, [&run, a, b, faults = run.outcome_.faults] {
      if (run.outcome_.faults == faults && run.serving(a) != nullptr && run.serving(b) != nullptr)
        run.violated(fmt::format("{} and {} both serve without a link", a, b));
    });
  });
}

void Minority::expect_serving(Combined& run, std::size_t count) {
  const auto found = static_cast<std::size_t>(
      std::ranges::count_if(run.nodes(), [&](const auto& node) { return run.serving(node) != nullptr; }));
  if (found != count) run.violated(fmt::format("{} nodes serve instead of {}", found, count));
}

void Minority::isolate_one(Combined& run) {
  run.isolate(run.any_node(), 8_s);
  run.wait(7_s);
  expect_serving(run, run.nodes().size() - 1);
  run.wait(5_s);
}

void Minority::cut_one_link(Combined& run) {
  const std::vector<std::string>& nodes = run.nodes();
  const std::size_t first = run.random_.below(nodes.size());
  run.partition(nodes[first], nodes[(first + 1) % nodes.size()], 13_s);
  run.wait(12_s);
  expect_serving(run, nodes.size() - 1);
  run.wait(4_s);
}

void Minority::cut_random_links(Combined& run) {
  while (run.clients_.size() < run.plan_.clients.size() + late_clients_max)
    run.add_client({.filter = "t/+", .late = true});
  for (int left = 6; left > 0; --left) {
    const std::string& one = run.any_node();
    const std::string& other = run.any_node();
    run.partition(one, other, run.up_to(14_s));
    run.wait(run.up_to(4_s));
  }
}

/// The node reads what has arrived, pauses, and is back before its failover has ended.
void Minority::suspend_for_one_lease(Combined& run) {
  run.pause(run.node_of(0), 3500_ms + run.up_to(1500_ms));
  run.wait(7_s);
}

void Minority::outlast_autoclean(Combined& run) {
  // Messages are being routed at the cut, and the node returns after their ids would have expired.
  const Micros pace = std::exchange(run.pace_, 1_ms);
  run.wait(50_ms);
  run.pace_ = pace;
  run.isolate(run.any_node(), 350_s);
  run.wait(6_s);
  run.stop_publishing();
  run.wait(340_s);
  expect_serving(run, run.nodes().size() - 1);
  run.publishing_ = true;
  run.wait(12_s);
}

/// The nodes that return are most of the members, but the last node has gone on without them.
void Minority::scale_in_and_return_apart(Combined& run) {
  const std::vector<std::string> stopped(run.nodes().begin() + 1, run.nodes().end());
  for (const std::string& node : stopped) {
    run.stop(node);
    while (run.find(node) != nullptr) run.wait(500_ms);
  }
  run.isolate(run.nodes().front(), 14_s);
  for (const std::string& node : stopped) run.start(node);
  run.wait(13_s);
  expect_serving(run, 1);
}

void Minority::restart_all(Combined& run) {
  const Micros spread = run.random_.percent(50) ? 10_ms : 2_s;
  for (const std::string& node : run.nodes()) {
    run.stop(node);
    run.wait(run.up_to(spread));
  }
  while (!run.processes_.empty()) run.wait(500_ms);
  for (const std::string& node : run.nodes())
    run.scheduler.after(run.up_to(8_s), [&run, node] { run.start(node); });
  run.wait(9_s);
}

void Minority::recover_last_node(Combined& run) {
  run.disk_lost_at_ = run.scheduler.now_us();
  for (; run.names_.size() > 1; run.names_.pop_back()) run.crash(run.names_.back());
  run.wait(6_s);
  expect_serving(run, 0);
  run.find(run.names_.front())->with_control([](node::Control& control, Now now) {
    (void)control.recover(true, now);
  });
  run.wait(2_s);
}

void Minority::interrupt_move(Combined& run) {
  const std::size_t client = run.clients_.size() - 1;
  const Micros pace = std::exchange(run.pace_, 2_ms);
  run.visit(client, run.any_node(), true);
  run.wait(run.up_to(40_ms));
  const Micros time = run.up_to(9_s);
  run.make_unreachable(run.any_node(), time);
  run.wait(20_ms);
  run.pace_ = pace;
  run.wait(time + 1_s);
}

void Minority::partition_at_random(Combined& run) {
  run.wait(run.up_to(500_ms));
  const Micros time = run.up_to(10_s);
  run.make_unreachable(run.any_node(), time);
  run.wait(time + 1500_ms);
}

/// The first node to pause has missed where its sessions went, and the second cannot tell it.
void Minority::resume_beside_paused_node(Combined& run) {
  const std::vector<std::string>& nodes = run.nodes();
  run.keep_connections();
  run.visit(0, nodes[0], true);
  run.wait(1_s);
  run.partition(nodes[0], nodes[1], 30_s);
  run.partition(nodes[0], nodes[2], 19_s);
  run.wait(9_s);
  run.visit(0, nodes[1], true);
  run.wait(6_s);
  run.partition(nodes[1], nodes[2], 15_s);
  while (run.serving(nodes[0]) == nullptr && run.scheduler.now_us() < run.calm_at_) run.wait(5_ms);
  run.visit(0, nodes[0], true);
  run.visit(1, nodes[0], true);
  run.wait(4_s);
}

/// The majority publishes the will, and its subscribers wait on the paused node.
void Minority::outlast_wills(Combined& run) {
  run.keep_connections();
  run.stop_publishing();
  for (std::size_t back = 1; back <= 2; ++back) run.visit(run.clients_.size() - back, run.node_of(0), true);
  run.wait(1_s);
  run.isolate(run.node_of(0), 75_s);
  run.wait(3_s);
  run.publishing_ = run.quiet_ = true;
  run.wait(80_s);
}

}  // namespace meshmq::sim
