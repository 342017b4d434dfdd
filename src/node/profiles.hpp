#pragma once
// What all nodes of a cluster should have in common, and whether they do: docs/wire/profile-v1.md.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.hpp"
#include "node/contract/alarms.hpp"
#include "node/contract/config.hpp"
#include "node/contract/control_part.hpp"
#include "node/contract/fwd.hpp"

namespace meshmq::node {

class SessionDirectory;

/// By key, the hash of each setting that should be the same on all nodes and is not at its default.
/// `any_value` exempts a key on both sides.
using SettingHashes = std::map<std::string, std::uint64_t>;

/// Each node sends its profile to the members that it meets, and again when it changes.
///
/// - Settings that differ are configuration drift: the alarm `config_drift`.
/// - The seed of client keys is derived from the cookie, but must outlive a rolling change of the cookie, or
///   nodes would not find each other's sessions. Every node therefore uses that of the oldest running member.
///
/// Pure. Thread rule: one owner.
class Profiles final : public ControlPart {
 public:
  /// A change for the whole cluster reaches all nodes in less time.
  static constexpr Duration drift_settle = std::chrono::seconds(3);
  static constexpr Duration check_interval = std::chrono::seconds(1);
  static constexpr std::uint64_t any_value = 0;
  /// For a key that has another effect if it is set to its default than if it is not set.
  static constexpr std::uint64_t explicit_default = 2;

  Profiles(const Config& config, cluster::Cluster& cluster, SessionDirectory& directory, Alarms& alarms)
      : config_(config), cluster_(cluster), directory_(directory), alarms_(alarms) {}

  /// Nothing is sent before the first call.
  void set_settings(SettingHashes settings);
  /// For each running member, the keys whose values differ from this node's.
  using Drift = std::map<std::string, std::vector<std::string>>;
  Drift drift() const;
  /// The same as text, one line per member.
  std::vector<std::string> describe_drift() const;

  FrameOwner frames() const override { return FrameOwner::profiles; }
  void frame(const std::string& node, std::string_view bytes, Now now) override;
  void peer(const PeerEvent& event, Now now) override;
  void tick(Now now) override;

 private:
  struct Profile {
    std::optional<std::uint64_t> key_seed{};  ///< nothing: it is masked with cookies that this node lacks
    SettingHashes settings{};
  };

  void send(const std::string& node);
  void send_to_all();
  std::uint64_t cluster_seed() const;
  void follow_cluster_seed();

  const Config& config_;
  cluster::Cluster& cluster_;
  SessionDirectory& directory_;
  Alarms& alarms_;
  std::optional<SettingHashes> settings_;
  std::map<std::string, Profile> peers_;  ///< running members
  TimePoint next_check_{};
  TimePoint drifting_since_ = TimePoint::max();
};

}  // namespace meshmq::node
