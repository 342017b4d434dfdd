#pragma once
// Alarms that name another node: it is unreachable, or the link to it is congested.

#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/log.hpp"
#include "cluster/cluster.hpp"
#include "node/contract/alarms.hpp"
#include "node/contract/control_part.hpp"
#include "node/contract/messages.hpp"

namespace meshmq::node {

/// Thread rule: one owner.
class PeerAlarms final : public ControlPart {
 public:
  /// A member that this process has not met yet may be starting or joining.
  static constexpr Duration first_contact_wait = std::chrono::seconds(15);

  PeerAlarms(const cluster::Cluster& cluster, Alarms& alarms, Logger log)
      : cluster_(cluster), alarms_(alarms), log_(log) {}

  void handle(SlowLinks& m, Now) { slow_[m.worker] = std::move(m.nodes); }
  void handle(FullBuffers& m, Now) { full_[m.worker] = std::move(m.nodes); }
  void peer(const PeerEvent& event, Now now) override;
  void tick(Now now) override;

 private:
  struct Absence {
    TimePoint since{};
    bool reported = false;
  };

  void report_absent(Now now);
  void report_slow(Now now);
  void report_full(Now now);
  void raise(const std::string& name, const std::string& text, Now now);

  const cluster::Cluster& cluster_;
  Alarms& alarms_;
  const Logger log_;
  std::map<std::string, Absence> absent_;
  std::map<WorkerIndex, std::vector<std::string>> slow_;
  std::map<WorkerIndex, std::vector<std::string>> full_;
  std::set<std::string> raised_;
};

}  // namespace meshmq::node
