#include "sim/combined/scripts.hpp"

#include <algorithm>

namespace meshmq::sim {

namespace {

/// In the ring of names, where a node's replica is on the next one.
std::string node_after(const Combined& run, const std::string& node, std::size_t steps) {
  const auto position = static_cast<std::size_t>(std::ranges::find(run.nodes(), node) - run.nodes().begin());
  return run.nodes()[(position + steps) % run.nodes().size()];
}

}  // namespace

void lose_subscribers_node(Combined& run) {
  run.lose(std::string(run.node_of(0)), 3_s);
  run.wait(4_s);
}

void outlast_removal(Combined& run) {
  run.await_expiry_of_ids();
  lose_subscribers_node(run);
}

void isolate_subscribers_node(Combined& run) {
  run.isolate(run.node_of(0), 12_s);
  run.wait(13_s);
}

/// The publishers' nodes start again while they do not know the routes of the subscriber's node.
void start_without_subscribers_node(Combined& run) {
  const std::string last = run.node_of(0);
  for (const std::string& node : run.nodes()) run.stop(node);
  run.wait(25_s);
  for (const std::string& node : run.nodes()) {
    if (node != last) run.start(node);
  }
  run.wait(13_s);
  run.start(last);
  run.wait(1_s);
}

void hand_over_long_queue(Combined& run) {
  const std::string node = run.node_of(0);
  run.take_offline(0, 10_s);
  run.wait(1_s);
  run.stop(node, [&run, node] { run.start(node); });
  run.wait(4_s);
}

/// Other clients ask for their sessions while the replica is still being read.
void fail_over_long_queue(Combined& run) {
  const std::string node = run.node_of(0);
  Disk& replica = run.disk(node_after(run, node, 1));
  run.take_offline(0, 9_s);
  while (run.node_of(1) != node) run.move_client(1);
  run.wait(5_s);
  replica.limit_pages(300);
  replica.set_delay(10_ms);
  run.crash(node);
  run.move_client(1);
  if (run.up_to(2) == 0) run.move_client(1);
  run.wait(5_s);
  replica.limit_pages(SIZE_MAX);
  run.start(node);
}

void crash_repeatedly(Combined& run) {
  for (Micros uptime = 1000_ms; uptime < 1020_ms; uptime += 2_ms) {
    run.wait(uptime);
    run.crash(run.nodes()[0]);
    run.start(run.nodes()[0]);
  }
}

void lose_node_promptly(Combined& run) {
  run.bound_acknowledgements(Combined::latency_max);
  // Other nodes then have messages that this one has not confirmed.
  run.disk(run.node_of(0)).hang(1_s);
  run.wait(300_ms);
  lose_subscribers_node(run);
}

/// The node restarts after its failover, cannot learn of it because a member is down, and crashes again.
void crash_before_learning_of_failover(Combined& run) {
  const std::string node = run.node_of(0);
  const std::string uninvolved = node_after(run, node, 2);
  run.take_offline(0, 5_s);
  run.crash(uninvolved);
  run.wait(500_ms);
  for (const Micros uptime : {500_ms, 1_s}) {
    run.crash(node);
    run.wait(500_ms);
    run.start(node);
    run.wait(uptime);
  }
  run.start(uninvolved);
}

/// The client begins a second session elsewhere, and the link breaks while the first one is being requested.
void interrupt_merge(Combined& run) {
  const std::string node = run.node_of(0);
  run.pause(node, 13_s);
  run.move_client(0);
  run.wait(14_s);
}

/// Links for messages are redialled later than cluster.forward_keep, while their node counts as running.
void isolate_briefly(Combined& run) {
  run.isolate(run.node_of(0), 4500_ms);
  run.wait(10_s);
}

/// The other node restarts twice while the subscriber's is paused, the second time with hints that are older
/// than cluster.forward_keep.
void restart_with_old_hints(Combined& run) {
  const std::string node = run.node_of(0);
  const std::string other = run.nodes()[run.nodes()[0] == node ? 1 : 0];
  run.pause(node, 25_s);
  run.crash(other);
  run.start(other);
  run.move_client(1);
  run.move_client(0);
  run.wait(13_s);
  run.crash(other);
  run.wait(7_s);
  run.start(other);
}

/// The session ends at the last of three nodes, while the first two still have forwarding entries for it.
void end_session_after_two_moves(Combined& run) {
  for (const std::string& node : run.nodes()) {
    run.visit(0, node, node != run.nodes().back());
    run.wait(400_ms);
  }
  run.visit(0, run.nodes().back(), true);
  run.wait(6_s);
}

/// The publisher's node is paused for longer than cluster.forward_keep after the subscriber has failed over.
void replay_long_after_failover(Combined& run) {
  const std::string node = run.node_of(0);
  const std::string publishers = node_after(run, node, 2);
  run.take_offline(0, 30_s);
  run.visit(1, publishers, true);
  run.wait(500_ms);
  run.pause(publishers, 25_s);
  run.wait(10_s);
  run.lose(node, 30_s);
  run.wait(16_s);
}

void lose_node_while_sinks_are_down(Combined& run) {
  run.take_sinks_down(20_s);
  run.wait(2_s);
  lose_subscribers_node(run);
}

/// Nothing is published once the node has been autocleaned, because it has no routes then.
void isolate_beyond_autoclean(Combined& run) {
  run.isolate(run.node_of(0), 330_s);
  run.wait(12_s);
  run.stop_publishing();
  run.wait(320_s);
}

/// Fallbacks publish while the node of their subscriber is down.
void reject_records_during_failover(Combined& run) {
  run.take_sinks_down(1_s);
  run.wait(900_ms);
  run.pause(run.node_of(0), 2_s);
  run.wait(1500_ms);
  lose_subscribers_node(run);
}

void crash_with_full_disk(Combined& run) {
  const std::string node = run.node_of(0);
  run.take_offline(0, 10_s);
  run.disk(node).set_full(true);
  run.wait(7_s);
  run.crash(node);
  run.disk(node).set_full(false);
  run.start(node);
}

void outlast_full_disk(Combined& run) {
  run.keep_connections();
  run.wait(2_s);
  run.fill_disk(run.nodes()[0], 7_s);
  run.wait(10_s);
}

void crash_with_slow_disk(Combined& run) {
  run.disk(run.nodes()[0]).set_delay(60_ms);
  crash_repeatedly(run);
}

/// The publisher's node resumes with routes to a node that has handed its sessions over, and is about to end.
void stop_while_publishers_node_is_paused(Combined& run) {
  const std::string node = run.node_of(0);
  const std::string publishers = node_after(run, node, 2);
  run.take_offline(0, 30_s);
  run.visit(1, publishers, true);
  run.visit(2, node, true);
  run.wait(2_s);
  run.pause(publishers, 9_s);
  run.wait(700_ms);
  run.stop(node, [&run, node] { run.start(node); });
  run.wait(12_s);
}

/// The publisher's node hears of a failover, but cannot reach the new owner. Then the messenger fails too.
void fail_over_behind_partition(Combined& run) {
  const std::string node = run.node_of(0);
  const std::string publishers = node_after(run, node, 2);
  const std::string messenger = node_after(run, node, 3);
  run.take_offline(0, 30_s);
  run.visit(1, publishers, true);
  run.wait(500_ms);
  run.partition(publishers, node_after(run, node, 1), 22_s);
  run.wait(10_s);
  run.crash(node);
  run.wait(500_ms);
  // Each change of the membership makes the messenger repeat what it knows.
  run.partition(publishers, node, 1_s);
  run.start(node);
  run.wait(5_ms);
  run.crash(node);
  run.wait(500_ms);
  run.crash(messenger);
  run.wait(10_s);
  run.start(node);
  run.start(messenger);
}

/// The snapshot arrives, but the former owner never learns of it and takes the session back.
void partition_during_move(Combined& run) {
  const std::string next = node_after(run, run.node_of(0), 1);
  run.visit(0, next, true);
  run.wait(1_ms + run.up_to(4_ms));
  run.isolate(next, 12_s);
  run.wait(300_ms);
  // The client stays connected from here on; another CONNECT would look for duplicates.
  run.stop_publishing();
  run.wait(13_s);
}

/// On resuming, a node accepts a burst at the moment when it finds its links closed. Its delayed messages
/// follow once it can judge its peers.
void resume_with_due_messages(Combined& run) {
  const std::string publishers = node_after(run, run.node_of(0), 1);
  for (std::size_t client = 1; client < 3; ++client) run.visit(client, publishers, true);
  run.wait(2_s);
  run.pause(publishers, 7_s);
  run.wait(7_s);
  run.submit_many({.topic = "t/1", .padding = 1500}, 24);
  run.wait(1_s);
}

/// The session moves to a node that the publisher's node cannot reach, and that node crashes.
void crash_behind_partition(Combined& run, Micros until_move, Micros until_crash) {
  const std::string hidden = node_after(run, run.node_of(0), 1);
  const std::string publishers = node_after(run, run.node_of(0), 2);
  run.visit(1, publishers, true);
  run.wait(500_ms);
  run.partition(publishers, hidden, 16_s);
  run.wait(until_move);
  run.visit(0, hidden, true);
  run.wait(until_crash);
  run.crash(hidden);
  run.wait(4_s);
  run.start(hidden);
}

/// The publisher's node has not noticed the partition yet when the former owner withdraws the group's route.
void move_behind_silent_partition(Combined& run) {
  const std::string hidden = node_after(run, run.node_of(0), 1);
  const std::string publishers = node_after(run, run.node_of(0), 2);
  run.visit(1, publishers, true);
  run.wait(500_ms);
  run.partition(publishers, hidden, 9_s);
  run.visit(0, hidden, true);
  run.wait(10_s);
}

/// The only node that could tell the publisher's node of the partition stops before that node notices it.
void stop_beside_silent_partition(Combined& run) {
  const std::string witness = run.node_of(0);
  const std::string hidden = node_after(run, witness, 1);
  const std::string publishers = node_after(run, witness, 2);
  run.visit(1, publishers, true);
  run.wait(500_ms);
  run.partition(publishers, hidden, 9_s);
  run.visit(0, hidden, true);
  run.wait(100_ms);
  run.stop(witness, [&run, witness] { run.scheduler.after(8_s, [&run, witness] { run.start(witness); }); });
  run.wait(24_s);
}

/// Fallbacks are refused while the hints for a missing node are full, and their subscriber moves meanwhile.
void move_while_fallbacks_wait(Combined& run) {
  const std::string missing = node_after(run, run.node_of(0), 2);
  run.take_sinks_down(7_s);
  run.wait(2_s);
  for (const std::string& node : run.nodes()) run.crash(node);
  for (const std::string& node : run.nodes()) {
    if (node != missing) run.start(node);
  }
  run.wait(9_s);
  run.move_client(0);
  run.wait(7_s);
  run.start(missing);
}

/// The promotion outlasts the time for which peers store hints for any node that starts.
void return_during_slow_promotion(Combined& run) {
  const std::string node = run.node_of(0);
  run.take_offline(0, 32_s);
  run.wait(500_ms);
  run.disk(node_after(run, node, 1)).hang_next_read(28_s);
  run.crash(node);
  run.wait(1_s);
  run.start(node);
  run.wait(32_s);
}

/// The queues of two sessions are requested by two processes of one node while the disk delays both answers.
void restart_with_request_pending(Combined& run) {
  const std::string owner = run.nodes()[0];
  const std::string requester = run.nodes()[1];
  for (const std::size_t client : {0, 1, 2}) run.visit(client, owner, true);
  run.wait(6_s);
  for (const std::size_t client : {0, 1}) run.take_offline(client, 20_s);
  run.wait(3_s);
  run.stall_disk(owner, 3_s);
  for (const std::size_t client : {0, 1}) {
    run.crash(requester);
    run.start(requester);
    run.wait(500_ms);
    run.visit(client, requester, true);
    run.wait(200_ms);
  }
  run.wait(4_s);
}

/// A node returns with an empty disk, is sent the hints for its former groups, and crashes while it still
/// waits for another member. The hints overtake the news of durable sessions only with some timings.
void crash_after_empty_start(Combined& run) {
  const std::string node = run.node_of(0);
  const std::string absent = node_after(run, node, 2);
  run.crash(absent);
  run.wait(1_s + run.up_to(100_ms));
  run.crash(node);
  run.disk(node).restore({});
  run.wait(40_ms);
  run.start(node);
  run.wait(600_ms);
  run.crash(node);
  run.start(node);
  run.wait(2_s);
  run.start(absent);
}

/// A node returns with an empty disk before its failure is noticed, so its peers resend the messages of its
/// former group. On narrow links they overtake the news of durable sessions. Then the node crashes again.
void resend_to_empty_node(Combined& run) {
  const std::string node = run.node_of(0);
  run.stop_publishing();
  run.wait(2_s);
  run.power_off(node, 100_ms);
  run.disk(node).restore({});
  run.submit_many({"t/1", mqtt::QoS::exactly_once}, 4);
  run.network().limit_rate(1000);
  run.wait(2_s);
  run.network().limit_rate(0);
  run.crash(node);
  run.start(node);
  run.wait(3_s);
}

/// A publisher visits every node that buffers messages for the subscriber's node. Then the subscriber has its
/// replica promoted, or the node returns with its sessions.
void switch_nodes_during_outage(Combined& run, bool failover) {
  const std::string node = run.node_of(0);
  run.visit(1, node_after(run, node, 1), true);
  run.wait(7_s);
  run.take_offline(0, 17_s);
  run.power_off(node, 15_s);
  run.wait(9_s);
  for (const std::size_t steps : {2, 3, 1, 3, 2}) {
    run.visit(1, node_after(run, node, steps), true);
    run.wait(600_ms);
  }
  if (failover) run.visit(0, node_after(run, node, 2), true);
  run.wait(5_s);
}

/// The session returns to a node by failover while its owner before that still relays to that node.
void fail_over_after_two_moves(Combined& run) {
  const std::string first = run.node_of(0);
  for (const std::size_t steps : {2, 1}) {
    run.visit(0, node_after(run, first, steps), true);
    run.wait(500_ms);
  }
  run.lose(node_after(run, first, 1), 3_s);
  run.wait(4_s);
}

void set_clock_back_after_move(Combined& run) {
  const std::string next = node_after(run, run.node_of(0), 1);
  run.set_clock(next, 60'000);
  run.move_client(0);
  run.wait(7_s);
  run.set_clock(next, 0);
  run.wait(1_s);
}

/// The error is too small to be recognized as a step.
void hand_over_to_fast_clock(Combined& run) {
  const std::string node = run.node_of(0);
  run.wait(1_s);
  run.set_clock(node_after(run, node, 1), 4500);
  run.take_offline(0, 6_s);
  run.stop(node, [&run, node] { run.start(node); });
  run.wait(5_s);
}

/// For longer than cluster.dead_node_wills.
void isolate_bystander(Combined& run) {
  run.keep_connections();
  run.stop_publishing();
  run.isolate(node_after(run, run.node_of(0), 1), 75_s);
  run.wait(85_s);
}

void keep_moving(Combined& run) {
  for (std::size_t step = 0; step < 20; ++step) {
    run.move_client(step % 2);
    run.wait(250_ms);
  }
}

}  // namespace meshmq::sim
