#pragma once
// What becomes of this node's access entries when it joins a cluster.

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/log.hpp"
#include "cluster/cluster.hpp"
#include "cluster/discovery/discovery.hpp"
#include "node/access/access_admin.hpp"
#include "node/contract/control_part.hpp"
#include "node/tables/durable_tables.hpp"
#include "node/tables/shared_tables.hpp"

namespace meshmq::node {

/// Of two rows the later one wins, and that is usually the new node's. A lone node that joins several members
/// therefore backdates its rows before any peer can request them, unless discovery knows better
/// (cluster::JoinPrecedence). In other joins either side may be production, so the outcome is only reported.
/// Thread rule: one owner.
class JoinConflicts final : public ControlPart {
 public:
  JoinConflicts(const cluster::Cluster& cluster, const cluster::Discovery& discovery, SharedTables& tables,
                DurableTables& durable, AccessAdmin& access, Logger log)
      : cluster_(cluster),
        discovery_(discovery),
        tables_(tables),
        durable_(durable),
        access_(access),
        log_(log) {}

  /// The entries that the last join has replaced here, and those that it has brought to the cluster.
  std::vector<std::string> warnings() const { return before_.empty() ? warnings_ : compare(); }

  void peer(const PeerEvent&, Now now) override { follow_membership(now); }
  void write_rows(Now now) override;
  void tick(Now now) override;

 private:
  struct Version {
    cluster::RowStamp stamp;
    std::uint64_t value_hash = 0;
  };
  using Versions = std::map<std::string, Version, std::less<>>;

  void follow_membership(Now now);
  void yield_dashboard_password(Now now);
  void backdate(SharedTable table);
  std::vector<std::string> compare() const;

  const cluster::Cluster& cluster_;
  const cluster::Discovery& discovery_;
  SharedTables& tables_;
  DurableTables& durable_;
  AccessAdmin& access_;
  const Logger log_;
  cluster::ClusterId cluster_id_ = cluster_.membership().id();
  bool was_alone_ = cluster_.membership().alone();
  std::map<SharedTable, Versions> before_;  ///< from a join until the tables are in sync
  std::vector<std::string> warnings_;
};

}  // namespace meshmq::node
