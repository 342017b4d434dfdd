// Keys of who may come in and do what: for all zones, then for one.

#include "config/assign.hpp"
#include "config/chain_order.hpp"
#include "config/schema.hpp"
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
void worker_access(Target& t, const Value& v) {
  assign(t.config.node.broker.*Field, v);
}
template <auto Field>
void chain_order(Target& t, const Value& v) {
  t.zone->*Field = parse_chain_order(v.text);
}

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

using B = broker::Config;
using N = node::Config;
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
     "Whether clients come in that no other way of authentication knows",
     allow_anonymous,
     {},
     anonymous_words},
    {"acl_nomatch",
     Type::word,
     new_clients,
     "allow",
     "What holds where no rule speaks",
     acl_nomatch,
     {},
     nomatch_words},
    {"acl_deny_action",
     Type::word,
     new_clients,
     "ignore",
     "What becomes of a client that does what it may not: only a refusal, or the end of its connection",
     acl_deny_action,
     {},
     deny_words},
    {"acl_file", Type::text, at_once, "",
     "File of rules, also as mosquitto has them; not set: those of the shipped etc/acl.conf",
     access<&Access::acl_file>},
    {"auth.user.*.username", Type::text, at_once, "",
     "User name of a client that comes in with auth.user.*.password", user<&U::name>},
    {"auth.user.*.password", Type::text, at_once, "", "Its password", user<&U::password>},
    {"auth.client.*.clientid", Type::text, at_once, "",
     "Id of a client that comes in with auth.client.*.password", user<&U::name>},
    {"auth.client.*.password", Type::text, at_once, "", "Its password", user<&U::password>},
    {"auth.mnesia.password_hash",
     Type::word,
     at_once,
     "argon2id",
     "How new passwords of `user` and `clientid` are kept; EMQ X's plain, md5, sha, sha256 and sha512 are "
     "quick "
     "to guess",
     hashing<&H::scheme>,
     {},
     sasl::password_schemes},
    {"auth.argon2.memory",
     Type::bytes,
     at_once,
     "8MB",
     "Memory that one argon2id takes: what makes guessing dear, and each CONNECT",
     argon2_memory,
     {65536, 1073741824}},
    {"auth.argon2.iterations",
     Type::integer,
     at_once,
     "1",
     "How many times it goes over that memory",
     hashing<&H::iterations>,
     {1, 100}},
    {"auth.scram.iterations",
     Type::integer,
     at_once,
     "4096",
     "How slow SCRAM passwords are to guess; for new ones",
     node_access<&N::scram_iterations>,
     {sasl::scram_iterations_min, sasl::scram_iterations_max}},
    {"auth.max_pending",
     Type::integer,
     at_once,
     "10000",
     "Clients whose passwords are checked at a time, and as many in SCRAM; others are told that the server "
     "is busy",
     node_access<&N::auth_pending_max>,
     {1, UINT32_MAX}},
    {"auth.timeout",
     Type::duration_ms,
     at_once,
     "10s",
     "Longest time for a check, and for a client to answer in enhanced authentication",
     node_access<&N::auth_timeout>,
     {1, INT64_MAX}},
    {"auth_order", Type::text, at_once, "none",
     "Backends that are asked first who a client is, such as `jwt, mnesia`; `-http` leaves one out",
     chain_order<&B::auth_order>},
    {"acl_order", Type::text, new_clients, "none",
     "Backends whose rules come first; `-http` leaves one out. acl_file is always last",
     chain_order<&B::acl_order>},
    {"auth.cache.ttl", Type::duration_or_integer, at_once, "1m",
     "How long a backend's answer about a known client is kept; 0: not at all", answer_cache<&Cached::ttl>,
     up_to_a_year},
    {"auth.cache.negative_ttl", Type::duration_or_integer, at_once, "5s",
     "How long a backend's answer about an unknown or refused client is kept",
     answer_cache<&Cached::negative_ttl>, up_to_a_year},
    {"auth.cache.max_entries",
     Type::integer,
     at_once,
     "100000",
     "Answers that a node keeps of each backend",
     answer_cache<&Cached::entries_max>,
     {0, UINT32_MAX}},
    {"auth.stale_max", Type::duration_or_integer, at_once, "10m",
     "How long beyond acl_cache_ttl connected clients keep their rules while a backend fails",
     worker_access<&B::auth_stale_max>, up_to_a_year},
    {"enable_acl_cache", Type::flag, at_once, "on",
     "Whether answers of backends about rules and topics are kept", answer_cache<&Cached::rules>},
    {"acl_cache_ttl", Type::duration_or_integer, at_once, "1m",
     "How long answers of backends about rules and topics are kept", answer_cache<&Cached::acl_ttl>,
     up_to_a_year},
    {"acl_cache_max_size",
     Type::integer,
     at_once,
     "32",
     "Answers of auth.http.acl_req that a connection keeps, for publishing and for subscribing",
     worker_access<&B::acl_cache_max>,
     {0, UINT32_MAX}},
    {"zone.*.auth_order", Type::text, at_once, "", "As auth_order, for this zone",
     chain_order<&B::auth_order>},
    {"zone.*.acl_order", Type::text, new_clients, "", "As acl_order, for this zone",
     chain_order<&B::acl_order>},
    {"zone.*.allow_anonymous",
     Type::word,
     new_clients,
     "",
     "As allow_anonymous, for this zone",
     allow_anonymous,
     {},
     anonymous_words},
    {"zone.*.enable_ban", Type::flag, new_clients, "on", "Whether bans hold for the clients of this zone",
     zone_access<&B::enable_ban>},
    {"flapping_detect_policy", Type::flapping, at_once, "30, 1m, 5m",
     "Of zones that detect it: a client whose connections end so often within that time is banned for the "
     "other",
     flapping},
    {"zone.*.enable_flapping_detect", Type::flag, new_clients, "off",
     "Whether clients of this zone that come and go all the time are banned",
     zone_access<&B::enable_flapping_detect>},
    {"zone.*.bypass_auth_plugins", Type::boolean, new_clients, "false",
     "Whether passwords are not looked at in this zone", zone_access<&B::bypass_auth>},
    {"zone.*.enable_acl", Type::flag, new_clients, "on", "Whether rules hold for the clients of this zone",
     zone_access<&B::enable_acl>},
    {"zone.*.acl_nomatch", Type::word, new_clients, "", "As acl_nomatch", acl_nomatch, {}, nomatch_words},
    {"zone.*.acl_deny_action",
     Type::word,
     new_clients,
     "",
     "As acl_deny_action",
     acl_deny_action,
     {},
     deny_words},
};

}  // namespace

std::span<const Key> access_keys() {
  return access_table;
}

}  // namespace meshmq::config
