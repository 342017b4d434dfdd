#pragma once
// Decides which node creates a missing lane of a sink, a queue or a stream.

#include <map>
#include <string>
#include <vector>

#include "node/integration/integration_context.hpp"

namespace meshmq::node {

/// There is no election. All nodes compute the same first choice among the running nodes, and that node
/// creates the lane at once. Any other node does so after `wait`, in case the first choice does not. If two
/// nodes create a lane, the two are merged as sessions are. Thread rule: one owner.
class LaneCreation {
 public:
  static constexpr Duration wait = std::chrono::seconds(2);

  /// `context` must outlive this object. Only peers with `feature` can be the first choice; 0 allows all.
  explicit LaneCreation(const IntegrationContext& context, std::uint64_t feature = 0)
      : context_(context), feature_(feature) {}

  /// Returns whether no node has the lane. The first time that it is missing, the wait begins.
  bool check_missing(const std::string& lane, Now now);
  /// Like check_missing(), but returns whether this node must create the lane now. The lanes of one `group`
  /// go to consecutive nodes by their `index`.
  bool is_due(const std::string& lane, std::string_view group, std::size_t index, Now now);
  std::vector<std::string> missing() const;
  /// Ends the wait for lanes that are no longer wanted.
  void forget(const std::string& lane) { missing_since_.erase(lane); }
  template <class Predicate>
  void forget_if(Predicate is_unwanted) {
    std::erase_if(missing_since_, [&](const auto& item) { return is_unwanted(item.first); });
  }

 private:
  const IntegrationContext& context_;
  const std::uint64_t feature_;
  std::map<std::string, TimePoint> missing_since_;
};

}  // namespace meshmq::node
