#pragma once
// The sinks of one node: creates their lanes, runs those that are here, and bounds their backlogs.

#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "broker/contract/queues/backlog.hpp"
#include "node/integration/backlog_limits.hpp"
#include "node/integration/definition_table.hpp"
#include "node/integration/integration_context.hpp"
#include "node/integration/lane_creation.hpp"
#include "node/integration/sink_writer.hpp"

namespace meshmq::node {

void tell_worker(ControlPorts& ports, WorkerIndex worker, IntegrationCommand command);
void tell_all_workers(const IntegrationContext& context, IntegrationCommand command);

/// The node that has a lane writes its records. There is no election: lanes move as sessions do,
/// and a node creates one only if the session directory has none. Thread rule: one owner.
class Sinks {
 public:
  Sinks(const IntegrationContext& context, const DefinitionTable& definitions, RuleMeters& meters);

  void handle(LanesListed& m, Now now);
  void handle(LaneBatch& m, Now now);
  /// Starts and stops writers, and tells the workers, after resources or lanes have changed.
  void update(Now now);
  void definitions_changed() { shared_.corrections.catalog_changed(); }
  void tick(Now now);
  BacklogLimits& limits() { return limits_; }
  /// A member that is not known to be newer than 0.2; empty if there is none.
  std::string older_member() const;

  void set_port(SinkPort& port) { shared_.port = &port; }
  void written(SinkWriteId id, rule::BatchResult result, Now now);
  void set_connected(std::string_view resource, bool connected, std::string error, Now now);
  /// nullptr if the resource is not defined and has no lane on this node.
  SinkWriter* find(std::string_view resource);
  std::vector<SinkStatus> statuses(Now now) const;
  /// See IntegrationPart.
  bool drain_lane(const std::string& lane, Now now);
  bool drain_all(Now now);
  void discard_backlog(std::string_view resource);
  broker::Backlog dead_letters(std::string_view resource) const;

 private:
  SinkWriter& writer(std::string_view resource);
  void tell_lane(const std::string& lane, IntegrationCommand command);
  void send_plans(bool always);
  std::vector<std::string> failing() const;
  void create_missing_lanes(Now now);
  void create_dead_letter_lanes();
  void end_unused_lanes(Now now);
  void measure_backlogs();
  void limit_backlogs();
  void update_alarms(Now now);

  const IntegrationContext context_;
  const DefinitionTable& definitions_;
  SinkContext shared_;
  std::map<std::string, SinkWriter, std::less<>> writers_;  ///< by resource
  std::map<WorkerIndex, std::vector<std::string>> lanes_of_;
  std::map<std::string, LaneState> lanes_;
  LaneCreation creation_;
  std::map<std::string, TimePoint> unused_since_;
  BacklogLimits limits_;
  std::set<std::string> full_;  ///< lanes
  std::vector<std::string> told_failing_;
  std::map<std::string, TimePoint, std::less<>> failing_since_;
  std::set<std::string> alarms_;
  bool active_ = false;
  bool is_copy_ = false;
  bool is_stopping_ = false;
};

}  // namespace meshmq::node
