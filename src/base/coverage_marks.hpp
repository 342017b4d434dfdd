#pragma once
// Coverage marks name the branches that the simulator's regression scenarios guard.
//
// A scenario keeps passing when a change of timing takes it past the branch that it was written for. The
// branch therefore calls `log.mark(marks::NAME)`, and the scenario fails unless a seed gets there. A server
// ignores marks, but each costs a virtual call, so none belongs on the ordinary path of a PUBLISH.

#include <string_view>

namespace meshmq {

/// Marks are identified by their address.
struct CoverageMark {
  std::string_view description;
};

namespace marks {

// --- publishing
inline constexpr CoverageMark api_awaits_commit{"a publish through the API waits for its commit"};
inline constexpr CoverageMark delayed_awaits_commit{"a due message keeps its row until its commit"};
inline constexpr CoverageMark delayed_copy_stored_first{
    "a rule's delayed copy is stored before its original"};
inline constexpr CoverageMark delayed_copy_overdue{"a rule's delayed copy keeps waiting for the disk"};
inline constexpr CoverageMark delayed_refused{"a delayed message is refused because it is not on disk"};
inline constexpr CoverageMark delayed_exceeds_limit{"a due message ignores the hint limit before autoclean"};
inline constexpr CoverageMark will_refuted{"the will of a client on a running node is held back"};
inline constexpr CoverageMark will_presumed{"a peer publishes the will of an absent node's client"};
inline constexpr CoverageMark fallback_gets_new_id{"a fallback's message gets an ID of its own"};
inline constexpr CoverageMark fallback_refused{"a fallback's message is refused, and is sent again later"};
inline constexpr CoverageMark surplus_kept{"a durable queue grows beyond the default length"};

// --- links and hints
inline constexpr CoverageMark slow_link_drops_qos0{"a slow link drops QoS 0 and pauses no publisher"};
inline constexpr CoverageMark link_keeps_old_message{"a running node's link outlasts cluster.forward_keep"};
inline constexpr CoverageMark publishers_await_hints{"publishers wait for hints instead of a silent node"};
inline constexpr CoverageMark hints_request_failover{"hints near their limit ask for a failover"};
inline constexpr CoverageMark full_buffer_spares_others{
    "a returning node's full buffer refuses no other topic"};
inline constexpr CoverageMark old_hint_kept{"an unsent hint outlasts cluster.forward_keep"};
inline constexpr CoverageMark hints_await_new_owner{"hints are kept for a failover to an unreachable node"};
inline constexpr CoverageMark hints_outlast_autoclean{"hints are kept for an autocleaned node"};
inline constexpr CoverageMark hints_handed_over{"a departing node hands its hints over"};
inline constexpr CoverageMark bystander_spared{"a node without matching routes is left out of a replay"};
inline constexpr CoverageMark replay_joined_late{"a node joins a replay because of new routes"};
inline constexpr CoverageMark replay_repeated_for_move{
    "a replay is repeated for sessions that have outrun it"};
inline constexpr CoverageMark supplied_routes_spare_hint{
    "a stopped member's routes from a peer make a hint unnecessary"};
inline constexpr CoverageMark move_remembered{"a session remembers its former owners beyond the usual time"};
inline constexpr CoverageMark residence_awaits_barrier{
    "a message that may predate a session's routes is not noted"};
inline constexpr CoverageMark residence_ignores_qos0{"a QoS 0 message is not noted for later ones"};
inline constexpr CoverageMark hint_follows_session{"a hint reaches a session that has left its node"};
inline constexpr CoverageMark resident_skips_replay{
    "a session skips the replay of what its node got on the link"};
inline constexpr CoverageMark hint_skipped_by_number{"a session skips a hint that it was offered before"};
inline constexpr CoverageMark hint_skipped_as_received{
    "a session skips a hint that it has received directly"};
inline constexpr CoverageMark held_messages_merged{"a session merges the buffers of its peers by time"};
inline constexpr CoverageMark ids_kept_for_former_member{"message IDs are kept for a former member"};

// --- shared groups
inline constexpr CoverageMark drain_awaits_pick{"a departure waits until a message for a group is confirmed"};
inline constexpr CoverageMark group_hint_stored{"a hint is stored for a group on an unreachable node"};
inline constexpr CoverageMark group_hint_exceeds_limit{
    "a group's hint passes the limit before a failure is known"};
inline constexpr CoverageMark unknown_group_hint{"a hint is stored for the unknown groups of a node"};
inline constexpr CoverageMark group_awaits_restored{
    "a group's message waits while restored sessions are in doubt"};
inline constexpr CoverageMark group_awaits_empty_node{
    "a node stores a group's hint before it knows of durable sessions"};
inline constexpr CoverageMark stop_awaits_group_hints{"a stop waits until the hints of groups are committed"};

// --- moves
inline constexpr CoverageMark backlog_abandoned{"a stop cancels a copy that cannot finish in time"};
inline constexpr CoverageMark backlog_refused{"a node refuses a backlog for lack of disk space"};
inline constexpr CoverageMark cutover_by_ids{"a moved session is cut over at message IDs, not at a time"};
inline constexpr CoverageMark zone_kept{"a session keeps its zone through a move"};
inline constexpr CoverageMark relayed_copy_recognized{"a session gets a message both relayed and directly"};
inline constexpr CoverageMark early_message_taken{"a message has reached the new owner ahead of its session"};
inline constexpr CoverageMark residence_while_relaying{
    "a session notes a direct message while it is relayed to"};
inline constexpr CoverageMark move_to_faster_clock{"a session moves to a node whose clock is a second ahead"};
inline constexpr CoverageMark forwarding_cycle_ended{
    "a forwarding entry names a node that has denied the session"};
inline constexpr CoverageMark unknown_owner_awaited{"a client awaits the failover of an owner without a row"};
inline constexpr CoverageMark merge_interrupted{"a merge loses its link and is scheduled again"};
inline constexpr CoverageMark failover_wait_restarted{
    "a client's wait restarts when a silent node is declared down"};
inline constexpr CoverageMark unsubscribe_survives_merge{
    "a merge leaves out a subscription that has ended since a move"};
inline constexpr CoverageMark former_owner_skipped{"a former owner is not asked while the owner is missing"};
inline constexpr CoverageMark request_redirected{
    "other nodes are asked for a session when its owner goes away"};
inline constexpr CoverageMark arrival_interrupted{"an arriving session loses the link to its former owner"};
inline constexpr CoverageMark export_loses_requester{"a node fails while a session is being read for it"};
inline constexpr CoverageMark stop_awaits_flush{"a stopping node keeps routes until its peers have flushed"};
inline constexpr CoverageMark move_awaits_budget{"a move waits for room in its link's byte budget"};

// --- replicas and failover
inline constexpr CoverageMark intact_routes_trusted{
    "the routes of a node that awaits its failover are trusted"};
inline constexpr CoverageMark failover_deferred{"a stopped node's lanes wait for its return"};
inline constexpr CoverageMark judgement_postponed{"a due message waits until its node can judge its peers"};
inline constexpr CoverageMark start_awaits_promotion{
    "a node waits for its failover beyond cluster.start_wait"};
inline constexpr CoverageMark restored_sessions_discarded{"a returning node discards what has failed over"};
inline constexpr CoverageMark replica_stays_exact{
    "a replica stays exact without its primary's uncommitted batches"};
inline constexpr CoverageMark last_replica_kept{"the last replica stays on a node that stops"};
inline constexpr CoverageMark slow_replay_awaited{"sessions wait for a replay for longer than the default"};
inline constexpr CoverageMark express_wave{"requested sessions resume while their replica is being read"};
inline constexpr CoverageMark lane_promoted{"a lane fails over"};
inline constexpr CoverageMark promoted_will_kept{"a promoted session keeps a will that no peer has"};
inline constexpr CoverageMark client_awaits_restart{"a client waits for a member that has not restarted yet"};
inline constexpr CoverageMark disk_fenced{"a node with a hanging disk fences itself"};

// --- partitions
inline constexpr CoverageMark broken_link_reported_early{"a link is reported as soon as it breaks"};
inline constexpr CoverageMark partition_outlasts_reports{
    "a partition is remembered after its reports have ended"};
inline constexpr CoverageMark witness_gone{"the only witness of a partition goes away"};
inline constexpr CoverageMark witness_lost_node{"the witness of a partition loses the hidden node too"};
inline constexpr CoverageMark partition_known_from_peer{"a node learns of its broken link from a peer"};
inline constexpr CoverageMark minority_paused{"a node loses its lease and pauses"};
inline constexpr CoverageMark vote_withheld{"a node that had stopped may not take its vote back yet"};
inline constexpr CoverageMark vote_restored{"a node that had stopped gets its vote back"};
inline constexpr CoverageMark majority_recovered{"cluster recover removes an unreachable voter"};
inline constexpr CoverageMark rows_missed_in_pause{"a node that has paused awaits a failover without a row"};

}  // namespace marks

}  // namespace meshmq
