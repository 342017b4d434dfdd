#include "node/forwarding/publish_waits.hpp"

#include "base/assert.hpp"
#include "broker/channel/publish/publishing.hpp"

namespace meshmq::node {

/// A refusal waits for the rest too: some publishers are acknowledged although their message is not retained.
void PublishWaits::conclude(Pending::iterator it) {
  const PendingPublish pending = it->second;
  if (pending.confirmations + pending.commits + pending.retained + pending.delayed != 0) return;
  const broker::PublishToken token(it->first);
  pending_.erase(it);
  if (pending.refusal == broker::PublishRefusal::none) return worker_.broker.publishing().settled(token);
  worker_.broker.publish_refused(token, pending.refusal, now_);
}

void PublishWaits::add_nodes(Token token, std::uint32_t nodes) {
  const auto it = pending_.find(token);
  if (it != pending_.end() && it->second.confirmations != 0) it->second.confirmations += nodes;
}

void PublishWaits::confirm(Token token) {
  const auto it = pending_.find(token);
  // A confirmation may come after its time-out.
  if (it == pending_.end() || it->second.confirmations == 0) return;
  --it->second.confirmations;
  conclude(it);
}

void PublishWaits::retained(const Retained& m) {
  const auto it = pending_.find(m.token);
  MESHMQ_ASSERT(it != pending_.end() && it->second.retained != 0,
                "a publish waits for its retained messages");
  PendingPublish& pending = it->second;
  --pending.retained;
  // If the journal is late too, its rule applies: an MQTT 3 publisher gets no answer.
  const bool journal_decides =
      m.refusal == broker::PublishRefusal::disk && (pending.commits != 0 || pending.journal_was_late);
  if (pending.refusal == broker::PublishRefusal::none && !journal_decides) pending.refusal = m.refusal;
  conclude(it);
}

void PublishWaits::delayed(const DelayDone& m) {
  const auto it = pending_.find(m.token);
  MESHMQ_ASSERT(it != pending_.end() && it->second.delayed != 0, "a publish waits for its delayed messages");
  if (m.overdue) return worker_.broker.publishing().overdue(broker::PublishToken(m.token), m.refusal);
  --it->second.delayed;
  if (it->second.commits != 0) worker_.log.mark(marks::delayed_copy_stored_first);
  if (m.refusal != broker::PublishRefusal::none) it->second.refusal = m.refusal;
  conclude(it);
}

void PublishWaits::wait_for_handoff(Token token, Now now) {
  ++pending_for(token, now).commits;
  worker_.broker.journal().wait([this, token](Now) { committed(token); });
}

void PublishWaits::committed(Token token) {
  const auto it = pending_.find(token);
  MESHMQ_ASSERT(it != pending_.end() && it->second.commits != 0, "a publish waits until its last commit");
  --it->second.commits;
  conclude(it);
}

void PublishWaits::time_out(Pending::iterator it, Now now) {
  const Token token = it->first;
  PendingPublish& pending = it->second;
  const bool journal_is_late = pending.commits != 0;
  if (journal_is_late && worker_.broker.journal().is_held()) {
    deadlines_.emplace_back(now.mono + worker_.config.forward_ack_wait, token);
    return;
  }
  pending.journal_was_late = pending.journal_was_late || journal_is_late;
  if (std::exchange(pending.confirmations, 0) != 0 && handoff_.save_overdue(now)) {
    wait_for_handoff(token, now);
    if (!journal_is_late) deadlines_.emplace_back(now.mono + worker_.config.forward_ack_wait, token);
  }
  if (journal_is_late) return worker_.broker.publishing().overdue(broker::PublishToken(token));
  conclude(it);
}

void PublishWaits::tick(Now now) {
  while (!deadlines_.empty()) {
    const auto [deadline, token] = deadlines_.front();
    const auto it = pending_.find(token);
    if (it != pending_.end() && deadline > now.mono) return;
    deadlines_.pop_front();
    if (it != pending_.end()) time_out(it, now);
  }
}

}  // namespace meshmq::node
