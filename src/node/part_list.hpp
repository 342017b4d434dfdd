#pragma once
// Calls the parts of the control thread in their fixed order.

#include <map>
#include <vector>

#include "base/log.hpp"
#include "base/time.hpp"
#include "node/contract/control_part.hpp"

namespace meshmq::node {

/// Thread rule: one owner.
class PartList {
 public:
  /// `parts` must contain every FrameOwner exactly once.
  PartList(std::vector<ControlPart*> parts, Logger log);

  /// Passes an event to all parts, and a frame to its owner only.
  void pass_on(const PeerEvent& event, Now now) const;
  void tick(Now now) const;
  // --- the parts' two phases at the end of an iteration
  void write_rows(Now now) const;
  /// True: a part has more to answer in the next iteration.
  [[nodiscard]] bool answer_waiting(Now now) const;

 private:
  void pass_on_frame(const std::string& node, std::string_view bytes, Now now) const;

  const std::vector<ControlPart*> parts_;
  std::map<FrameOwner, ControlPart*> owners_;
  const Logger log_;
};

}  // namespace meshmq::node
