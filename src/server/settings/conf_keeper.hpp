#pragma once
// What `conf set`, `conf reload` and SIGHUP do to a running node.

#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "admin/context/configuration.hpp"
#include "base/log.hpp"
#include "config/load.hpp"
#include "server/disk/data_dir.hpp"

namespace meshmq::server {

/// One key that has another value now, or will have it after a restart. Secrets are not in it.
struct SettingChange {
  std::string key{};
  std::string before{};
  std::string after{};
  std::string origin{};  ///< of the value in effect: a line of a file, ..., `default`
  bool now = false;
};

/// Holds the configuration's sources and the values in effect. A change modifies one source; all sources are
/// then merged and validated as at the start. Settings that can change at run time are applied, and the rest
/// wait for a restart. An invalid change has no effect.
/// Thread rule: one owner, the control thread.
class RuntimeConfig final : public admin::Configuration {
 public:
  struct Applied {
    const config::Config& config;
    const std::set<std::string>& keys;  ///< that have other values
  };
  /// Gives the node another configuration, which differs only in what may change while it runs.
  using Apply = std::function<void(const Applied&)>;

  /// `running`: what the node was started with, of `request`. `data` must outlive it.
  RuntimeConfig(config::Request request, config::Merged running, std::string node, const DataDir& data,
                Logger log, Apply apply);

  /// Called for each accepted change.
  std::function<void(const SettingChange&)> on_change;

  /// Called before the files are reloaded.
  std::function<void()> on_reload;

  const config::Request& sources() const { return request_; }
  const config::Merged& running() const { return running_; }
  const config::Merged& desired() const { return desired_; }
  const config::Values& pins() const { return layers_.saved.pinned; }
  std::vector<admin::ConfigEntry> entries() const override;
  bool has_secret(const std::string& key, std::string_view value) const override;
  bool has_emqx5() const override { return running_.has_emqx5; }
  std::vector<admin::ConfigChange> change(const admin::ConfigValues& values) override;
  std::vector<admin::ConfigChange> try_for_cluster(const admin::ConfigValues& values) const override;
  std::vector<admin::ConfigChange> reload() override;
  std::string hint(std::string_view key) const override;

  /// Applies changed cluster-wide values; an empty one was removed. Values that this node cannot apply are
  /// logged and skipped.
  void cluster_changed(const admin::ConfigValues& values);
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
    std::vector<std::string> errors;
    std::vector<std::string> warnings;
  };
  Plan plan(config::Layers layers) const;
  std::vector<admin::ConfigChange> outcome(const Plan& plan, const admin::ConfigValues& values) const;
  std::vector<admin::ConfigChange> refused(const std::vector<std::string>& errors) const;
  /// The values that cannot take effect from any source; empty if all can.
  std::vector<admin::ConfigChange> unusable(const admin::ConfigValues& values) const;
  std::string obstacle(const std::string& key, const std::string& value) const;
  void tell(const Plan& plan) const;
  Result<void> carry_out(Plan plan);
  Result<void> save(const config::Saved& saved) const;
  bool take_for_cluster(const admin::ConfigValues& values);

  const config::Request request_;
  const std::string node_;
  const DataDir& data_;
  const Logger log_;
  const Apply apply_;
  config::Layers layers_;
  config::Merged running_;  ///< in effect
  config::Merged desired_;  ///< in effect after a restart
};

}  // namespace meshmq::server
