#pragma once
// The sections of EMQX 5's configuration, each translated by the file of its name.

#include <string>
#include <vector>

#include "config/emqx5/translator.hpp"

namespace meshmq::config::emqx5 {

/// The name of the default zone and of the default listeners. EMQX 5 calls them `default`.
inline constexpr std::string_view default_name = "external";
/// MeshMQ's name for a zone or a listener.
std::string own_name(const std::string& name);

void translate_cluster(Translator& t);
void translate_services(Translator& t);
void translate_rules(Translator& t);
void translate_exhook(Translator& t);
bool has_hook_servers(Translator& t);
void translate_listeners(Translator& t);

// ---- zones.cpp

/// `key` as it applies in EMQX's zone `zone`, which inherits from the top level.
Place in_zone(Translator& t, const std::string& zone, const std::string& key);
/// Writes the settings of EMQX's zone `zone` to MeshMQ's zone `name`.
void translate_zone(Translator& t, const std::string& zone, const std::string& name);
/// What is the same in all zones, and the default zone.
void translate_mqtt(Translator& t);

// ---- access.cpp

/// Notes the chain, and sets `<prefix>allow_anonymous`. False if no authenticator is enabled.
bool translate_authenticators(Translator& t, const Place& chain, const std::string& prefix);
/// Sets the auth_order of each chain to its backends and no others, once all are known.
void write_auth_orders(Translator& t);
void translate_access(Translator& t);

// ---- backends.cpp

enum class Purpose { authentication, authorization };

/// MeshMQ's name for a `backend` or `type` that is a server to query; empty if there is none.
std::string backend_name(const std::string& type);
/// `kind` is such a name, or `jwt`. Returns the backend's name, which has a number if the first is taken.
std::string translate_backend(Translator& t, const Place& place, const std::string& kind, Purpose purpose);
/// `password_hash_algorithm` in the form of auth.pgsql.password_hash.
std::string hash_scheme(Translator& t, const Place& algorithm);

// ---- disabled.cpp

/// Omits those that could not be enabled, so that their mistakes do not stop the start.
std::vector<DisabledGroup> translate_disabled(const Deployment& deployment, const Host& host);

// ---- later_versions.cpp

bool is_harmless_later_key(const Place& place);

// ---- sso.cpp

void translate_sso(Translator& t, const Place& sso);

// ---- tls.cpp

/// The options of a server, below `prefix`. Returns false if they rely on the example certificate of EMQX.
bool translate_server_tls(Translator& t, const Place& options, const std::string& prefix);
/// The options of a client that has TLS enabled.
void translate_client_tls(Translator& t, const Place& options, const std::string& prefix);

}  // namespace meshmq::config::emqx5
