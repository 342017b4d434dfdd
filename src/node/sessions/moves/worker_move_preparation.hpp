#pragma once
// The worker's side of MovePreparation.

#include <cstdint>
#include <map>
#include <unordered_map>
#include <vector>

#include "node/contract/worker_context.hpp"
#include "node/forwarding/forward_links.hpp"

namespace meshmq::node {

/// A session is described only when the other nodes have confirmed what its client has published here, which
/// its messages on the next node would otherwise overtake. Thread rule: one owner.
class WorkerMovePreparation {
 public:
  WorkerMovePreparation(const WorkerContext& worker, const ForwardLinks& links)
      : worker_(worker), links_(links) {}

  void handle(const DescribeSession& m, Now now);
  void handle(const ExpectSession& m, Now now);
  void handle(const PeerUp& m, Now) { publishers_[m.slot] = {}; }
  void handle(const PeerDown& m, Now now);
  void end_of_turn() {
    if (!waiting_.empty()) [[unlikely]]
      answer_waiting();
  }

 private:
  /// An index of one link's unconfirmed messages. It is built on demand, so that publishing costs nothing.
  struct Publishers {
    std::uint64_t indexed_until = 0;
    std::unordered_map<std::uint64_t, std::uint64_t> last_numbers{};  ///< by the hash of the client id
  };
  struct Waiting {
    DescribeSession request;
    std::map<Slot, std::uint64_t> numbers{};
  };

  /// 0: the client has no unconfirmed message on that link.
  std::uint64_t last_number(Slot slot, std::string_view client_id);
  void answer_waiting();

  const WorkerContext worker_;
  const ForwardLinks& links_;
  std::map<Slot, Publishers> publishers_;
  std::vector<Waiting> waiting_;
};

}  // namespace meshmq::node
