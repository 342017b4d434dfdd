#include "node/sessions/moves/worker_move_preparation.hpp"

#include <algorithm>

#include "base/hash.hpp"
#include "broker/transfer/session_transfer.hpp"

namespace meshmq::node {

std::uint64_t WorkerMovePreparation::last_number(Slot slot, std::string_view client_id) {
  const cluster::ForwardSender& sender = links_.sender(slot);
  Publishers& index = publishers_[slot];
  if (index.last_numbers.size() > 2 * sender.unacknowledged()) index = {};
  sender.for_each_unacknowledged(index.indexed_until, [&](std::uint64_t number, const auto& queued) {
    if (queued.message) index.last_numbers[hash_bytes(queued.message->publisher())] = number;
  });
  index.indexed_until = sender.last_number();
  const auto it = index.last_numbers.find(hash_bytes(client_id));
  return it == index.last_numbers.end() ? 0 : it->second;
}

void WorkerMovePreparation::handle(const DescribeSession& m, Now) {
  Waiting& waiting = waiting_.emplace_back(Waiting{m});
  for (const auto& [slot, index] : publishers_) {
    if (links_.usable(slot)) waiting.numbers[slot] = last_number(slot, m.client_id);
  }
}

/// A node that is down is left to MoveGate, which waits until it is fenced or has got its messages.
void WorkerMovePreparation::answer_waiting() {
  const auto is_unconfirmed = [this](const auto& last) {
    return links_.usable(last.first) && links_.sender(last.first).first_unacknowledged() <= last.second;
  };
  std::erase_if(waiting_, [&](const Waiting& waiting) {
    if (std::ranges::any_of(waiting.numbers, is_unconfirmed)) return false;
    const DescribeSession& m = waiting.request;
    worker_.ports.to_control(
        SessionDescribed{m.node, m.request, worker_.broker.transfer().expected().describe(m.client_id)});
    return true;
  });
}

void WorkerMovePreparation::handle(const ExpectSession& m, Now now) {
  const auto routed = [this, request = m.request] { worker_.ports.to_control(SessionExpected{request}); };
  worker_.broker.transfer().expected().expect(m.client_id, m.subscriptions, routed, now);
}

void WorkerMovePreparation::handle(const PeerDown& m, Now) {
  publishers_.erase(m.slot);
  worker_.broker.transfer().expected().forget_origin(static_cast<std::uint16_t>(m.slot.value));
}

}  // namespace meshmq::node
