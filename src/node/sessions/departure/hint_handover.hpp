#pragma once
// Gives one worker's hints to another node before this node stops or leaves.

#include <cstdint>
#include <optional>
#include <vector>

#include "node/contract/worker_context.hpp"
#include "node/forwarding/hinted_handoff.hpp"
#include "node/shared/group_hints.hpp"

namespace meshmq::node {

/// The successor treats them like the hints of a promoted replica. Hints for nodes are copied, because
/// sessions recognize duplicates. Hints for groups are moved, because two members would not. Thread rule: one
/// owner.
class HintHandover {
 public:
  HintHandover(const WorkerContext& worker, ForwardLinks& links, HintedHandoff& handoff, GroupHints& groups)
      : worker_(worker), links_(links), handoff_(handoff), groups_(groups) {}

  void begin(const HandOverHints& request, Now now);
  bool is_active() const { return request_.has_value(); }
  /// Ends in HintsHandedOver, unless the successor fails.
  void advance(Now now);

 private:
  void send(Now now);
  void cancel(Now now);

  const WorkerContext worker_;
  ForwardLinks& links_;
  HintedHandoff& handoff_;
  GroupHints& groups_;
  std::optional<HandOverHints> request_;
  TimePoint begun_{};
  std::optional<std::uint64_t> last_number_;  ///< on the link, once all is sent; 0: there was nothing
  std::vector<broker::JournalHint> moved_;
};

}  // namespace meshmq::node
