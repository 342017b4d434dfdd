#pragma once
// What the control thread's rules and sinks need from the rest of the node.

#include <functional>

#include "base/log.hpp"
#include "node/contract/alarms.hpp"
#include "node/contract/config.hpp"
#include "node/contract/fwd.hpp"

namespace meshmq::node {

class SessionDirectory;
class SharedTables;
class StoreLimit;

struct IntegrationContext {
  const Config& config;
  ControlPorts& ports;
  cluster::Cluster& cluster;
  SharedTables& tables;
  SharedWriter& writer;
  const SessionDirectory& directory;
  StoreLimit& store_limit;
  Alarms& alarms;
  Logger log;
  /// The node has its stored data and that of its peers, and knows that its restored sessions are its own.
  std::function<bool()> is_ready;
  /// It is being evacuated or stopped.
  std::function<bool()> is_leaving;
  /// Its data are a restored copy, so its sinks and bridges belong to the original.
  std::function<bool()> is_copy;
};

}  // namespace meshmq::node
