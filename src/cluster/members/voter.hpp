#pragma once
// One node's votes on the leases of all nodes. Why: ADR 26.

#include <map>
#include <string>
#include <vector>

#include "base/time.hpp"
#include "cluster/contract/wire.hpp"

namespace meshmq::cluster {

/// Never has a vote for a node and a promise to deny that node outstanding at the same time. Thread rule: one
/// owner.
class Voter {
 public:
  /// `hold`: how long the votes of this node's previous process may still count.
  explicit Voter(Duration hold) : hold_(hold) {}

  wire::LeaseReply vote(const std::string& node, const wire::LeaseRequest& request, TimePoint now);
  /// The node no longer competes with others. What it has been promised still holds.
  void withdraw(const std::string& node, TimePoint now) { of(node, now).competes_until = {}; }
  /// The active nodes that have asked for a vote just now.
  std::vector<std::string> heard(TimePoint now) const;

 private:
  struct Candidate {
    TimePoint granted_until{};
    TimePoint competes_until{};
    wire::LeaseRequest request{};
    std::vector<std::string> denied{};  ///< promised to it, until `granted_until`
  };

  Candidate& of(const std::string& node, TimePoint now);
  bool is_denied(const std::string& node, TimePoint now) const;
  bool is_preferred(const std::string& node, TimePoint now) const;

  Duration hold_;
  std::map<std::string, Candidate> candidates_;
};

}  // namespace meshmq::cluster
