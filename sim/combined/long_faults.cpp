#include "sim/combined/long_faults.hpp"

#include <algorithm>

namespace meshmq::sim {

LongFaults::LongFaults(Combined& run) : run_(run), ring_(run.nodes()) {
  std::rotate(ring_.begin(), ring_.begin() + run_.up_to(std::ssize(ring_)), ring_.end());
  run_.verifiable_ = false;
  ++run_.outcome_.faults;
  for (int left = 50; left > 0 && !run_.all_are_replicated(); --left) run_.wait(200_ms);
}

void LongFaults::any() {
  if (ring_.size() < 3) return;
  const Micros dice = run_.up_to(100);
  if (dice < 20) return move_behind_broken_link();
  if (dice < 35) return move_behind_stalled_link();
  if (dice < 65) return long_outage();
  if (dice < 80) return outrun_replay();
  dice < 90 ? stop_with_slow_backlog() : stop_beside_short_disks();
}

// ---------------------------------------------------------------- steps

void LongFaults::idle(Micros time) {
  const Micros pace = std::exchange(run_.pace_, 2_s);
  run_.quiet_ = true;
  run_.wait(time);
  run_.pace_ = pace;
}

std::size_t LongFaults::add_subscriber(const std::string& filter, const std::string& node) {
  const std::size_t client = run_.clients_.size();
  run_.quiet_ = true;
  run_.add_client({.filter = filter, .late = true});
  run_.visit(client, node, true);
  run_.wait(1_s);
  return client;
}

void LongFaults::publish_on(const std::string& node, const Publication& publication, std::size_t count) {
  run_.api_node_ = node;
  run_.submit_many(publication, count);
  run_.api_node_.clear();
}

Micros LongFaults::stop(const std::string& node) {
  const Micros began = run_.scheduler.now_us();
  run_.stop(node);
  while (run_.find(node) != nullptr && run_.scheduler.now_us() < began + 90_s) run_.wait(100_ms);
  if (run_.find(node) != nullptr) {
    run_.violated(node + " never stops");
    run_.crash(node);
  }
  return run_.scheduler.now_us() - began;
}

// ---------------------------------------------------------------- faults of hours

void LongFaults::move_during(Micros fault) {
  run_.quiet_ = false;
  run_.wait(12_s);
  publish_on(ring_[2], {"own", mqtt::QoS::exactly_once}, 10);
  run_.wait(3_s);
  run_.visit(run_.clients_.size() - 1, ring_[1], true);
  idle(fault);
}

void LongFaults::move_behind_broken_link() {
  add_subscriber("own", ring_[0]);
  const Micros time = long_time();
  run_.partition(ring_[2], ring_[0], time);
  move_during(time);
}

void LongFaults::move_behind_stalled_link() {
  add_subscriber("own", ring_[0]);
  const Micros time = long_time();
  run_.history_.begin(Outage::slow_link, ring_[0], time);
  run_.congest(ring_[2], ring_[0], time);
  // At one byte per second, this blocks the link to the end.
  publish_on(ring_[2], {.topic = "own", .padding = 8000}, 1);
  move_during(time);
}

void LongFaults::long_outage() {
  const Micros time = long_time();
  const Micros kind = run_.up_to(3);
  if (kind == 0) run_.power_off(ring_[0], time);
  if (kind == 1) run_.pause(ring_[0], time);
  if (kind == 2) run_.stall_disk(ring_[0], time);
  run_.wait(15_s);
  idle(time);
}

// ---------------------------------------------------------------- replays

void LongFaults::outrun_replay() {
  const std::size_t client = add_subscriber("own", ring_[0]);
  run_.partition(ring_[2], ring_[0], 25_s);
  run_.wait(12_s);
  publish_on(ring_[2], {"own", mqtt::QoS::exactly_once}, 10);
  run_.wait(2_s);
  run_.visit(client, ring_[1], true);
  run_.wait(10_s);
  run_.history_.begin(Outage::slow_link, ring_[1], 60_s);
  run_.congest(ring_[2], ring_[1], 60_s);
  run_.wait(20_s);
  run_.visit(client, ring_[2 + run_.up_to(std::ssize(ring_) - 2)], true);
  run_.wait(45_s);
}

void LongFaults::heal_beside_bystanders() {
  const std::size_t client = add_subscriber("own", ring_[0]);
  run_.isolate(ring_[0], 14_s);
  run_.wait(12_s);
  publish_on(ring_[2], {"own", mqtt::QoS::exactly_once}, 20);
  run_.wait(1_s);
  // One slow node keeps the replay open while the session moves.
  run_.congest(ring_[2], ring_[1], 10_s);
  run_.wait(7_s);
  run_.visit(client, ring_.back(), true);
  run_.wait(5_s);
}

void LongFaults::restart_beside_stopped_member() {
  for (const char* filter : {"own/+", "$share/away/job"})
    run_.take_offline(add_subscriber(filter, ring_[0]), Span::open);
  for (std::size_t client = 0; client < run_.plan_.clients.size(); ++client)
    run_.visit(client, ring_[2], true);
  run_.wait(7_s);
  stop(ring_[0]);
  // The last node gets the filters from one that has been supplied itself.
  for (const std::string& node : {ring_[1], ring_[2]}) {
    stop(node);
    run_.start(node);
    run_.wait(5_s);
    for (const char* topic : {"own/1", "job", "t/0"}) publish_on(node, {topic}, 5);
    run_.wait(1_s);
  }
  run_.start(ring_[0]);
}

void LongFaults::stop_amid_group_traffic() {
  run_.take_offline(add_subscriber("$share/away/job", ring_[0]), Span::open);
  run_.disk(ring_[0]).set_delay(30_ms);
  run_.stop(ring_[0],
            [&run = run_, node = ring_[0]] { run.scheduler.after(1_s, [&run, node] { run.start(node); }); });
  for (int left = 80; left > 0; --left) {
    publish_on(ring_[2], {"job", mqtt::QoS::exactly_once}, 1);
    run_.wait(10_ms);
  }
  run_.wait(5_s);
}

// ---------------------------------------------------------------- backlogs

void LongFaults::fill_backlog(const std::string& topic) {
  for (int round = 0; round < 20; ++round) {
    run_.submit_many({.topic = topic, .padding = std::size_t{32} * 1024}, 16);
    run_.wait(run_.plan_.link_bytes_per_s == 0 ? 200_ms : 4_s);
  }
  run_.wait(2_s);
}

/// The copy of ten megabytes would take over half a minute.
void LongFaults::stop_on_slow_links(const std::string& node) {
  run_.network_.limit_rate(300'000);
  for (const std::string& each : ring_) run_.history_.begin(Outage::slowness, each);
  if (stop(node) >= 20_s) run_.violated(node + " spends cluster.handover_wait on a futile copy");
  run_.network_.limit_rate(0);
  run_.wait(run_.up_to(2) == 0 ? 1_s : 30_s);
  run_.start(node);
}

void LongFaults::stop_with_slow_backlog() {
  run_.take_offline(add_subscriber("own", ring_[0]), Span::open);
  fill_backlog("own");
  stop_on_slow_links(ring_[0]);
}

void LongFaults::stop_with_slow_lane() {
  for (std::size_t client = 0; client < run_.clients_.size(); ++client) run_.take_offline(client, Span::open);
  fill_backlog("t/large");
  const auto stored = [this](const std::string& node) {
    return run_.find(node)->control().stats().session_store_bytes;
  };
  stop_on_slow_links(*std::ranges::max_element(ring_, {}, stored));
}

void LongFaults::stop_beside_short_disks() {
  run_.take_offline(add_subscriber("own", ring_[0]), Span::open);
  fill_backlog("own");
  for (const std::string& node : ring_) run_.disk(node).report_free_space(6'000'000);
  stop(ring_[0]);
  for (const std::string& node : ring_) {
    if (run_.disk(node).was_exhausted()) run_.violated("a copy fills the disk of " + node);
    run_.disk(node).report_free_space(std::nullopt);
  }
  run_.start(ring_[0]);
}

// ---------------------------------------------------------------- residence

/// Returns one of the subscribers. There are several, so that they are on different workers.
std::size_t LongFaults::lose_node_of_subscribers() {
  for (std::size_t client = 0; client < run_.plan_.clients.size(); ++client)
    run_.take_offline(client, Span::open);
  for (int count = 0; count < 3; ++count) run_.take_offline(add_subscriber("own/+", ring_[0]), Span::open);
  run_.wait(1_s);
  run_.power_off(ring_[0], 55_s);
  run_.wait(12_s);
  return run_.clients_.size() - 1;
}

void LongFaults::promote_behind_stalled_mailbox() {
  for (const char* filter : {"own/1", "own/1", "own/1", "own/1", "own/2"}) add_subscriber(filter, ring_[1]);
  const std::size_t client = lose_node_of_subscribers();
  run_.find(ring_[1])->stall_mailboxes(4_s);
  for (const char* topic : {"own/1", "own/2"}) publish_on(ring_[2], {topic}, 2);
  run_.wait(300_ms);
  run_.visit(client, ring_[1], true);
  run_.wait(45_s);
}

/// A new link sends its QoS 0 messages behind the numbered ones, which here take two slow frames.
void LongFaults::promote_ahead_of_old_qos0() {
  add_subscriber("own/1", ring_[1]);
  const std::size_t client = lose_node_of_subscribers();
  run_.congest(ring_[2], ring_[1], 4_s);
  run_.network_.reset(ring_[2], ring_[1]);
  run_.wait(100_ms);
  run_.network_.reconnect_link(ring_[2], ring_[1]);
  run_.wait(2_s);
  publish_on(ring_[2], {"own/1", mqtt::QoS::at_most_once}, 1);
  publish_on(ring_[2], {.topic = "own/1", .padding = std::size_t{64} * 1024}, 30);
  run_.network_.throttle(ring_[2], ring_[1], 200'000, 14_s);
  run_.wait(8_s);
  run_.visit(client, ring_[1], true);
  run_.wait(35_s);
}

}  // namespace meshmq::sim
