#pragma once
// Rules and sinks on the control thread, as operators and the shell use them.

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "base/time.hpp"
#include "broker/contract/queues/backlog.hpp"
#include "mqtt/message.hpp"
#include "node/contract/sink_port.hpp"
#include "node/integration/status.hpp"
#include "rule/catalog/catalog.hpp"

namespace meshmq::node {

/// Definitions are cluster-wide. Counters and sink states are this node's own, and at most a tick old. Thread
/// rule: one owner.
class Integration {
 public:
  virtual ~Integration() = default;

  // --- definitions
  virtual const rule::Catalog& catalog() const = 0;
  /// Checks and stores a definition, or replaces the one with its id. Refused for an id that a configuration
  /// file defines, and until every member supports rules. OperatorWrites tells when the change is durable.
  virtual Result<void> put(const rule::Resource& resource, Now now) = 0;
  virtual Result<void> put(const rule::SharedAction& action, Now now) = 0;
  virtual Result<void> put(const rule::Rule& rule, Now now) = 0;
  /// Refused while an enabled rule uses it. The backlog of a resource stays until discard_backlog().
  virtual Result<void> remove(rule::DefinitionKind kind, std::string_view id, Now now) = 0;
  /// The definitions in this node's configuration. They apply on all nodes, as long as any member has them.
  virtual void set_configured(rule::Definitions definitions, Now now) = 0;
  /// Whether the configuration of some member defines it.
  virtual bool is_configured(rule::DefinitionKind kind, std::string_view id) const = 0;
  /// Why a stored rule does not run; empty if it does, or is disabled.
  virtual std::string problem(std::string_view rule_id) const = 0;
  /// The ids of the enabled rules whose FROM matches this topic.
  virtual std::vector<std::string> rules_for(std::string_view topic) const = 0;

  // --- counters and states
  virtual RuleCounters counters(std::string_view rule_id) const = 0;
  virtual void reset_counters(std::string_view rule_id) = 0;
  virtual SparkplugCounters sparkplug_counters() const = 0;
  /// All resources, and the backlogs on this node whose resource no longer exists. Sorted by id.
  virtual std::vector<SinkStatus> sinks(Now now) const = 0;
  /// Erases the records that wait in this node's lanes of the resource.
  virtual void discard_backlog(std::string_view resource) = 0;
  /// For QueueControl::ask(). They cannot be requeued unless the resource is defined.
  virtual broker::Backlog dead_letters(std::string_view resource) const = 0;
  /// Lists, retries or skips the records that block keys in this node's lanes.
  virtual BlockingReply ask_blocking(std::string_view resource, const BlockingRequest& request, Now now) = 0;
  /// Connects again, and ends any backoff.
  virtual void restart(std::string_view resource, Now now) = 0;

  // --- from the shell: see SinkPort
  virtual void set_sink_port(SinkPort& port) = 0;
  virtual void written(SinkWriteId id, rule::BatchResult result, Now now) = 0;
  virtual void set_connected(std::string_view resource, bool connected, std::string error, Now now) = 0;
  /// A message that a bridge has received. With a `source` (`mqtt:name`) only rules see it; otherwise it is
  /// published, but never sent back to this resource. `done(true)`: it is committed and may be acknowledged.
  virtual void receive(std::string_view resource, std::string_view source, const mqtt::MessagePtr& message,
                       std::function<void(bool)> done, Now now) = 0;
};

}  // namespace meshmq::node
