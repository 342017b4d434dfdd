#pragma once
// What the parts of SessionReplication share.

#include <string>

#include "base/random.hpp"
#include "node/replication/replica_wire.hpp"
#include "node/sessions/store/journal_store.hpp"

namespace meshmq::node {

struct ReplicationContext {
  const Config& config;
  ControlPorts& ports;
  cluster::Cluster& cluster;
  JournalStore& journal;
  const Logger log;
  Random random;
  /// This node's report, and the decisions derived from all reports, need updating.
  bool changed = true;

  /// For one iteration of the event loop.
  Budget slice() const { return Budget(config.broker.paging.bulk.messages); }
  bool supports_replicas(const std::string& node) const {
    return cluster.running(node) && cluster.has_feature(node, cluster::wire::feature_copies);
  }
  void send(const std::string& node, const replica_wire::Frame& frame) {
    if (supports_replicas(node)) (void)cluster.send_message(node, encode(frame));
  }
  void broadcast(const replica_wire::Frame& frame) {
    for (const std::string& node : cluster.membership().others()) send(node, frame);
  }
};

}  // namespace meshmq::node
