#pragma once
// The free disk space of this node and its peers.

#include <map>
#include <string>
#include <string_view>

#include "cluster/cluster.hpp"
#include "node/contract/peer_event.hpp"
#include "node/sessions/store/free_space.hpp"

namespace meshmq::node {

/// A node that has plenty of space sends nothing, like one of an earlier version. Thread rule: one owner.
class SpaceReports {
 public:
  explicit SpaceReports(cluster::Cluster& cluster) : cluster_(cluster) {}

  void announce(FreeSpace own);
  void receive(const std::string& node, std::string_view frame);
  void peer(const PeerEvent& event);
  const std::map<std::string, FreeSpace>& of_peers() const { return peers_; }

 private:
  void tell(const std::string& node);

  cluster::Cluster& cluster_;
  FreeSpace told_;
  std::map<std::string, FreeSpace> peers_;
};

}  // namespace meshmq::node
