#include "node/forwarding/publish_waits.hpp"

#include "base/assert.hpp"
#include "broker/channel/publishing.hpp"

namespace meshmq::node {

void PublishWaits::conclude(Pending::iterator it) {
  if (it->second.confirmations != 0 || it->second.commits != 0) return;
  const broker::PublishToken token(it->first);
  pending_.erase(it);
  worker_.broker.publishing().settled(token);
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

void PublishWaits::retained(const Retained& m, Now now) {
  if (const auto it = pending_.find(m.token); it != pending_.end()) it->second.retaining = false;
  if (m.refusal == broker::PublishRefusal::none) return confirm(m.token);
  worker_.broker.publish_refused(broker::PublishToken(m.token), m.refusal, now);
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
  // If the journal is late too, its rule applies: an MQTT 3 publisher gets no answer.
  if (pending.retaining && !journal_is_late) {
    pending_.erase(it);
    return worker_.broker.publish_refused(broker::PublishToken(token), broker::PublishRefusal::disk, now);
  }
  pending.retaining = false;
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
