// Authentication and authorization keys: global ones, then those of a zone.

#include "config/schema/assign.hpp"
#include "config/schema/chain_order.hpp"
#include "config/schema/schema.hpp"
#include "sasl/password_hash.hpp"
#include "sasl/scram.hpp"

namespace meshmq::config {

namespace {

template <auto Field>
void zone_access(Target& t, const Value& v) {
  assign(t.zone->*Field, v);
}
template <auto Field>
void access(Target& t, const Value& v) {
  assign(t.config.access.*Field, v);
}

template <auto Field>
void node_access(Target& t, const Value& v) {
  assign(t.config.node.*Field, v);
}
template <auto Field>
void hashing(Target& t, const Value& v) {
  assign(t.config.node.password_hashing.*Field, v);
}
template <auto Field>
void user(Target& t, const Value& v) {
  assign(t.user->*Field, v);
}
template <auto Field>
void answer_cache(Target& t, const Value& v) {
  assign(t.config.node.auth_cache.*Field, v);
}
template <auto Field>
void login_cache(Target& t, const Value& v) {
  assign(t.config.node.login_cache.*Field, v);
}
template <auto Field>
void worker_access(Target& t, const Value& v) {
  assign(t.config.node.broker.*Field, v);
}
template <auto Field>
void chain_order(Target& t, const Value& v) {
  t.zone->*Field = parse_chain_order(v.text);
}

template <auto Field>
void built_in(Target& t, const Value& v) {
  assign(t.config.node.access.*Field, v);
}

void strict_patterns(Target& t, const Value& v) {
  assign(t.config.access.acl_strict_patterns, v);
  assign(t.config.node.access.strict_patterns, v);
}
void user_lookup(Target& t, const Value& v) {
  using enum node::AccessSettings::Lookup;
  t.config.node.access.lookup = v.text == "username" ? username : v.text == "clientid" ? client_id : both;
}
void revocation_mode(Target& t, const Value& v) {
  t.config.node.broker.enforces_revocation = v.text == "enforce";
}

void dynsec_switch(Target& t, const Value& v) {
  t.config.node.access.dynsec = v.number != 0;
  if (v.number != 0) t.config.access.named_backends.emplace("dynsec");
}
/// Unlike backend_setting(), it does not enable the backend.
void dynsec_setting(Target& t, const Value& v) {
  t.config.access.backends.insert_or_assign(std::string(t.key), v);
}
void bootstrap_type(Target& t, const Value& v) {
  t.config.access.users_file_has_hashes = v.text == "hash";
}
void client_attribute(Target& t, const Value& v) {
  t.config.access.attributes.insert_or_assign(std::string(name_in("client_attrs.*", t.key)), v.text);
}
void attribute_language(Target& t, const Value& v) {
  t.config.access.attributes_prefer_sql = v.text == "sql";
}
/// For keys that config::merge() has applied.
void merge_option(Target&, const Value&) {}
void allow_anonymous(Target& t, const Value& v) {
  t.zone->allow_anonymous = v.text == "true";
  t.zone->quick_deny = v.text == "false_quick_deny";
}
void argon2_memory(Target& t, const Value& v) {
  t.config.node.password_hashing.memory_kib = static_cast<std::uint32_t>(v.number / 1024);
}
void flapping(Target& t, const Value& v) {
  t.config.node.broker.flapping = *parse_flapping(v.text);
}
void acl_nomatch(Target& t, const Value& v) {
  t.zone->acl_nomatch_allow = v.text == "allow";
}
void acl_deny_action(Target& t, const Value& v) {
  t.zone->acl_deny_disconnect = v.text == "disconnect";
}

void acl_deny_will_action(Target& t, const Value& v) {
  t.zone->acl_deny_will_disconnect = v.text == "disconnect";
}
void unsupported_emqx_settings(Target& t, const Value& v) {
  t.config.access.ignores_unsupported_emqx_settings = v.text == "ignore";
}

using B = broker::Config;
using N = node::Config;
using Stored = node::AccessSettings;
using H = sasl::PasswordHashing;
using U = node::ConfiguredUser;
using Cached = node::AuthCacheSettings;
constexpr Range up_to_a_year = {0, 31'536'000'000};
constexpr std::string_view anonymous_words = "true false false_quick_deny";
constexpr std::string_view nomatch_words = "allow deny";
constexpr std::string_view deny_words = "ignore disconnect";

constexpr Key access_table[] = {
    {"allow_anonymous",
     Type::word,
     new_clients,
     "true",
     "Accept clients that no authentication backend recognizes (anonymous access)",
     allow_anonymous,
     {},
     anonymous_words},
    {"acl_nomatch",
     Type::word,
     new_clients,
     "allow",
     "Whether to allow or deny a publish or subscribe that matches no ACL rule",
     acl_nomatch,
     {},
     nomatch_words},
    {"acl_deny_action",
     Type::word,
     new_clients,
     "ignore",
     "What happens when the ACL denies an operation. ignore: only the operation is rejected; disconnect: the "
     "client is also disconnected",
     acl_deny_action,
     {},
     deny_words},
    {"acl_deny_will_action",
     Type::word,
     new_clients,
     "disconnect",
     "Action when the ACL denies a client's will: reject the connection, or connect without the will",
     acl_deny_will_action,
     {},
     deny_words},
    {"acl_filter_delivery", Type::flag, new_clients, "off",
     "Apply the ACL to each delivered message instead of to SUBSCRIBE, as mosquitto does",
     zone_access<&B::acl_filter_delivery>},
    affecting(
        Affects::nothing,
        {"migration.unsupported_emqx_settings",
         Type::word,
         file_only,
         "refuse",
         "Action on EMQX 5 variables and files under /opt/emqx that restrict access and cannot be applied: "
         "refuse to start, or warn",
         unsupported_emqx_settings,
         {},
         "refuse ignore"}),
    affecting(Affects::nothing,
              {"migration.emqx_multi_tenancy",
               Type::word,
               restart,
               "refuse",
               "Action on EMQX 5's multi_tenancy settings that restrict access: refuse to start, or warn",
               merge_option,
               {},
               "refuse ignore"}),
    affecting(Affects::nothing,
              {"migration.disabled_listeners",
               Type::word,
               at_once,
               "list",
               "Whether the listeners that an EMQX 5 configuration disables are listed and can be enabled",
               merge_option,
               {},
               "list omit"}),
    affecting(Affects::nothing, {"migration.implied_tls_listeners", Type::flag, at_once, "on",
                                 "With an EMQX 5 configuration, a certificate in etc/certs opens ports 8883 "
                                 "and 8084 even if MeshMQ's "
                                 "keys name the listeners on 1883 and 8083, as in the image",
                                 merge_option}),
    {"acl_file", Type::text, at_once, "",
     "ACL file, in EMQ X or mosquitto format; or the rules themselves, or `none`. If unset, the installed "
     "acl.conf applies, or else the built-in copy of it",
     access<&Access::acl_file>},
    {"enable_acl_file", Type::flag, at_once, "on", "Evaluate the rules of acl_file",
     access<&Access::acl_file_enabled>},
    {"acl_require_rules", Type::flag, at_once, "off", "Refuse an acl_file that contains no rules",
     access<&Access::acl_requires_rules>},
    {"acl_strict_patterns", Type::flag, at_once, "off",
     "In mosquitto and go-auth ACLs, %u and %c allow only one whole topic level, as in mosquitto 2.1",
     strict_patterns},
    {"cluster.acl_copy", Type::text, at_once, "",
     "Copy of the cluster-wide acl_file for nodes that lack the file; the nodes maintain it",
     access<&Access::acl_copy>},
    {"auth.revocation",
     Type::word,
     at_once,
     "report",
     "What happens to clients and subscriptions that a change no longer allows. report: they stay until "
     "`auth revoke`; enforce: the clients are disconnected, and the subscriptions suspended",
     revocation_mode,
     {},
     "report enforce"},
    {"auth.bind_sessions", Type::flag, at_once, "off",
     "Refuse a client whose client ID has a session under another username",
     worker_access<&B::bind_sessions>},
    {"auth.protect_usernames", Type::flag, at_once, "off",
     "Refuse the password of a client ID if the username is the name of another built-in account",
     built_in<&Stored::protect_usernames>},
    {"auth.user.*.username", Type::text, at_once, "",
     "Username of a static user, who authenticates with auth.user.*.password", user<&U::name>},
    secret_key({"auth.user.*.password", Type::text, at_once, "", "Password of this static user or client",
                user<&U::password>}),
    {"auth.client.*.clientid", Type::text, at_once, "",
     "Client ID of a static client, which authenticates with auth.client.*.password", user<&U::name>},
    secret_key({"auth.client.*.password", Type::text, at_once, "", "Password of this static user or client",
                user<&U::password>}),
    {"auth.mnesia.password_hash",
     Type::word,
     at_once,
     "argon2id",
     "Hash algorithm for new passwords in the built-in database; plain, md5, sha, sha256 and sha512 exist "
     "for EMQ X compatibility and are easy to brute-force",
     hashing<&H::scheme>,
     {},
     sasl::password_schemes},
    {"auth.mnesia.lookup",
     Type::word,
     at_once,
     "both",
     "Whether built-in users are looked up by username, by client ID or by both",
     user_lookup,
     {},
     "both username clientid"},
    {"auth.mnesia.require_password", Type::flag, at_once, "off",
     "Make the built-in database refuse every client without a password, instead of passing unknown ones on",
     built_in<&Stored::require_password>},
    {"auth.mnesia.import_hash", Type::text, at_once, "salt,sha256",
     "Format of the password hashes in imported user files, written like auth.pgsql.password_hash",
     built_in<&Stored::import_hash>},
    {"auth.mnesia.bulk_threshold",
     Type::integer,
     at_once,
     "500",
     "An import with more plain-text passwords than this stores them as salted SHA-256, because Argon2id "
     "would take minutes",
     built_in<&Stored::bulk_threshold>,
     {0, UINT32_MAX}},
    affecting(Affects::nothing,
              {"auth.mnesia.bootstrap_file", Type::text, restart, "",
               "CSV or JSON file with users that are added at each start; existing users are not changed",
               access<&Access::users_file>}),
    affecting(Affects::nothing, {"auth.mnesia.bootstrap_type",
                                 Type::word,
                                 restart,
                                 "plain",
                                 "Whether auth.mnesia.bootstrap_file contains passwords, or hashes in the "
                                 "format auth.mnesia.import_hash",
                                 bootstrap_type,
                                 {},
                                 "plain hash"}),
    affecting(Affects::nothing,
              {"banned.bootstrap_file", Type::text, restart, "",
               "CSV file with bans that are added at each start", access<&Access::bans_file>}),
    affecting(
        Affects::nothing,
        {"management.bootstrap_apps_file", Type::text, restart, "",
         "File with API keys that are written at each start, one `id:secret` or `id:secret:role` per line",
         access<&Access::api_keys_file>}),
    {"client_attrs.*", Type::text, new_clients, "",
     "Expression that computes this client attribute before authentication, such as `nth(1, tokens(clientid, "
     "'-'))`",
     client_attribute},
    {"mqtt.client_attrs_language",
     Type::word,
     new_clients,
     "variform",
     "Language of the client attribute expressions that are valid in both: EMQX's Variform, or rule SQL",
     attribute_language,
     {},
     "variform sql"},
    {"mqtt.client_attrs_allow_empty", Type::flag, new_clients, "on",
     "An empty client attribute is a value in ACL rules and backend queries; if off, it counts as missing",
     zone_access<&B::attributes_allow_empty>},
    {"auth.argon2.memory",
     Type::bytes,
     at_once,
     "8MB",
     "Argon2id memory cost; higher values slow down both brute-force attacks and every password check",
     argon2_memory,
     {65536, 1073741824}},
    {"auth.argon2.iterations",
     Type::integer,
     at_once,
     "1",
     "Argon2id time cost (number of passes over the memory)",
     hashing<&H::iterations>,
     {1, 100}},
    {"auth.scram.iterations",
     Type::integer,
     at_once,
     "4096",
     "Iteration count for new SCRAM credentials",
     node_access<&N::scram_iterations>,
     {sasl::scram_iterations_min, sasl::scram_iterations_max}},
    {"auth.max_pending",
     Type::integer,
     at_once,
     "10000",
     "Maximum number of concurrent password checks, and of concurrent SCRAM exchanges; further clients are "
     "refused with Server busy",
     node_access<&N::auth_pending_max>,
     {1, UINT32_MAX}},
    {"auth.drop_closed_logins", Type::flag, at_once, "off",
     "Refuse a queued login without checking it if its client closes or half-closes the connection",
     node_access<&N::drop_closed_logins>},
    {"auth.timeout",
     Type::duration_ms,
     at_once,
     "10s",
     "Timeout for authenticating a client, and for each client response in enhanced authentication",
     node_access<&N::auth_timeout>,
     {1, INT64_MAX}},
    affecting(Affects::logins,
              {"auth_order", Type::text, at_once, "none",
               "Authentication backends to query first, such as `jwt, mnesia`; `-http` excludes a backend",
               chain_order<&B::auth_order>}),
    {"acl_order", Type::text, at_once, "none",
     "ACL backends to query first; `-http` excludes a backend. acl_file is evaluated last, unless "
     "acl_order_strict is on",
     chain_order<&B::acl_order>},
    {"acl_order_strict", Type::flag, at_once, "off",
     "Evaluate rules that came with the login first, and acl_file where acl_order lists `file`",
     built_in<&Stored::strict_acl_order>},
    {"acl_check_superuser_will", Type::flag, new_clients, "on", "Apply the ACL to the will of a superuser",
     built_in<&Stored::check_superuser_will>},
    {"acl_list_max_rules",
     Type::integer,
     at_once,
     "1000",
     "Maximum number of rules in one ACL list of the built-in database",
     built_in<&Stored::acl_list_rules_max>,
     {1, 100'000}},
    affecting(Affects::logins, {"auth.dynsec.enable", Type::boolean, at_once, "false",
                                "Use the clients, groups and roles of mosquitto's dynamic security, and "
                                "accept its commands on $CONTROL",
                                dynsec_switch}),
    affecting(Affects::nothing, {"auth.dynsec.bootstrap_file", Type::text, restart, "",
                                 "mosquitto's dynamic-security.json, which is loaded once into a cluster "
                                 "without such data; it is never "
                                 "written",
                                 access<&Access::dynsec_file>}),
    {"auth.dynsec.strict_wildcards", Type::boolean, at_once, "false",
     "Keep a subscribePattern that begins with a wildcard from allowing filters that begin with $, as "
     "mosquitto 2.1 does",
     dynsec_setting},
    {"auth.dynsec.placeholders", Type::boolean, at_once, "false",
     "Replace %c and %u in the ACLs of dynamic security that allow, as mosquitto 2.1 does; ACLs that deny "
     "always replace them",
     dynsec_setting},
    {"auth.dynsec.hash_iterations",
     Type::integer,
     at_once,
     "1000",
     "PBKDF2 iterations for the passwords that commands of dynamic security set",
     built_in<&Stored::dynsec_hash_iterations>,
     {101, 1'000'000}},
    {"auth.cache.ttl", Type::duration_or_integer, at_once, "1m",
     "How long a successful authentication result from a backend is cached; 0: no caching",
     answer_cache<&Cached::ttl>, up_to_a_year},
    {"auth.cache.negative_ttl", Type::duration_or_integer, at_once, "5s",
     "How long a backend's result for an unknown or rejected client is cached",
     answer_cache<&Cached::negative_ttl>, up_to_a_year},
    {"auth.cache.max_entries",
     Type::integer,
     at_once,
     "100000",
     "Maximum number of cached results per backend on each node",
     answer_cache<&Cached::entries_max>,
     {0, UINT32_MAX}},
    {"auth.login_cache.ttl", Type::duration_or_integer, at_once, "0",
     "How long a verified password is accepted without hashing it again; 0: no caching",
     login_cache<&node::LoginCacheSettings::ttl>, up_to_a_year},
    {"auth.login_cache.max_entries",
     Type::integer,
     at_once,
     "100000",
     "Maximum number of verified passwords that a node caches, and of those that it keeps for retries",
     login_cache<&node::LoginCacheSettings::entries_max>,
     {0, UINT32_MAX}},
    {"auth.stale_max", Type::duration_or_integer, at_once, "10m",
     "How long after acl_cache_ttl connected clients keep their cached ACL while a backend is unavailable",
     worker_access<&B::auth_stale_max>, up_to_a_year},
    {"enable_acl_cache", Type::flag, at_once, "on", "Cache ACL rules and authorization results from backends",
     answer_cache<&Cached::rules>},
    {"acl_cache_ttl", Type::duration_or_integer, at_once, "1m",
     "How long ACL rules and authorization results from backends are cached", answer_cache<&Cached::acl_ttl>,
     up_to_a_year},
    {"acl_refresh_on_subscribe", Type::flag, at_once, "off",
     "Query a client's ACL rules again before a SUBSCRIBE, at most once a second",
     answer_cache<&Cached::refresh_on_subscribe>},
    {"acl_cache_max_size",
     Type::integer,
     at_once,
     "32",
     "Maximum number of auth.http.acl_req results cached per connection, for publish and for subscribe",
     worker_access<&B::acl_cache_max>,
     {0, UINT32_MAX}},
    {"zone.*.auth_alias", Type::text, at_once, "",
     "Value of the variable zone in preconditions; empty: the zone's name",
     [](Target& t, const Value& v) {
       if (!v.text.empty()) t.config.access.zone_aliases.emplace(name_in("zone.*", t.key), v.text);
     }},
    affecting(Affects::nothing, {"zone.*.inherits", Type::text, at_once, "",
                                 "Zone whose settings apply where this zone has none",
                                 [](Target&, const Value&) { /* see merge() */ }}),
    affecting(Affects::logins, {"zone.*.auth_order", Type::text, at_once, "",
                                "Overrides auth_order for this zone", chain_order<&B::auth_order>}),
    {"zone.*.acl_order", Type::text, at_once, "", "Overrides acl_order for this zone",
     chain_order<&B::acl_order>},
    {"zone.*.allow_anonymous",
     Type::word,
     new_clients,
     "",
     "Overrides allow_anonymous for this zone",
     allow_anonymous,
     {},
     anonymous_words},
    {"zone.*.strict_anonymous", Type::flag, new_clients, "off",
     "Limit anonymous access to clients without a username", zone_access<&B::strict_anonymous>},
    {"zone.*.require_cert_auth", Type::flag, new_clients, "off",
     "Refuse clients that get no username from their listener's peer_cert_as_username",
     zone_access<&B::require_cert_auth>},
    {"zone.*.enable_ban", Type::flag, new_clients, "on", "Enforce bans for the clients of this zone",
     zone_access<&B::enable_ban>},
    {"flapping_detect_policy", Type::flapping, at_once, "30, 1m, 5m",
     "Flapping detection as count, window, ban duration: a client that disconnects this many times within "
     "the window is banned. Applies to zones with enable_flapping_detect",
     flapping},
    affecting(Affects::nothing,
              {"zone.*.enable_flapping_detect", Type::flag, new_clients, "off",
               "Ban clients of this zone that disconnect too often; see flapping_detect_policy",
               zone_access<&B::enable_flapping_detect>}),
    {"zone.*.bypass_auth_plugins", Type::boolean, new_clients, "false",
     "Skip password authentication for the clients of this zone", zone_access<&B::bypass_auth>},
    {"zone.*.enable_acl", Type::flag, new_clients, "on", "Enforce ACL rules for the clients of this zone",
     zone_access<&B::enable_acl>},
    {"zone.*.acl_deny_will_action",
     Type::word,
     new_clients,
     "",
     "Overrides acl_deny_will_action for this zone",
     acl_deny_will_action,
     {},
     deny_words},
    {"zone.*.acl_filter_delivery", Type::flag, new_clients, "", "Overrides acl_filter_delivery for this zone",
     zone_access<&B::acl_filter_delivery>},
    {"zone.*.reauthorize_sessions", Type::flag, new_clients, "on",
     "Authorize a session again when another user resumes it, and discard it if the mountpoint differs",
     zone_access<&B::reauthorize_sessions>},
    {"zone.*.mountpoint_allow_slash", Type::flag, new_clients, "off",
     "Accept a slash in a client ID or username that is substituted into the mountpoint",
     zone_access<&B::mountpoint_allow_slash>},
    {"zone.*.mountpoint_allow_empty", Type::flag, new_clients, "off",
     "An empty client attribute inserts nothing into the mountpoint; if off, it counts as missing",
     zone_access<&B::mountpoint_allow_empty>},
    {"zone.*.acl_nomatch",
     Type::word,
     new_clients,
     "",
     "Overrides acl_nomatch for this zone",
     acl_nomatch,
     {},
     nomatch_words},
    {"zone.*.acl_deny_action",
     Type::word,
     new_clients,
     "",
     "Overrides acl_deny_action for this zone",
     acl_deny_action,
     {},
     deny_words},
};

}  // namespace

std::span<const Key> access_keys() {
  return access_table;
}

}  // namespace meshmq::config
