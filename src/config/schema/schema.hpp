#pragma once
// The one table of configuration keys: name, type, default, limits, meaning, and where the value goes.

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "config/contract/config.hpp"
#include "config/contract/value.hpp"
#include "config/schema/effect.hpp"

namespace meshmq::config {

/// Where a value is written. `zone` is the one that a `zone.<name>` or `mqtt` key belongs to. `listener` is
/// the one that a `listener.<kind>.<name>` key belongs to, `certificate` that of `sni.<name>` below it.
struct Target {
  Config& config;
  Listener* listener = nullptr;
  tls::Certificate* certificate = nullptr;
  AccessLine* access = nullptr;  ///< of `access.<n>`
  broker::Config* zone = nullptr;
  node::ConfiguredUser* user = nullptr;  ///< of auth.user.<n> or auth.client.<n>
  HttpListener* https = nullptr;         ///< of dashboard.listener.https, management.listener.https
  std::string_view name =
      {};  ///< of `module.subscription.<name>`: what the `*` of a key of modules stands for
  std::string_view key = {};  ///< as the user writes it
  bool is_set = false;        ///< explicitly, not by default
};

/// The kinds of listeners, as their keys have them.
inline constexpr std::string_view listener_kinds[] = {"tcp", "ssl", "ws", "wss", "unix"};

/// A row of a table has these words alone.
using enum Effect;

/// Who may see the value of a key: see secrecy.hpp.
enum class Secrecy : std::uint8_t {
  none,
  sensitive,  ///< it may contain a credential: administrators see it, viewers and logs do not
  secret,     ///< it is never shown
  of_param,   ///< the key ends in `**`, and the rule::Param named there decides
};

/// What a change of the key means for clients. While a key of the access policy changes, logins wait. Clients
/// are reviewed afterwards, and a node that cannot apply the key refuses clients.
enum class Affects : std::uint8_t {
  as_table,  ///< logins for backends and hook servers, access for the other access keys, or else nothing
  nothing,
  access,  ///< the key is part of the access policy
  logins,  ///< it can also change the result of a login, so connected clients are authenticated again
  tokens,  ///< it also invalidates the tokens that the backend has accepted
};

/// A key that this version acts on. `*` in `key` stands for one level, a name that the user chooses; in the
/// tables, `{tcp,ssl}` for each of those words.
struct Key {
  std::string_view key;
  Type type;
  Effect effect;              ///< when a change counts that is made while the node runs
  std::string_view fallback;  ///< default, as one would write it; empty: none
  std::string_view help;
  void (*apply)(Target&, const Value&);
  Range range = {};
  std::string_view words = {};  ///< for Type::word
  Secrecy secrecy = Secrecy::none;
  Affects affects = Affects::as_table;

  bool affects_logins() const { return affects == Affects::logins || affects == Affects::tokens; }
  bool affects_access() const { return affects == Affects::access || affects_logins(); }
};

/// Marks a row of a table.
constexpr Key secret_key(Key key, Secrecy secrecy = Secrecy::secret) {
  key.secrecy = secrecy;
  return key;
}

constexpr Key affecting(Affects affects, Key key) {
  key.affects = affects;
  return key;
}

/// Marks a key of a backend or hook server that cannot change the result of a login.
constexpr Key keeping_logins(Key key) {
  return affecting(Affects::access, key);
}

/// A key of EMQ X 4.3 without effect here. A value that matches MeshMQ's behaviour is accepted silently. One
/// that would weaken security if ignored is an error. All others cause a warning, so that a 4.3 file works
/// unchanged and nothing is ignored silently.
struct ForeignKey {
  enum class Reason : std::uint8_t {
    not_yet,   ///< belongs to a later version
    not_here,  ///< about the Erlang virtual machine or another part that MeshMQ does not have
  };
  std::string_view key;  ///< may end in `**`: everything below
  Reason reason;
  std::string_view same = {};  ///< the value that changes nothing
  bool refuse_others = false;
};

/// In the order of a configuration file: later keys override what earlier ones set for the same field.
std::span<const Key> keys();
/// Those of clients: mqtt.* count in every zone, zone.*.* in one and come later.
std::span<const Key> zone_keys();
/// Authentication and authorization keys; those without a dot apply to every zone.
std::span<const Key> access_keys();
/// Keys of backends of authentication, whose Key::apply is backend_setting().
std::span<const Key> backend_keys();
std::span<const Key> database_keys();
void backend_setting(Target& t, const Value& v);
/// Whose `.listener.https` the key belongs to; nullptr: it is another one.
HttpListener* https_listener_of(Management& management, std::string_view key);
/// Those of listeners, `{...}` not expanded; part of keys().
std::span<const Key> listener_keys();
std::span<const Key> websocket_keys();
std::span<const Key> discovery_keys();
std::span<const Key> module_keys();
std::span<const Key> rule_keys();
std::span<const Key> bridge_keys();
std::span<const Key> queue_keys();
std::span<const Key> hook_keys();
/// Applies the keys that select and order hook servers, once all keys are read.
void arrange_hook_servers(Config& config);
/// The Key::apply of keys that a RuleCollector turns into definitions. It does nothing.
void rule_setting(Target& t, const Value& v);
/// Whether the key is below `rule`, `resource` or `action`.
inline bool is_definition_key(std::string_view key) {
  return key.starts_with("rule.") || key.starts_with("resource.") || key.starts_with("action.") ||
         key.starts_with("bridge.mqtt.");
}
std::span<const Key> monitoring_keys();
std::span<const Key> observation_keys();
std::span<const Key> management_keys();
std::span<const ForeignKey> foreign_keys();

struct MissingKey {
  std::string key;
  std::string why;
};
/// Keys that the chosen strategy of discovery needs and that are not set.
std::vector<MissingKey> missing_discovery_keys(const Config& config);

/// The row of a key with names in it; nullptr: there is none.
const Key* find_key(std::string_view key);

/// Whether `key` is an instance of `pattern`.
bool matches(std::string_view pattern, std::string_view key);
/// What the first `*` of the pattern stands for in the key.
std::string_view name_in(std::string_view pattern, std::string_view key);
/// The pattern with its `*` replaced.
std::string instance_of(std::string_view pattern, std::string_view name);

/// The pattern once for each word of its `{...}`; itself if it has none.
std::vector<std::string> expand(std::string_view pattern);

/// The table as Markdown, for docs/reference/configuration.md.
std::string describe_keys();

}  // namespace meshmq::config
