#pragma once
// Refuses clients while the node may have lost access control rows.

#include <cstdint>
#include <set>
#include <string>
#include <string_view>

#include "base/log.hpp"
#include "base/time.hpp"
#include "cluster/cluster.hpp"
#include "cluster/contract/verify_report.hpp"
#include "node/contract/alarms.hpp"
#include "node/contract/control_part.hpp"
#include "node/tables/store_writer.hpp"

namespace meshmq::node {

/// Quarantine begins with a damaged store, or with rows of users, ACL rules, bans and the like that this
/// version cannot read. Clients are refused until this node's tables equal those of an undamaged member, or
/// an operator accepts the remaining data. Thread rule: one owner.
class Quarantine final : public ControlPart {
 public:
  /// The id of its Cluster::verify().
  static constexpr cluster::OperationId operation{UINT64_MAX - 1};
  /// The interval between two verifications.
  static constexpr Duration pause = std::chrono::seconds(1);

  Quarantine(cluster::Cluster& cluster, StoreWriter& writer, Alarms& alarms, Logger log)
      : cluster_(cluster), writer_(writer), alarms_(alarms), log_(log) {}

  /// Loads a metadata entry of the store.
  void load(std::string_view key, std::string_view value);
  /// Reports an unreadable row of a table on disk.
  void unreadable(std::string_view key, std::string_view value);
  /// Reports an unreadable journal row, which may hold acknowledged data.
  void unreadable_session(std::string_view key, std::string_view value);
  /// Call after all rows have been loaded.
  void loaded(Now now);

  /// Why clients are refused, for operators; empty if they are accepted.
  const std::string& reason() const { return reason_; }

  // --- other members: a node that is itself in quarantine cannot repair this one
  FrameOwner frames() const override { return FrameOwner::quarantine; }
  void frame(const std::string& node, std::string_view bytes, Now now) override;
  void peer(const PeerEvent& event, Now now) override;
  void verified(const cluster::VerifyReport& report, Now now);
  void tick(Now now) override;

 private:
  /// An operator accepts the remaining data as complete.
  void accept();
  /// A running, undamaged member; empty if there is none.
  std::string giver() const;
  void tell(const std::string& node) const;
  void end();

  cluster::Cluster& cluster_;
  StoreWriter& writer_;
  Alarms& alarms_;
  Logger log_;
  std::string damage_;
  std::set<std::uint64_t> unreadable_;  ///< hashes of unreadable access control rows
  std::set<std::uint64_t> given_up_;    ///< those whose loss was accepted in earlier runs
  std::string reason_;
  std::set<std::string> others_;  ///< members that are in quarantine
  bool asked_ = false;
  TimePoint next_{};
};

}  // namespace meshmq::node
