#pragma once
// What `conf set`, `conf reload` and SIGHUP do to a running node.

#include <algorithm>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "admin/context/configuration.hpp"
#include "base/log.hpp"
#include "config/load.hpp"
#include "node/contract/login_change.hpp"
#include "server/disk/data_dir.hpp"
#include "server/settings/staged_groups.hpp"
#include "server/settings/zone_numbers.hpp"

namespace meshmq::server {

/// One key that has another value now, or will have it after a restart. Secrets are not in it.
struct SettingChange {
  std::string key{};
  std::string before{};
  std::string after{};
  std::string origin{};  ///< of the value in effect: a line of a file, ..., `default`
  bool now = false;
};

/// Whether the key decides who may connect, or which topics a client may use. Not for those of listeners.
bool is_access_key(std::string_view key);

/// Holds the configuration's sources and the values in effect. A change modifies one source; all sources are
/// then merged and validated as at the start. Settings that can change at run time are applied, and the rest
/// wait for a restart. An invalid change has no effect.
/// Thread rule: one owner, the control thread.
class RuntimeConfig final : public admin::Configuration {
 public:
  struct Applied {
    const config::Config& config;
    const std::set<std::string>& keys;  ///< that have other values
    const config::Config& former;
    std::vector<node::LoginChange> logins{};
  };
  /// Gives the node another configuration, which differs only in what may change while it runs.
  using Apply = std::function<void(const Applied&)>;
  /// What becomes of a listener, backend or hook server that does not run yet and lacks the key `enable`;
  /// see StagedGroups.
  enum class NewGroups : bool { wait, start };

  /// `running`: what the node was started with, of `request`. `data` must outlive it.
  RuntimeConfig(config::Request request, config::Merged running, std::string node, const DataDir& data,
                Logger log, Apply apply);

  /// Called for each accepted change.
  std::function<void(const SettingChange&)> on_change;

  /// Called before the files are reloaded.
  std::function<void()> on_reload;

  const config::Request& sources() const { return request_; }
  /// The settings in effect.
  const config::Config& current() const { return current_; }
  const config::Merged& running() const { return running_; }
  const config::Merged& desired() const { return desired_; }
  const config::Values& pins() const { return layers_.saved.pinned; }
  std::vector<admin::ConfigEntry> entries() const override;
  std::string value_of(const std::string& key) const override;
  bool has_own_value(const std::string& key) const override;
  Result<std::string> acl_text() const override;
  std::optional<std::string> acl_copy_for(const std::string& acl_file) const override;
  bool affects_access(const std::string& key) const override {
    return is_access_key(key) || key.starts_with("listener.");
  }
  bool is_disabled_in_emqx5(const std::string& group) const override {
    return std::ranges::count(desired_.disabled_in_emqx5, group) != 0;
  }
  bool has_emqx5() const override { return running_.has_emqx5; }
  std::vector<admin::ConfigChange> change(const admin::ConfigValues& values) override;
  std::vector<admin::ConfigChange> try_for_cluster(const admin::ConfigValues& values) const override;
  std::vector<std::string> warnings_for(const admin::ConfigValues& values, bool cluster) const override;
  std::vector<std::string> acl_warnings() const override;
  std::vector<admin::ConfigChange> reload() override;
  std::string hint(std::string_view key) const override;

  /// Applies changed cluster-wide values; an empty one was removed. Groups that this node cannot apply are
  /// logged, and tried again with each call.
  void cluster_changed(const admin::ConfigValues& values, NewGroups groups = NewGroups::wait);
  bool has_unapplied() const { return !unapplied_.empty(); }
  /// Why the cluster's access policy does not apply on this node; empty if it does.
  const std::string& unapplied_access() const { return unapplied_access_; }
  /// The settings that would be in effect with these cluster-wide values.
  Result<config::Config> preview(const admin::ConfigValues& values) const;
  /// The settings with which this node would start on an empty data directory.
  config::Config without_saved() const;
  /// Saves and applies the pins of another member.
  Result<void> add_pins(const config::Values& pins);

 private:
  /// The outcome of a change of sources, before it is applied.
  struct Plan {
    config::Layers layers;
    config::Merged desired;
    config::Loaded effective;
    std::set<std::string> hot;  ///< keys that change now
    std::set<std::string> cold;
    StagedGroups staged;
    std::vector<std::string> errors;
    std::vector<std::string> warnings;
    std::map<std::string, std::string> bad_addresses;  ///< why, by key
  };
  Plan plan(config::Layers layers, NewGroups groups = NewGroups::wait) const;
  Result<Plan> plan_for_cluster(const admin::ConfigValues& values, NewGroups groups) const;
  std::vector<admin::ConfigChange> outcome(const Plan& plan, const admin::ConfigValues& values) const;
  std::vector<admin::ConfigChange> refused(const std::vector<std::string>& errors) const;
  /// The values that cannot take effect from any source; empty if all can.
  std::vector<admin::ConfigChange> unusable(const admin::ConfigValues& values) const;
  void add_warnings(const Plan& plan, std::vector<admin::ConfigChange>& changes) const;
  std::string value_error(const std::string& key, const std::string& value) const;
  std::string obstacle(const std::string& key, const std::string& value) const;
  void tell(const Plan& plan) const;
  Result<void> carry_out(Plan plan);
  void put_in_effect(Plan plan);
  Result<void> save(const config::Saved& saved) const;
  /// Returns why not.
  std::string take_for_cluster(const admin::ConfigValues& values, NewGroups groups);
  void note_unapplied(const admin::ConfigValues& group, const std::string& why);

  const config::Request request_;
  const std::string node_;
  const DataDir& data_;
  const Logger log_;
  const Apply apply_;
  config::Layers layers_;
  config::Merged running_;  ///< in effect
  config::Merged desired_;  ///< in effect after a restart
  config::Config current_;
  StagedGroups staged_;
  ZoneNumbers zone_numbers_;
  mutable std::optional<std::vector<std::string>> warnings_;  ///< of desired_, from the first change on
  config::Values unapplied_;                                  ///< cluster-wide values
  std::string unapplied_access_;
  std::set<std::string> logged_;  ///< errors about unapplied_
};

}  // namespace meshmq::server
