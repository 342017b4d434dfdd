#include "node/sessions/worker_sessions.hpp"

#include <optional>
#include <string>
#include <utility>

#include "base/bytes.hpp"
#include "broker/channel/connect/connecting.hpp"
#include "broker/channel/passes.hpp"
#include "broker/clients.hpp"
#include "broker/journal/journal_replay.hpp"
#include "broker/lanes.hpp"
#include "broker/streams/streams.hpp"
#include "broker/transfer/session_snapshot.hpp"
#include "broker/transfer/session_transfer.hpp"

namespace meshmq::node {

namespace {

constexpr const char* discarding_job = "discarding sessions";

}  // namespace

bool WorkerSessions::claim(broker::SessionToken token, std::string_view client_id, bool clean_start) {
  if (alone_ && !failover_pending_) return true;
  worker_.ports.to_control(SessionClaim{worker_.self, token.value, std::string(client_id), clean_start});
  return false;
}

bool WorkerSessions::claim_as(broker::SessionToken token, std::string_view client_id, bool clean_start,
                              std::string_view username) {
  if (alone_ && !failover_pending_) return true;
  worker_.ports.to_control(
      BoundClaim{{worker_.self, token.value, std::string(client_id), clean_start}, std::string(username)});
  return false;
}

void WorkerSessions::unclaim(broker::SessionToken token) {
  worker_.ports.to_control(SessionUnclaimed{worker_.self, token.value});
}

bool WorkerSessions::add(broker::SessionToken token, std::string_view client_id, bool clean_start) {
  worker_.ports.to_control(
      SessionRegistered{worker_.self, token.value, std::string(client_id), clean_start, !alone_});
  return alone_;
}

void WorkerSessions::remove(std::string_view client_id) {
  worker_.ports.to_control(SessionReleased{std::string(client_id)});
}

void WorkerSessions::relay(std::string_view client_id, const broker::Outgoing& outgoing) {
  SessionRelay relayed{std::string(client_id), {}};
  ByteWriter w(relayed.bytes);
  broker::write_outgoing(w, outgoing);
  worker_.ports.to_control(std::move(relayed));
}

void WorkerSessions::adopted(std::string_view client_id) {
  worker_.ports.to_control(SessionAdopted{std::string(client_id)});
}

// ---------------------------------------------------------------- moves

template <class Message>
void WorkerSessions::put_off(Message& m) {
  put_off_[m.client_id].emplace_back([this, m](Now now) mutable { handle(m, now); });
}

template <class Message>
bool WorkerSessions::is_put_off(Message& m) {
  if (!put_off_.contains(m.client_id)) return false;
  put_off(m);
  return true;
}

void WorkerSessions::handle(const MembersChanged& m, Now) {
  alone_ = m.alone;
  all_members_run_ = m.complete && !m.may_resend;
  worker_.broker.publishing().older_nodes().present = m.older_nodes;
  worker_.broker.journal().set_legacy_ids(m.legacy_ids);
  worker_.broker.journal().set_all_members_run(all_members_run_ && !promoting_);
}

/// Each wave of a promotion replays all hints, so their ids are kept even if the primary is no member.
void WorkerSessions::handle(const PlacementChanged& m, Now) {
  failover_pending_ = m.now->any_durable && !m.now->complete;
  promoting_ = m.now->promoting;
  worker_.broker.journal().set_held(m.now->holds_commits);
  worker_.broker.journal().set_all_members_run(all_members_run_ && !promoting_);
}

void WorkerSessions::handle(const ClaimDone& m, Now now) {
  if (worker_.broker.lanes().claim_done(broker::SessionToken(m.token), m.superseded || m.busy, now)) return;
  if (m.busy) return worker_.broker.connecting().claim_failed(broker::SessionToken(m.token), now);
  worker_.broker.connecting().claim_done(broker::SessionToken(m.token), m.superseded, m.left_behind, now);
}

void WorkerSessions::handle(const CheckBinding& m, Now now) {
  BindingChecked result{m.client_id, m.node, m.request};
  if (const broker::Session* session = worker_.broker.transfer().session_or_forwarder(m.client_id)) {
    result.binding = session->username.view() == m.username ? Binding::same_user : Binding::other_user;
    result.username = session->username.str();
    if (session->moving != broker::Moving::leaving && session->has_expired(now.mono))
      result.binding = Binding::no_session;
  }
  worker_.ports.to_control(std::move(result));
}

void WorkerSessions::handle(const ClaimRefused& m, Now now) {
  worker_.broker.connecting().claim_failed(broker::SessionToken(m.token), now, m.why);
}

void WorkerSessions::handle(const SessionKnown& m, Now) {
  worker_.broker.connecting().session_known(broker::SessionToken(m.token));
}

void WorkerSessions::handle(SessionExport& m, Now now) {
  finish_discarding(now);
  broker::SessionTransfer& transfer = worker_.broker.transfer();
  if (std::exchange(m.replaces_will, false) && !frozen_)
    worker_.broker.life().drop_replaced_will(m.client_id);
  if (!m.discard && !put_off_.contains(m.client_id) && !transfer.cancel_inbound_qos2(m.client_id, now)) {
    put_off_.try_emplace(m.client_id);
    cancelling_.push_back(m.client_id);
    worker_.broker.journal().wait(resumer(m.client_id));
  }
  if (is_put_off(m)) return;
  if (const std::size_t bytes = std::exchange(m.measure, false) ? transfer.move_bytes(m.client_id) : 0;
      bytes > m.bytes_max)
    return worker_.ports.to_control(SessionMeasured{std::move(m.client_id), bytes});
  using Streaming = SessionExport::Streaming;
  if (m.streaming == Streaming::next_page ||
      (m.streaming == Streaming::if_long && !m.discard &&
       transfer.begin_stream(m.client_id, m.departure, now, m.bytes_max))) {
    if (!stream_queue(m)) return;
  } else if (!m.discard && !transfer.load_queue(m.client_id)) {
    return put_off(m);
  }
  std::optional<std::string> snapshot;
  if (m.discard) {
    transfer.discard(m.client_id, now);
  } else {
    snapshot = transfer.export_snapshot(m.client_id, now, m.departure);
  }
  const bool durable = transfer.is_durable(m.client_id);
  worker_.ports.to_control(SessionExported{std::move(m.client_id), std::move(snapshot), durable});
}

bool WorkerSessions::stream_queue(SessionExport& m) {
  using Step = broker::BacklogTransfer::Step;
  std::string page;
  const Step step = worker_.broker.transfer().next_page(m.client_id, page, m.bytes_max);
  if (step == Step::reading) put_off(m);
  if (step == Step::page || step == Step::cancelled)
    worker_.ports.to_control(BacklogPageRead{m.client_id, std::move(page),
                                             worker_.broker.transfer().backlogs().last_page_bytes()});
  return step == Step::complete;
}

void WorkerSessions::handle(const CancelBacklogStream& m, Now) {
  if (!frozen_) worker_.broker.transfer().cancel_stream(m.client_id);
}

void WorkerSessions::handle(const StageBacklog& m, Now) {
  if (frozen_) return;
  for (broker::BacklogMessage& message : *m.messages)
    worker_.broker.transfer().backlogs().stage(m.backlog, message.client_id, std::move(message.outgoing));
  worker_.broker.journal().wait([this, id = m.backlog](Now) { worker_.ports.to_control(BacklogStaged{id}); });
}

void WorkerSessions::handle(const DiscardBacklog& m, Now) {
  if (!frozen_) worker_.broker.transfer().backlogs().discard(m.backlog);
}

void WorkerSessions::handle(SessionImport& m, Now now) {
  finish_discarding(now);
  if (is_put_off(m)) return;
  broker::SessionTransfer& transfer = worker_.broker.transfer();
  if (!frozen_ && transfer.stage(m.snapshot, m.backlog, resumer(m.client_id))) return put_off(m);
  if (!transfer.load_for_merge(m.client_id, m.backlog, m.newer)) return put_off(m);
  const auto imported = transfer.import(m.snapshot, now, m.newer, m.clock_ahead, m.backlog);
  if (imported) {
    worker_.ports.to_control(SessionImported{m.client_id, *imported});
    return handle(ContinueMerge{m.client_id}, now);
  }
  transfer.backlogs().discard(m.backlog);
  worker_.log.error("The session of client '{}' was lost in transfer to this node: {}", m.client_id,
                    imported.error().message);
  remove(m.client_id);
}

/// CommitSession and JournalBarrier wait behind it, so the queue's source keeps it until the merge is
/// complete.
void WorkerSessions::handle(const ContinueMerge& m, Now now) {
  if (!worker_.broker.transfer().continue_merge(m.client_id, now)) put_off(m);
}

void WorkerSessions::handle(const SessionRelayed& m, Now now) {
  if (is_put_off(m)) return;
  worker_.broker.transfer().relayed(m.client_id, m.bytes, m.how, now, m.clock_ahead);
}

void WorkerSessions::handle(const SessionCaughtUp& m, Now now) {
  // The former owner has stopped waiting, so the session needs its direct messages now.
  worker_.broker.transfer().staging().finish(m.client_id, now);
  if (is_put_off(m)) return;
  worker_.broker.transfer().caught_up(m.client_id, now);
}

void WorkerSessions::handle(const SessionArrivalOver& m, Now now) {
  worker_.broker.transfer().staging().finish(m.client_id, now);
  if (is_put_off(m)) return;
  worker_.broker.transfer().arrival_over(m.client_id, now);
}

void WorkerSessions::handle(const SessionLeavingOver& m, Now) {
  worker_.broker.transfer().end_leaving(m.client_id);
}

void WorkerSessions::handle(const SessionTakeBack& m, Now now) {
  worker_.broker.transfer().take_back(m.client_id, m.arriving, now);
}

// ---------------------------------------------------------------- shutdown and start

void WorkerSessions::handle(const SendAway& m, Now now) {
  broker::Clients& clients = worker_.broker.clients();
  clients.turn_away(m.turn_away || fenced_ || stopping_);
  clients.send_away(m.count, now, [this](std::size_t sent) {
    const broker::Stats stats = worker_.broker.clients().stats();
    worker_.ports.to_control(SentAway{worker_.self, sent, stats.connections, stats.sessions});
  });
}

void WorkerSessions::handle(const ListMovableSessions& m, Now now) {
  const auto send = [this, m](broker::Clients::Movable sessions, bool last) {
    worker_.ports.to_control(MovableSessions{m.round, std::move(sessions), last});
  };
  worker_.broker.clients().movable_sessions(send, now);
}

void WorkerSessions::handle(const FenceClients& m, Now now) {
  fenced_ = m.on;
  worker_.broker.clients().turn_away(m.on || stopping_);
  if (m.on) worker_.broker.clients().send_away(SIZE_MAX, now, [](std::size_t) {});
}

void WorkerSessions::handle(const PauseClients& m, Now now) {
  if (frozen_) return;
  m.on ? worker_.broker.jobs().finish_all(now) : finish_discarding(now);
  if (!m.on) first_row_ = broker::SessionTransfer::all_rows;
  worker_.broker.clients().pause(m.on, now);
  if (m.on) worker_.broker.lanes().abandon_new(now);
}

void WorkerSessions::handle(const RestoreWill& m, Now) {
  if (!frozen_) worker_.broker.life().restore_will(m.client_id, *m.message, m.delay_s);
}

void WorkerSessions::handle(const ShutDown&, Now now) {
  // A client that connects behind the pass would stay.
  stopping_ = true;
  worker_.broker.clients().turn_away(true);
  worker_.broker.clients().shut_down(now, [this](std::vector<std::string> persistent) {
    clients_gone_ = ClientsGone{worker_.self, std::move(persistent)};
  });
}

void WorkerSessions::report_clients_gone() {
  worker_.ports.to_control(*std::exchange(clients_gone_, std::nullopt));
}

void WorkerSessions::handle(const SnapshotSessions& m, Now now) {
  if (!frozen_) worker_.broker.jobs().finish_all(now);
  frozen_ = true;
  SessionsSnapshotted rested{worker_.self, worker_.broker.transfer().snapshot_for_shutdown(m.count, now)};
  if (rested.sessions.empty() && worker_.broker.journal().begun())
    send_batch(worker_.broker.journal().take_last_batch(now));
  worker_.ports.to_control(std::move(rested));
}

void WorkerSessions::handle(const SessionRestore& m, Now now) {
  const auto restored = worker_.broker.transfer().restore(m.snapshot, m.grace, now);
  if (restored) return;
  worker_.log.error("The session of client '{}' on disk is unreadable: {}", m.client_id,
                    restored.error().message);
  remove(m.client_id);
}

void WorkerSessions::handle(const RestoreEnd&, Now) {
  worker_.ports.to_control(SessionsRestored{worker_.self});
}

// ---------------------------------------------------------------- durable sessions

void WorkerSessions::handle(const JournalOpened& m, Now) {
  restoring_ = m.restoring;
  first_row_ = m.first_row;
  worker_.broker.transfer().begin_journal(m.first_row);
}

void WorkerSessions::handle(const SessionsReplayed& m, Now now) {
  worker_.broker.transfer().restore(*m.sessions, m.grace, now);
}

void WorkerSessions::handle(const ResumeInboundQos2& m, Now now) {
  if (!frozen_) worker_.broker.publishing().resume_inbound_qos2(m.qos2_record, now);
}

void WorkerSessions::handle(const JournalWritten& m, Now now) {
  worker_.broker.life().journal_written(m.batch, now);
}

void WorkerSessions::handle(CommitSession& m, Now) {
  if (is_put_off(m)) return;
  if (!worker_.broker.transfer().is_durable(m.client_id))
    return worker_.ports.to_control(std::move(m.answer));
  worker_.broker.journal().wait(
      [this, answer = std::move(m.answer)](Now) { worker_.ports.to_control(answer); });
}

void WorkerSessions::handle(const SessionCommittedElsewhere& m, Now) {
  worker_.broker.transfer().committed_elsewhere(m.client_id);
}

void WorkerSessions::handle(const PageTurn& m, Now now) {
  if (frozen_) return;
  worker_.broker.transfer().page_in(*m.page, now);
  resume(m.page->client_id, now);
}

void WorkerSessions::tick(Now now) {
  if (broker::Evictions evictions = worker_.broker.take_evictions(); evictions.count != 0)
    worker_.ports.to_control(MessagesEvicted{std::move(evictions)});
  if (const std::uint64_t growth = worker_.broker.take_surplus_growth(); growth != 0) {
    worker_.log.mark(marks::surplus_kept);
    worker_.ports.to_control(SurplusGrew{growth});
  }
  for (const std::string& client_id : std::exchange(cancelling_, {})) resume(client_id, now);
}

/// A message that must still wait is deferred again.
void WorkerSessions::resume(const std::string& client_id, Now now) {
  const auto waiting = put_off_.extract(client_id);
  if (!waiting || frozen_) return;
  for (const auto& go_on : waiting.mapped()) go_on(now);
  retry_barriers(now);
}

std::function<void(Now)> WorkerSessions::resumer(const std::string& client_id) {
  return std::bind_front(&WorkerSessions::resume, this, client_id);
}

void WorkerSessions::retry_barriers(Now now) {
  for (const JournalBarrier barrier : std::exchange(barriers_, {})) handle(barrier, now);
}

void WorkerSessions::handle(const JournalBarrier& m, Now) {
  if (!put_off_.empty() || discarding_) return barriers_.push_back(m);
  worker_.broker.journal().wait([this, m](Now) { worker_.ports.to_control(m); });
}

void WorkerSessions::handle(const ListLongQueues& m, Now now) {
  worker_.broker.publishing().long_queues(m.bytes_min, now, [this](broker::LongQueues found) {
    worker_.ports.to_control(LongQueuesListed{std::move(found)});
  });
}

void WorkerSessions::handle(const TrimSurplus& m, Now now) {
  if (frozen_) return;
  worker_.broker.trim_surplus(m.bytes_max, m.shortage, now, [this, m](broker::Surplus remaining) {
    const SurplusTrimmed answer{remaining};
    if (m.bytes_max == UINT64_MAX) return worker_.ports.to_control(answer);
    worker_.broker.journal().wait([this, answer](Now) { worker_.ports.to_control(answer); });
  });
}

void WorkerSessions::handle(const FullQueues& m, Now) {
  worker_.broker.publishing().set_full_queues(m.filters, m.here);
}

void WorkerSessions::handle(SessionPromoted& m, Now now) {
  finish_discarding(now);
  if (frozen_ || is_put_off(m)) return;
  if (worker_.broker.transfer().stage(m.session, m.backlog, resumer(m.client_id))) return put_off(m);
  if (!worker_.broker.transfer().load_for_merge(m.client_id, m.backlog, m.newer)) return put_off(m);
  for (const broker::InboundQos2Record& qos2_record : m.session->qos2_records)
    worker_.broker.publishing().inherit_inbound_qos2(qos2_record);
  worker_.broker.transfer().promote_replica(*m.session, m.newer, now, m.backlog);
  worker_.ports.to_control(SessionImported{m.client_id, true});
  handle(ContinueMerge{m.client_id}, now);
}

void WorkerSessions::handle(const DiscardRestored&, Now now) {
  if (frozen_) return;
  worker_.broker.jobs().finish_all(now);
  discarding_ = true;
  const auto done = [this](Now at) {
    discarding_ = false;
    retry_barriers(at);
  };
  worker_.broker.jobs().run(
      discarding_job, broker::followed_by(worker_.broker.transfer().discard_restored(first_row_), done), now);
}

void WorkerSessions::finish_discarding(Now now) {
  if (discarding_) worker_.broker.jobs().finish(discarding_job, now);
}

void WorkerSessions::handle(const HoldForRestored& m, Now now) {
  finish_discarding(now);
  if (!frozen_) worker_.broker.transfer().hold_for_restored(m.on, now);
}

void WorkerSessions::handle(const KeepExpired& m, Now) {
  worker_.broker.life().keep_expired(m.on);
}

void WorkerSessions::handle(const AssignWills& m, Now now) {
  finish_discarding(now);
  if (!frozen_)
    worker_.broker.life().assign_wills(m.to_peers ? broker::WillOwner::peers : broker::WillOwner::session,
                                       now);
}

void WorkerSessions::handle(const ExpectDuplicates& m, Now) {
  worker_.broker.dispatcher().expect_duplicates(m.ids);
}

void WorkerSessions::end_of_turn(Now now) {
  broker::SessionJournal& journal = worker_.broker.journal();
  if (journal.batch_is_due(now)) send_batch(journal.take_batch(now));
  if (!journal.wants_pages()) return;
  for (broker::QueuePage& page : journal.take_wanted_pages())
    worker_.ports.to_control(PageTurn{worker_.self, std::make_shared<broker::QueuePage>(std::move(page))});
}

void WorkerSessions::send_batch(broker::JournalBatch batch) {
  batch.stream_bytes = worker_.broker.streams().local().sizes();
  worker_.ports.to_control(
      JournalChanges{worker_.self, std::make_shared<broker::JournalBatch>(std::move(batch))});
}

}  // namespace meshmq::node
