#include "sim/combined/maintenance.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace meshmq::sim {

namespace {

constexpr std::size_t large_queues = 16;
constexpr std::size_t large_queue_messages = 4;
constexpr std::size_t large_message_bytes = 64 * 1024;
constexpr Micros narrow_link_bytes_per_s = 300'000;

}  // namespace

Maintenance::Maintenance(Combined& run) : run_(run), nodes_(run.nodes()) {
  for (std::size_t i = 1; i < nodes_.size(); ++i) std::swap(nodes_[i], nodes_[run_.random_.below(i + 1)]);
  run_.verifiable_ = false;
  await_replicas();
}

void Maintenance::any() {
  const std::uint64_t dice = run_.random_.below(100);
  if (dice < 25 || nodes_.size() < 3) return rolling_restart();
  if (dice < 55) return stop_cluster();
  if (dice < 90) return stop_cluster_and_lose_last_disk();
  dice < 95 ? hand_over_large_queues() : move_large_queues();
}

void Maintenance::await_replicas() {
  const Micros deadline = run_.scheduler.now_us() + 30_s;
  do {
    run_.wait(200_ms);
  } while (!run_.all_are_replicated() && run_.scheduler.now_us() < deadline);
}

void Maintenance::stop_and_wait(const std::string& node) {
  run_.stop(node);
  const Micros deadline = run_.scheduler.now_us() + 60_s;
  while (run_.find(node) != nullptr && run_.scheduler.now_us() < deadline) run_.wait(100_ms);
  if (run_.find(node) == nullptr) return;
  run_.violated(node + " never stops");
  run_.crash(node);
}

void Maintenance::rolling_restart() {
  for (const std::string& node : nodes_) {
    stop_and_wait(node);
    run_.wait(run_.up_to(500_ms));
    run_.start(node);
    await_replicas();
  }
}

void Maintenance::stop_in_turn() {
  for (const std::string& node : nodes_) {
    run_.wait(run_.up_to(1_s));
    stop_and_wait(node);
  }
}

void Maintenance::stop_cluster() {
  stop_in_turn();
  for (const std::string& node : nodes_)
    run_.scheduler.after(run_.up_to(2_s), [&run = run_, node] { run.start(node); });
  run_.wait(3_s);
}

void Maintenance::restart_last_node_late() {
  stop_in_turn();
  for (const std::string& node : nodes_) {
    run_.start(node);
    run_.wait(2_s + run_.up_to(15_s));
  }
}

/// What the last node accepts alone has no replica, so the clients are offline by then.
void Maintenance::stop_cluster_and_lose_last_disk() {
  for (std::size_t client = 0; client < run_.clients_.size(); ++client) {
    run_.take_offline(client, Span::open);
    run_.wait(run_.up_to(300_ms));
  }
  run_.wait(3_s);
  stop_in_turn();
  run_.note("the disk of " + nodes_.back() + " is lost");
  run_.disk(nodes_.back()).restore({});
  for (const std::string& node : run_.nodes()) run_.start(node);
  await_replicas();
}

std::vector<std::size_t> Maintenance::queue_large_messages() {
  // Clients wait for their queues, so latency is not bounded.
  ++run_.outcome_.faults;
  run_.quiet_ = true;
  std::vector<std::size_t> clients;
  while (clients.size() < large_queues) {
    clients.push_back(run_.clients_.size());
    run_.add_client({fmt::format("large/{}", clients.back())});
    run_.visit(clients.back(), nodes_[0], true);
  }
  run_.wait(1_s);
  for (const std::size_t client : clients) run_.take_offline(client, Span::open);
  for (const std::size_t client : clients) {
    run_.wait(100_ms);
    run_.submit_many({.topic = run_.clients_[client].plan.filter, .padding = large_message_bytes},
                     large_queue_messages);
  }
  run_.wait(1_s);
  run_.network_.limit_rate(narrow_link_bytes_per_s);
  for (const std::string& node : nodes_) run_.history_.begin(Outage::slowness, node);
  run_.quiet_ = false;
  return clients;
}

void Maintenance::expect_no_pause(Micros time) {
  for (const Micros end = run_.scheduler.now_us() + time; run_.scheduler.now_us() < end; run_.wait(100_ms)) {
    for (const auto& [node, process] : run_.processes_) {
      if (process->control().paused() && !run_.stopping_.contains(node))
        return run_.violated(node + " pauses because of load");
    }
  }
}

void Maintenance::hand_over_large_queues() {
  queue_large_messages();
  run_.stop(nodes_[0]);
  expect_no_pause(25_s);
  for (int left = 60; left > 0 && run_.find(nodes_[0]) != nullptr; --left) run_.wait(1_s);
  if (run_.find(nodes_[0]) == nullptr) run_.start(nodes_[0]);
}

void Maintenance::move_large_queues() {
  for (const std::size_t client : queue_large_messages()) run_.visit(client, nodes_[1 + client % 2], true);
  expect_no_pause(15_s);
}

}  // namespace meshmq::sim
