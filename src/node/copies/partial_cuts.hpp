#pragma once
// Two nodes that do not hear each other, while a third one hears both.

#include <map>
#include <string>
#include <vector>

#include "node/copies/absences.hpp"
#include "node/copies/copy_census.hpp"

namespace meshmq::node {

/// Sessions come to a node behind such a cut, and publishers here never learn their routes. That node
/// notices first, the others repeat its report, and this one keeps every message for it. Thread rule: one
/// owner.
class PartialCuts {
 public:
  /// Nodes notice a crash or a start within this time of each other.
  static constexpr Duration agreement_wait{200};
  /// A cut counts for so long after its last report: the reporter may have died.
  static constexpr Duration echo_wait = std::chrono::seconds(1);

  PartialCuts(CopyContext& context, const CopyCensus& census, Absences& absences)
      : context_(context), census_(census), absences_(absences) {}

  void review(Now now);
  /// The cuts of this node, and those that its peers report of themselves.
  const Cuts& known() const { return known_; }
  /// Members whose routes do not come here.
  std::vector<std::string> unheard() const;

 private:
  Cuts own_cuts(Now now);
  bool may_wake(const std::string& node) const;

  CopyContext& context_;
  const CopyCensus& census_;
  Absences& absences_;
  Cuts known_;
  std::map<std::string, TimePoint> unheard_;  ///< until when
};

}  // namespace meshmq::node
