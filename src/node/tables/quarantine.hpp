#pragma once
// A node that has lost tables cannot judge who may come in.

#include <cstdint>
#include <map>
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

/// Begins with a store that was damaged, or that has rows of users, rules, bans and the like which this
/// version cannot read. Clients stay outside until this node holds the same as a member that has lost
/// nothing, or an operator says that what is there holds. Thread rule: one owner.
class Quarantine final : public ControlPart {
 public:
  /// Of its Cluster::verify().
  static constexpr cluster::OperationId operation{UINT64_MAX - 1};
  /// Between two of them.
  static constexpr Duration pause = std::chrono::seconds(1);

  Quarantine(cluster::Cluster& cluster, StoreWriter& writer, Alarms& alarms, Logger log)
      : cluster_(cluster), writer_(writer), alarms_(alarms), log_(log) {}

  /// What the store says of itself.
  void load(std::string_view key, std::string_view value);
  /// A row of a table on disk that could not be read.
  void unreadable(std::string_view key, std::string_view value);
  /// A row of the journal that cannot be read: what was acknowledged may be in it.
  void unreadable_session(std::string_view key, std::string_view value);
  /// All rows are here.
  void loaded(Now now);

  /// Why no client may come, for operators; empty: they may.
  const std::string& reason() const { return reason_; }

  // --- other members: who is in quarantine himself gives nothing back
  FrameOwner frames() const override { return FrameOwner::quarantine; }
  void frame(const std::string& node, std::string_view bytes, Now now) override;
  void peer(const PeerEvent& event, Now now) override;
  void verified(const cluster::VerifyReport& report, Now now);
  void tick(Now now) override;

 private:
  /// An operator takes what is there for the whole.
  void accept();
  /// A running member that has lost nothing; empty: there is none.
  std::string giver() const;
  void tell(const std::string& node) const;
  void end();

  cluster::Cluster& cluster_;
  StoreWriter& writer_;
  Alarms& alarms_;
  Logger log_;
  std::string damage_;
  std::set<std::uint64_t> unreadable_;  ///< hashes of rows that decide
  std::set<std::uint64_t> given_up_;    ///< such, of earlier starts
  std::string reason_;
  std::set<std::string> others_;  ///< members that are in quarantine
  bool asked_ = false;
  TimePoint next_{};
};

}  // namespace meshmq::node
