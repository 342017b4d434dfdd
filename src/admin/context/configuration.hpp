#pragma once
// The configuration of a running node: what holds, and changes of it.

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/json.hpp"
#include "base/result.hpp"
#include "base/time.hpp"

namespace meshmq::admin {

class Context;
class Effect;

/// One key and what holds for it. Secrets are not in it.
struct ConfigEntry {
  std::string key{};
  std::string value{};    ///< empty: not set, and there is no default
  std::string pending{};  ///< another one that holds after a restart; empty: none
  std::string fallback{};
  std::string type{};
  std::string unit{};
  std::string expects{};  ///< in words
  bool hot = false;       ///< a change counts while the node runs
  std::string effect{};   ///< when it does, in words
  std::string scope{};    ///< node, zone, listener
  std::string group{};
  std::string help{};
  std::string source{};     ///< a line of a file, an environment variable, ..., `default`
  bool editable = true;     ///< false: `conf set` refuses the key, whatever the value
  std::string overrides{};  ///< the line of the configuration file that has another value; empty: none
};

enum class ConfigResult : std::uint8_t {
  changed,  ///< it counts, now or for clients that connect later
  restart,  ///< it is kept, and counts after a restart of the node
  refused,
  later,       ///< the node is away, and gets it when it comes back
  overridden,  ///< a saved value applies instead of the file's
};
std::string_view to_string(ConfigResult result);

struct ConfigChange {
  std::string key{};  ///< empty: it is about the whole, such as a file that cannot be read
  std::string node{};
  ConfigResult result = ConfigResult::changed;
  std::string message{};
};

/// The message for a key that is not at fault itself.
inline constexpr std::string_view refused_with_others =
    "not applied because another key in the request was rejected";

/// Values by key; an empty one takes the key back to what the other sources say.
using ConfigValues = std::vector<std::pair<std::string, std::string>>;

/// Implemented by the server. All values of one call count, or none does. Called on the control thread.
class Configuration {
 public:
  virtual ~Configuration() = default;
  /// In the order of the schema.
  virtual std::vector<ConfigEntry> entries() const = 0;
  /// The value that is set, also if entries() hides it.
  virtual std::string value_of(const std::string& /*key*/) const { return {}; }
  /// Whether the key would still be set on this node without its cluster-wide value.
  virtual bool has_own_value(const std::string& /*key*/) const { return false; }
  /// The text of acl_file.
  virtual Result<std::string> acl_text() const { return std::string(); }
  /// The value of cluster.acl_copy that belongs to this value of acl_file. Nothing: it stays as it is.
  virtual std::optional<std::string> acl_copy_for(const std::string& /*acl_file*/) const {
    return std::nullopt;
  }
  virtual bool affects_access(const std::string& /*key*/) const { return false; }
  /// Whether files or variables of EMQX 5 are among the sources.
  virtual bool has_emqx5() const { return false; }
  /// Whether the group has the definition that an EMQX 5 configuration disables, even if it is enabled now.
  virtual bool is_disabled_in_emqx5(const std::string& /*group*/) const { return false; }
  /// For this node; kept for its next start.
  virtual std::vector<ConfigChange> change(const ConfigValues& values) = 0;
  /// What would become of them if they held on all nodes; nothing is changed.
  virtual std::vector<ConfigChange> try_for_cluster(const ConfigValues& values) const = 0;
  /// For the Effect of setting these values, on all nodes or on this one. Nothing is changed.
  virtual std::vector<std::string> warnings_for(const ConfigValues& /*values*/, bool /*cluster*/) const {
    return {};
  }
  /// The same for reloading acl_file.
  virtual std::vector<std::string> acl_warnings() const { return {}; }
  /// Reads the configuration file again; what is wrong with it is refused, and nothing is changed then.
  virtual std::vector<ConfigChange> reload() = 0;
  /// "; did you mean ...?", or nothing.
  virtual std::string hint(std::string_view key) const = 0;
};

/// On this node, or on all: every running node is asked first whether it can, and if one cannot no node does.
void change_config(Context& context, const ConfigValues& values, bool cluster, Now now,
                   const std::function<void(const std::vector<ConfigChange>&)>& done);

struct ClusterOptions {
  bool live = false;  ///< it is refused unless it takes effect on every member without a restart
  bool dry_run = false;
};
using ConfigChanged = std::function<void(const std::vector<ConfigChange>&)>;
void change_cluster_config(Context& context, ConfigValues values, ClusterOptions options, Now now,
                           const ConfigChanged& done);

/// The key of the listener, backend or the like that `key` is part of; otherwise `key` itself. A group
/// applies as a whole or not at all.
std::string setting_group(std::string_view key);
std::vector<ConfigValues> by_setting_group(const ConfigValues& values);
/// The distinct reasons, each with its node.
std::string describe_refusals(const std::vector<ConfigChange>& changes);
bool any_refused(const std::vector<ConfigChange>& changes);

/// Tells the Effect if a key that affects access has changed.
void note_access_changes(const Context& context, const std::vector<ConfigChange>& changes, Effect& effect);

Json entry_json(const ConfigEntry& entry);
Json changes_json(const std::vector<ConfigChange>& changes);
Result<std::vector<ConfigChange>> parse_changes(std::string_view json);
/// `key=value`; nothing if it is no such text.
std::optional<std::pair<std::string, std::string>> parse_assignment(std::string_view word);

}  // namespace meshmq::admin
