#pragma once
// The faults of regression scenarios. In all scripts client 0 is the first client of the feature under test.

#include "sim/combined/combined.hpp"

namespace meshmq::sim {

void lose_subscribers_node(Combined& run);
void outlast_removal(Combined& run);
void isolate_subscribers_node(Combined& run);
void start_without_subscribers_node(Combined& run);
void hand_over_long_queue(Combined& run);
void fail_over_long_queue(Combined& run);
void crash_repeatedly(Combined& run);
void lose_node_promptly(Combined& run);
void crash_before_learning_of_failover(Combined& run);
void interrupt_merge(Combined& run);
void isolate_briefly(Combined& run);
void restart_with_old_hints(Combined& run);
void end_session_after_two_moves(Combined& run);
void replay_long_after_failover(Combined& run);
void lose_node_while_sinks_are_down(Combined& run);
void isolate_beyond_autoclean(Combined& run);
void reject_records_during_failover(Combined& run);
void crash_with_full_disk(Combined& run);
void outlast_full_disk(Combined& run);
void crash_with_slow_disk(Combined& run);
void stop_while_publishers_node_is_paused(Combined& run);
void fail_over_behind_partition(Combined& run);
void partition_during_move(Combined& run);
void resume_with_due_messages(Combined& run);
void crash_behind_partition(Combined& run, Micros until_move, Micros until_crash);
void move_behind_silent_partition(Combined& run);
void stop_beside_silent_partition(Combined& run);
void move_while_fallbacks_wait(Combined& run);
void return_during_slow_promotion(Combined& run);
void restart_with_request_pending(Combined& run);
void crash_after_empty_start(Combined& run);
void resend_to_empty_node(Combined& run);
void switch_nodes_during_outage(Combined& run, bool failover);
void fail_over_after_two_moves(Combined& run);
void set_clock_back_after_move(Combined& run);
void hand_over_to_fast_clock(Combined& run);
void isolate_bystander(Combined& run);
void keep_moving(Combined& run);

}  // namespace meshmq::sim
