#include "node/sessions/moves/move_gate.hpp"

#include <utility>

#include "cluster/members/quorum.hpp"

namespace meshmq::node {

void MoveGate::wait(const std::string& node, std::function<void(Now)> pass) {
  waiting_.push_back({node, barriers_.ask(), std::move(pass)});
}

void MoveGate::peer_down(const std::string& node) {
  std::erase_if(waiting_, [&](const Waiting& one) { return one.node == node; });
}

bool MoveGate::open(Now now) {
  if (waiting_.empty()) return false;
  const bool was_unsettled = std::exchange(unsettled_, !cluster_.quorum().settled());
  if (unsettled_) return false;
  // Earlier rounds may have skipped a node that is back.
  if (was_unsettled) {
    for (Waiting& one : waiting_) one.round = barriers_.ask();
  }
  const bool any = barriers_.has_passed(waiting_.front().round);
  while (!waiting_.empty() && barriers_.has_passed(waiting_.front().round)) {
    const Waiting first = std::move(waiting_.front());
    waiting_.pop_front();
    first.pass(now);
  }
  // A barrier can be lost with a link.
  if (!waiting_.empty()) barriers_.ask();
  return any;
}

}  // namespace meshmq::node
