#pragma once
// The other end of sinks and bridges in the combined mode: slow at times, down at times.

#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "node/contract/sink_port.hpp"
#include "rule/contract/record.hpp"
#include "sim/client.hpp"
#include "sim/combined/plan.hpp"
#include "sim/process.hpp"

namespace meshmq::sim {

/// The rules and resources of the plan's features.
rule::Definitions definitions_of(const Plan& plan, bool corrected = false);

/// One process's connections to the destinations.
class Destinations final : public node::SinkPort {
 public:
  struct Listener {
    /// Decides the outcome of one record.
    std::function<rule::Outcome(const std::string& resource, std::string_view key, MessageId)> offered;
    std::function<Micros()> delay;
  };

  Destinations(Scheduler& scheduler, const std::shared_ptr<Process>& process, Listener listener)
      : scheduler_(scheduler), process_(process), listener_(std::move(listener)) {}

  bool is_open(const std::string& resource) const { return open_.contains(resource); }

  void open(const rule::Resource& resource) override { open_.insert(resource.id); }
  void close(const std::string& resource) override { open_.erase(resource); }
  void write(node::SinkWriteId id, const std::string& resource, node::SinkWrite work) override;

 private:
  Scheduler& scheduler_;
  std::weak_ptr<Process> process_;
  Listener listener_;
  std::set<std::string> open_;
};

}  // namespace meshmq::sim
