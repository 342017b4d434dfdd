#pragma once
// What the pieces of SessionCopies have in common.

#include <string>

#include "base/random.hpp"
#include "node/copies/copy_wire.hpp"
#include "node/sessions/journal_store.hpp"

namespace meshmq::node {

struct CopyContext {
  const Config& config;
  ControlPorts& ports;
  cluster::Cluster& cluster;
  JournalStore& journal;
  const Logger log;
  Random random;
  /// The node's report is outdated, and so is what follows from all reports.
  bool changed = true;

  bool knows_copies(const std::string& node) const {
    return cluster.running(node) && cluster.has_feature(node, cluster::wire::feature_copies);
  }
  void send(const std::string& node, const copy_wire::Frame& frame) {
    if (knows_copies(node)) (void)cluster.send_message(node, encode(frame));
  }
  void broadcast(const copy_wire::Frame& frame) {
    for (const std::string& node : cluster.membership().others()) send(node, frame);
  }
};

}  // namespace meshmq::node
