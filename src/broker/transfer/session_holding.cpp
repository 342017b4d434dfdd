// Holds what other nodes have buffered for restored and promoted sessions, until all buffers have arrived.

#include <utility>

#include "broker/transfer/session_transfer.hpp"

namespace meshmq::broker {

void SessionTransfer::hold_for_restored(bool on, Now now) {
  holding_.restored = on;
  if (!on) release_all_held(now);
}

bool SessionTransfer::hold(Session& session, Outgoing outgoing, Now now) {
  if (holding_.copies >= buffered_max || holding_.bytes >= held_bytes_max) {
    world_.log.warning("Too many buffered messages to merge by time: they are queued as they arrive");
    release_all_held(now);
    holding_.restored = false;
    holding_.paused_until = now.mono + buffering_max;
  }
  if (now.mono < holding_.paused_until) return false;
  if (world_.journal.is_repetition(session, outgoing)) return true;
  std::unique_ptr<HeldMessages>& held = session.arrival->held;
  if (!held) {
    held = std::make_unique<HeldMessages>();
    holding_.client_ids.push_back(session.client_id.str());
  }
  if (held->contains(outgoing)) {
    world_.journal.wait_for_original_commit();
    return true;
  }
  ++holding_.copies;
  const std::uint64_t id = outgoing.message->id();
  if (std::exchange(holding_.last_id, id) != id) holding_.bytes += outgoing.message->footprint();
  world_.journal.queue(session, outgoing, true);
  held->add(std::move(outgoing));
  return true;
}

void SessionTransfer::release_held(Session& session, Now now) {
  if (!session.arrival || !session.arrival->held) return;
  for (Outgoing& outgoing : std::move(*std::exchange(session.arrival->held, nullptr)).merged()) {
    world_.journal.drop(session, outgoing);
    outgoing.row = 0;
    world_.delivery.deliver_late(session, std::move(outgoing), now);
  }
}

void SessionTransfer::release_all_held(Now now) {
  for (const std::string& client_id : holding_.client_ids) {
    if (Session* session = world_.sessions.find(client_id)) release_held(*session, now);
  }
  forget_released();
}

/// The limits apply anew once no session holds anything.
void SessionTransfer::forget_released() {
  for (std::vector<std::string>& ids = holding_.client_ids; !ids.empty(); ids.pop_back()) {
    const Session* session = world_.sessions.find(ids.back());
    if (session != nullptr && session->arrival && session->arrival->held) return;
  }
  holding_ = {.restored = holding_.restored, .paused_until = holding_.paused_until};
}

}  // namespace meshmq::broker
