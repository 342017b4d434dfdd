#pragma once
// The sources of one node's configuration, in their order: defaults < pins < file < what `conf set` has
// saved, for the whole cluster and then for this node < environment < command line.

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.hpp"
#include "config/source/disabled_group.hpp"
#include "config/source/source.hpp"

namespace meshmq::config {

/// Values by key.
using Values = std::map<std::string, std::string, std::less<>>;

using Variables = std::vector<std::pair<std::string, std::string>>;

/// What `conf set` has saved in node.data_dir. The cluster's are a copy of a table that all nodes have.
struct Saved {
  static constexpr const char* cluster_file = "conf-set-cluster.conf";
  static constexpr const char* node_file = "conf-set.conf";
  static constexpr const char* pinned_file = "pinned.conf";
  /// This key of `cluster` has a file of its own, which earlier releases do not read.
  static constexpr const char* acl_copy_key = "cluster.acl_copy";
  static constexpr const char* acl_copy_file = "conf-set-acl.conf";

  Values cluster;
  Values node;
  /// Written by an upgrade, to keep the behavior of an earlier release. A key with `*` replaces the defaults
  /// of EMQX 5 that it matches.
  Values pinned = {};

  friend bool operator==(const Saved&, const Saved&) = default;
};

/// The Setting::origin of Saved::pinned.
inline constexpr const char* pin_origin = "pinned";
/// Whether a Setting::origin is a default of MeshMQ or of EMQX 5.
inline bool is_default_origin(std::string_view origin) {
  return origin.ends_with("default");
}

struct Request {
  std::optional<std::string> file;
  Variables environment;               ///< all variables; see read_environment()
  std::vector<std::string> arguments;  ///< `key=value`, from --set
  Saved saved = {};                    ///< see read_saved()
};

/// The translation of an EMQX 5 deployment; see emqx5::Translated.
struct Emqx5Layer {
  bool found = false;
  std::vector<std::string> files = {};  ///< without includes
  std::vector<Setting> settings = {};   ///< they are also part of the file or the environment
  std::vector<Setting> defaults = {};
  std::vector<std::string> unsupported = {};
  std::vector<DisabledGroup> disabled = {};
};

/// What was read, before it is put together.
struct Layers {
  Source file;
  Saved saved;
  Source environment;
  Source arguments;
  Emqx5Layer emqx5 = {};
};

/// Never fails: a file that cannot be read is an error of its source.
Layers read_layers(const Request& request);
/// What was saved in the directory that the request names; nothing if nobody has saved anything.
Result<Saved> read_saved(const Request& request);
/// One of those files.
std::string format_saved(const Values& values);
/// Saved::pinned_file, whose keys may contain `*`.
std::string format_pins(const Values& pins);
Result<Values> parse_pins(const std::string& text);
/// Whether a file can hold the value: it is one line and nothing of it looks like a comment.
bool can_be_saved(std::string_view key, std::string_view value);
/// Puts ACL rules or a query on one line, without their comments. Other values stay as they are.
std::string shareable(const std::string& key, const std::string& value);

/// A key of the configuration file for which a later source has another value.
struct Override {
  std::string file_line;  ///< `etc/meshmq.conf:12`
  std::string by;         ///< Setting::origin of what applies instead

  bool by_saved_value() const { return by.starts_with("conf set"); }
  /// For operators: both origins, and how to get the file's value back.
  std::string describe(std::string_view key) const;
};

/// What holds, by key.
struct Merged {
  std::map<std::string, Setting> settings;
  std::vector<std::string> errors;
  std::vector<std::string> warnings;
  bool listener_named = false;  ///< by some source: then there is none by default
  /// By some source, also one that has it commented out: then it is nowhere by default. Whoever names
  /// listeners by the environment or the command line says where everything is, too.
  bool dashboard_named = false;
  /// The file that has closed the dashboard by a comment or an empty value; empty: none has.
  std::string dashboard_closed_by = {};
  std::map<std::string, Override> overridden = {};
  std::vector<std::string> files = {};  ///< see Source
  bool has_emqx5 = false;
  std::vector<std::string> unsupported = {};  ///< see Emqx5Layer
  /// The keys of the listeners that are open only because migration.implied_tls_listeners is on.
  std::vector<std::string> implied_listeners = {};
  std::vector<std::string> disabled_in_emqx5 = {};  ///< the groups that a DisabledGroup defines
};

Merged merge(const Layers& layers);

}  // namespace meshmq::config
