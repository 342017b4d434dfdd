#include "sim/combined/regressions.hpp"

#include "sim/combined/combined.hpp"
#include "sim/combined/interrupted_moves.hpp"
#include "sim/combined/long_buffers.hpp"
#include "sim/combined/long_faults.hpp"
#include "sim/combined/maintenance.hpp"
#include "sim/combined/minority.hpp"
#include "sim/combined/repeated_crashes.hpp"
#include "sim/combined/scripts.hpp"
#include "sim/combined/slow_replays.hpp"
#include "sim/combined/troubles.hpp"

namespace meshmq::sim {

namespace {

template <void (Troubles::*Trouble)()>
void suffer(Combined& run) {
  (Troubles(run).*Trouble)();
}

template <void (Maintenance::*Procedure)()>
void maintain(Combined& run) {
  (Maintenance(run).*Procedure)();
}

template <void (LongFaults::*Fault)()>
void endure(Combined& run) {
  (LongFaults(run).*Fault)();
}

std::vector<Regression> publishing_regressions() {
  return {
      {"delayed_at_crash", {{"delayed"}, "crashes", 1}, crash_repeatedly, {&marks::delayed_awaits_commit}},
      {"api_at_crash", {{"api"}, "crashes", 1}, crash_repeatedly, {&marks::api_awaits_commit}},
      {"delayed_on_full_disk",
       {{"delayed", "bridge"}, "crashes", 1},
       crash_with_full_disk,
       {&marks::delayed_refused}},
      {"delayed_by_rule",
       {{"delayed", "republish"}, "crashes", 1},
       crash_with_slow_disk,
       {&marks::delayed_copy_stored_first}},
      {"delayed_by_rule_on_full_disk",
       {{"delayed", "republish", "qos2"}, "crashes", 1},
       outlast_full_disk,
       {&marks::delayed_copy_overdue}},
      {"delayed_before_autoclean",
       {{"delayed", "small_hints"}, "troubles", 3},
       suffer<&Troubles::partition_beyond_autoclean>,
       {&marks::delayed_exceeds_limit}},
      {"wills_of_connected_clients",
       {{"wills", "shared"}, "losses", 3},
       isolate_bystander,
       {&marks::will_refuted}},
      {"wills_after_cluster_crash",
       {{"qos2"}, "crashes", 3, 1},
       RepeatedCrashes::crash_all_and_fail_over,
       {&marks::promoted_will_kept}},
      {"sinks_on_lost_node",
       {{"sink", "bridge", "qos2"}, "losses", 3},
       lose_node_while_sinks_are_down,
       {&marks::lane_promoted}},
      {"fallback_during_failover",
       {{"sink"}, "losses", 3},
       reject_records_during_failover,
       {&marks::fallback_gets_new_id, &marks::hint_follows_session}},
      {"fallback_after_move",
       {{"sink", "small_hints"}, "crashes", 3, 0},
       move_while_fallbacks_wait,
       {&marks::fallback_refused}},
      {"slow_link",
       {{"small_links", "qos0"}, "troubles"},
       suffer<&Troubles::slow_link>,
       {&marks::slow_link_drops_qos0}},
      {"acknowledgement_at_node_loss",
       {{"qos0"}, "losses", 3},
       lose_node_promptly,
       {&marks::publishers_await_hints}},
  };
}

std::vector<Regression> hint_regressions() {
  return {
      {"hints_at_their_limit",
       {{"small_hints", "shared"}, "losses", 3},
       isolate_subscribers_node,
       {&marks::hints_request_failover}},
      {"hints_on_a_slow_link",
       {{"small_hints"}, "losses", 3},
       isolate_briefly,
       {&marks::link_keeps_old_message}},
      {"old_hints_at_start",
       {{"small_hints"}, "crashes", 2, 0},
       restart_with_old_hints,
       {&marks::old_hint_kept}},
      {"hints_long_after_failover",
       {{"small_hints"}, "losses", 3},
       replay_long_after_failover,
       {&marks::hint_follows_session}},
      {"hints_after_autoclean",
       {{"shared"}, "losses", 3, 0},
       isolate_beyond_autoclean,
       {&marks::hints_outlast_autoclean}},
      {"return_to_full_buffers",
       {{"small_hints"}, "troubles", 3},
       suffer<&Troubles::return_to_full_buffers>,
       {&marks::full_buffer_spares_others}},
      {"leave", {{"shared", "sink"}, "troubles"}, suffer<&Troubles::leave>, {&marks::hints_handed_over}},
      {"ids_after_removal", {{"qos2"}, "losses", 3}, outlast_removal, {&marks::ids_kept_for_former_member}},
      {"long_buffer_at_failover",
       {{"few_ids"}, "losses", 3, 1},
       fail_over_with_long_buffer,
       {&marks::hint_skipped_by_number}},
      {"long_buffer_at_restart",
       {{"few_ids"}, "losses", 3, 0},
       restart_with_long_buffer,
       {&marks::resident_skips_replay}},
      {"long_buffer_after_return",
       {{"few_ids"}, "losses", 3, 0},
       return_before_long_buffer,
       {&marks::hint_skipped_as_received}},
      {"long_buffer_after_leaving",
       {{"few_ids"}, "losses", 3, 0},
       leave_before_long_buffer,
       {&marks::hint_skipped_as_received}},
      {"former_owner_fails_silently",
       {{"few_ids"}, "losses", 3, 0},
       buffer_during_relay,
       {&marks::residence_while_relaying, &marks::hint_skipped_as_received}},
  };
}

std::vector<Regression> group_regressions() {
  return {
      {"group_on_lost_node",
       {{"shared", "qos2"}, "losses", 3},
       lose_subscribers_node,
       {&marks::group_hint_stored}},
      {"exclusive_on_lost_node",
       {{"exclusive", "qos2"}, "losses", 3},
       lose_subscribers_node,
       {&marks::group_hint_stored}},
      {"group_behind_partition",
       {{"shared", "qos2"}, "losses", 3},
       isolate_subscribers_node,
       {&marks::group_hint_stored}},
      {"group_on_unmet_node",
       {{"shared"}, "losses", 3},
       start_without_subscribers_node,
       {&marks::unknown_group_hint}},
      {"group_on_superseded_node",
       {{"exclusive"}, "losses", 4},
       crash_before_learning_of_failover,
       {&marks::group_awaits_restored}},
      {"group_hints_at_empty_node",
       {{"exclusive", "api"}, "losses", 3, 1},
       crash_after_empty_start,
       {&marks::group_awaits_empty_node}},
      {"group_resent_to_empty_node",
       {{"exclusive", "qos2"}, "losses", 3, 1},
       resend_to_empty_node,
       {&marks::group_awaits_empty_node}},
      {"group_hints_after_pause",
       {{"exclusive", "delayed", "small_hints"}, "losses", 3},
       resume_with_due_messages,
       {&marks::group_hint_exceeds_limit}},
      {"stop_during_resumption",
       {{"exclusive", "qos2"}, "crashes", 1},
       stop_during_resumption,
       {&marks::stop_awaits_group_hints}},
  };
}

std::vector<Regression> move_regressions() {
  return {
      {"clock_set_back", {{"qos2"}, "none", 2}, set_clock_back_after_move, {&marks::cutover_by_ids}},
      {"handover_to_fast_clock",
       {{"api", "sink"}, "losses", 3},
       hand_over_to_fast_clock,
       {&marks::cutover_by_ids, &marks::move_to_faster_clock}},
      {"zone_after_handover", {{"zones"}, "losses", 3}, hand_over_long_queue, {&marks::zone_kept}},
      {"new_identifier_after_move",
       {{"resubscribe", "qos2"}, "none", 3},
       keep_moving,
       {&marks::relayed_copy_recognized}},
      {"connack_after_two_moves",
       {{"transient"}, "none", 3},
       end_session_after_two_moves,
       {&marks::forwarding_cycle_ended}},
      {"interrupted_merge", {{"qos0"}, "crashes", 2, 0}, interrupt_merge, {&marks::merge_interrupted}},
      {"partition_during_move",
       {{"qos0"}, "crashes", 2, 0},
       partition_during_move,
       {&marks::arrival_interrupted}},
      {"power_loss_during_move",
       {{"qos2"}, "losses", 3, 2},
       lose_power_during_move,
       {&marks::failover_wait_restarted}},
      {"new_owner_without_row",
       {{"qos2"}, "losses", 3, 1},
       lose_power_before_row_arrives,
       {&marks::unknown_owner_awaited}},
      {"answer_for_earlier_process",
       {{"exclusive"}, "crashes", 2, 0},
       restart_with_request_pending,
       {&marks::export_loses_requester}},
      {"handover_during_request",
       {{"pause_minority"}, "crashes", 4, 0},
       stop_before_request_arrives,
       {&marks::request_redirected}},
      {"restart_during_request",
       {{"pause_minority"}, "crashes", 4, 0},
       restart_during_request,
       {&marks::former_owner_skipped}},
      {"restart_during_redirection",
       {{"qos2"}, "crashes", 4, 0},
       restart_during_request,
       {&marks::request_redirected}},
      {"stop_beside_paused_node",
       {{"sink", "delayed"}, "crashes", 3, 2},
       stop_while_publishers_node_is_paused,
       {&marks::stop_awaits_flush}},
      {"handover_on_narrow_links",
       {{"pause_minority"}, "maintenance", 3, 1},
       maintain<&Maintenance::hand_over_large_queues>,
       {&marks::move_awaits_budget}},
      {"moves_on_narrow_links",
       {{"pause_minority"}, "maintenance", 3, 1},
       maintain<&Maintenance::move_large_queues>,
       {&marks::move_awaits_budget}},
  };
}

std::vector<Regression> failover_regressions() {
  return {
      {"order_after_restart",
       {{"qos2"}, "crashes", 4, 0},
       [](Combined& run) { switch_nodes_during_outage(run, false); },
       {&marks::held_messages_merged}},
      {"order_after_failover",
       {{"qos2"}, "losses", 4, 1},
       [](Combined& run) { switch_nodes_during_outage(run, true); },
       {&marks::held_messages_merged}},
      {"order_after_moves_and_failover",
       {{"qos2"}, "losses", 3, 1},
       fail_over_after_two_moves,
       {&marks::held_messages_merged}},
      {"slow_replay_at_restart",
       {{"long_wait"}, "crashes", 4, 0},
       restart_with_slow_replay,
       {&marks::slow_replay_awaited}},
      {"slow_replay_at_failover",
       {{"long_wait"}, "losses", 4, 1},
       fail_over_with_slow_replay,
       {&marks::slow_replay_awaited}},
      {"backlog_at_failover",
       {{"shipped_limits"}, "troubles"},
       suffer<&Troubles::backlog>,
       {&marks::surplus_kept}},
      {"express_waves", {{"qos2"}, "losses", 3}, fail_over_long_queue, {&marks::express_wave}},
      {"return_during_promotion",
       {{"api"}, "losses", 4, 1},
       return_during_slow_promotion,
       {&marks::start_awaits_promotion, &marks::intact_routes_trusted}},
      {"crash_before_new_term",
       {{"qos2"}, "losses", 3, 1},
       RepeatedCrashes::crash_before_new_term,
       {&marks::replica_stays_exact, &marks::restored_sessions_discarded}},
      {"hanging_disk",
       {{"small_links", "wandering"}, "troubles"},
       suffer<&Troubles::hanging_disk>,
       {&marks::disk_fenced}},
      {"clients_await_restart",
       {{"qos2", "wandering", "restart_wait"}, "maintenance", 3},
       maintain<&Maintenance::restart_last_node_late>,
       {&marks::client_awaits_restart}},
      {"last_disk_lost",
       {{"qos2"}, "maintenance", 3},
       maintain<&Maintenance::stop_cluster_and_lose_last_disk>,
       {&marks::last_replica_kept}},
      {"minority_last_disk_lost",
       {{"pause_minority", "qos2"}, "maintenance", 3},
       maintain<&Maintenance::stop_cluster_and_lose_last_disk>,
       {&marks::last_replica_kept}},
  };
}

std::vector<Regression> partition_regressions() {
  return {
      {"failover_behind_partition",
       {{"small_hints"}, "crashes", 4, 1},
       fail_over_behind_partition,
       {&marks::hints_await_new_owner}},
      {"crash_behind_partition",
       {{"qos0"}, "crashes", 3, 0},
       [](Combined& run) { crash_behind_partition(run, 10_s, 2_s); },
       {&marks::partition_outlasts_reports}},
      {"crash_behind_new_partition",
       {{"qos0"}, "crashes", 3, 0},
       [](Combined& run) { crash_behind_partition(run, 10_ms, 150_ms); },
       {&marks::broken_link_reported_early}},
      {"group_behind_silent_partition",
       {{"exclusive", "api"}, "crashes", 3, 1},
       move_behind_silent_partition,
       {&marks::partition_known_from_peer}},
      {"stop_beside_silent_partition",
       {{"qos0"}, "crashes", 3, 0},
       stop_beside_silent_partition,
       {&marks::witness_gone}},
      {"crash_after_silent_move",
       {{"exclusive", "transient"}, "crashes", 3, 0},
       crash_after_move_behind_silent_link,
       {&marks::witness_lost_node}},
  };
}

std::vector<Regression> recovery_regressions() {
  return {
      {"move_behind_broken_link",
       {{"qos2"}, "troubles", 3, 1},
       endure<&LongFaults::move_behind_broken_link>,
       {&marks::move_remembered}},
      {"move_behind_stalled_link",
       {{"qos2"}, "troubles", 3, 1},
       endure<&LongFaults::move_behind_stalled_link>,
       {&marks::move_remembered}},
      {"outrun_replay",
       {{"qos2"}, "troubles", 4, 1},
       endure<&LongFaults::outrun_replay>,
       {&marks::replay_repeated_for_move}},
      {"heal_beside_bystanders",
       {{"qos2"}, "troubles", 5, 1},
       endure<&LongFaults::heal_beside_bystanders>,
       {&marks::bystander_spared, &marks::replay_joined_late}},
      {"restart_beside_stopped_member",
       {{"no_handover"}, "troubles", 3, 1},
       endure<&LongFaults::restart_beside_stopped_member>,
       {&marks::supplied_routes_spare_hint}},
      {"stop_with_slow_backlog",
       {{"qos2"}, "troubles", 3, 1},
       endure<&LongFaults::stop_with_slow_backlog>,
       {&marks::backlog_abandoned}},
      {"stop_with_slow_lane",
       {{"queues"}, "troubles", 3, 1},
       endure<&LongFaults::stop_with_slow_lane>,
       {&marks::backlog_abandoned, &marks::failover_deferred}},
      {"stop_beside_short_disks",
       {{"qos2"}, "troubles", 3, 1},
       endure<&LongFaults::stop_beside_short_disks>,
       {&marks::backlog_refused}},
      {"promote_behind_stalled_mailbox",
       {{"api"}, "troubles", 3, 1},
       endure<&LongFaults::promote_behind_stalled_mailbox>,
       {&marks::residence_awaits_barrier}},
      {"promote_ahead_of_old_qos0",
       {{"api"}, "troubles", 3, 1},
       endure<&LongFaults::promote_ahead_of_old_qos0>,
       {&marks::residence_ignores_qos0}},
      {"delayed_beside_fenced_node",
       {{"delayed", "qos2"}, "troubles", 3, 1},
       suffer<&Troubles::hanging_disk>,
       {&marks::judgement_postponed}},
      {"stop_amid_group_traffic",
       {{"no_handover", "pause_minority"}, "maintenance", 3, 1},
       endure<&LongFaults::stop_amid_group_traffic>,
       {&marks::drain_awaits_pick}},
  };
}

std::vector<Regression> minority_regressions() {
  return {
      {"minority_isolated",
       {{"pause_minority", "qos2", "wandering", "wills", "sink"}, "losses", 3},
       Minority::isolate_one,
       {&marks::minority_paused, &marks::restored_sessions_discarded}},
      {"minority_of_one_link",
       {{"pause_minority", "qos2", "wandering"}, "losses", 3},
       Minority::cut_one_link,
       {&marks::minority_paused}},
      {"minority_shifting",
       {{"pause_minority", "qos2", "wandering"}, "losses"},
       Minority::cut_random_links,
       {&marks::minority_paused}},
      {"minority_autocleaned",
       {{"pause_minority", "qos2", "wills"}, "crashes", 3},
       Minority::outlast_autoclean,
       {&marks::minority_paused, &marks::ids_kept_for_former_member}},
      {"minority_after_scale_in",
       {{"pause_minority"}, "losses", 3},
       Minority::scale_in_and_return_apart,
       {&marks::vote_withheld}},
      {"minority_suspended",
       {{"pause_minority", "qos2", "shared", "bridge"}, "losses", 3},
       Minority::suspend_for_one_lease,
       {&marks::minority_paused, &marks::restored_sessions_discarded}},
      {"minority_during_move",
       {{"pause_minority", "qos2"}, "losses", 3},
       Minority::interrupt_move,
       {&marks::minority_paused, &marks::early_message_taken}},
      {"minority_at_random",
       {.faults = "losses", .with = {"pause_minority", "wandering"}},
       Minority::partition_at_random,
       {&marks::minority_paused}},
      {"minority_in_turn",
       {{"pause_minority", "api"}, "losses", 3, 1},
       Minority::resume_beside_paused_node,
       {&marks::rows_missed_in_pause}},
      {"minority_wills",
       {{"pause_minority", "wills"}, "losses", 3, 0},
       Minority::outlast_wills,
       {&marks::minority_paused, &marks::will_presumed}},
      {"minority_restart", {{"pause_minority"}, "losses", 3}, Minority::restart_all, {&marks::vote_restored}},
      {"minority_recovered",
       {{"pause_minority"}, "losses", 3, 2},
       Minority::recover_last_node,
       {&marks::majority_recovered}},
  };
}

}  // namespace

std::vector<Regression> regressions() {
  std::vector<Regression> all;
  for (const std::vector<Regression>& some :
       {publishing_regressions(), hint_regressions(), group_regressions(), move_regressions(),
        failover_regressions(), partition_regressions(), recovery_regressions(), minority_regressions()})
    all.insert(all.end(), some.begin(), some.end());
  return all;
}

std::vector<std::string> regression_names() {
  std::vector<std::string> names{"all"};
  for (const Regression& regression : regressions()) names.push_back(regression.name);
  return names;
}

}  // namespace meshmq::sim
