#pragma once
// [cluster.partition_handling = pause_minority] A session moves only while no link is in doubt.

#include <cstdint>
#include <deque>
#include <functional>
#include <string>

#include "node/sessions/moves/flush_barriers.hpp"

namespace meshmq::node {

/// Both ends of a broken link keep serving for a few seconds. A session that moved then would overtake the
/// messages that are stuck on that link. Each side of a move therefore first waits for a flush barrier from
/// all nodes that are not fenced. Thread rule: one owner.
class MoveGate {
 public:
  MoveGate(const cluster::Cluster& cluster, FlushBarriers& barriers)
      : cluster_(cluster), barriers_(barriers) {}

  void wait(const std::string& node, std::function<void(Now)> pass);
  void peer_down(const std::string& node);
  /// True if anything has passed.
  bool open(Now now);

 private:
  struct Waiting {
    std::string node;
    std::uint64_t round = 0;
    std::function<void(Now)> pass;
  };

  const cluster::Cluster& cluster_;
  FlushBarriers& barriers_;
  std::deque<Waiting> waiting_;
  bool unsettled_ = false;
};

}  // namespace meshmq::node
