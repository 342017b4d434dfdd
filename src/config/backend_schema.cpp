// Keys of backends of authentication. access::BackendSettings reads them.

#include "config/schema.hpp"

namespace meshmq::config {

void backend_setting(Target& t, const Value& v) {
  t.config.access.backends.insert_or_assign(std::string(t.key), v);
  if (t.is_set) t.config.access.named_backends.emplace(name_in("auth.*", t.key));
}

namespace {

constexpr Range backend_time = {1, 300'000};

constexpr Key backend_table[] = {
    {"auth.{jwt,http,pgsql,mysql,redis,ldap,mongo}.on_error",
     Type::word,
     restart,
     "deny",
     "What holds while the backend fails: clients are told to try again, or the next in the chain is asked",
     backend_setting,
     {},
     "deny ignore"},
    {"auth.{jwt,http,pgsql,mysql,redis,ldap,mongo}.ssl.cacertfile", Type::text, restart, "",
     "Authorities that vouch for the backend's server; not set: those that this machine trusts",
     backend_setting},
    {"auth.{jwt,http,pgsql,mysql,redis,ldap,mongo}.ssl.certfile", Type::text, restart, "",
     "Certificate that the node shows to the backend", backend_setting},
    {"auth.{jwt,http,pgsql,mysql,redis,ldap,mongo}.ssl.keyfile", Type::text, restart, "",
     "Private key of the certificate for the backend", backend_setting},
    {"auth.{jwt,http,pgsql,mysql,redis,ldap,mongo}.ssl.verify",
     Type::word,
     restart,
     "true",
     "Whether the certificate of the backend's server is verified",
     backend_setting,
     {},
     "true false verify_peer verify_none"},
    {"auth.{jwt,http,pgsql,mysql,redis,ldap,mongo}.ssl.server_name_indication", Type::text, restart, "",
     "Name that the server's certificate must have instead of its host; `disable`: any name",
     backend_setting},

    {"auth.{jwt,http}.proxy", Type::text, restart, "",
     "HTTP proxy for the backend's requests, as `http://[user:password@]host:port`; not set: none",
     backend_setting},

    {"auth.jwt.secret", Type::text, restart, "", "Key of tokens that are signed with HMAC", backend_setting},
    {"auth.jwt.pubkey", Type::text, restart, "",
     "PEM file with the public key or certificate of who signs tokens", backend_setting},
    {"auth.jwt.jwks", Type::text, restart, "", "URL of the key set of who signs tokens", backend_setting},
    {"auth.jwt.jwks.refresh_interval",
     Type::duration_ms,
     restart,
     "5m",
     "How often the key set is fetched",
     backend_setting,
     {100, 604'800'000}},
    {"auth.jwt.from",
     Type::word,
     restart,
     "password",
     "Field of CONNECT that holds the token",
     backend_setting,
     {},
     "password username"},
    {"auth.jwt.verify_claims", Type::flag, restart, "on", "Whether auth.jwt.verify_claims.* count",
     backend_setting},
    {"auth.jwt.verify_claims.*", Type::text, restart, "",
     "Value that this claim must have; `%u`: the user name, `%c`: the client id", backend_setting},
    {"auth.jwt.leeway",
     Type::duration_ms,
     restart,
     "0s",
     "Clock skew that is tolerated in the claims `exp` and `nbf`",
     backend_setting,
     {0, 3'600'000}},
    {"auth.jwt.acl_claim_name", Type::text, restart, "acl", "Claim that lists the client's topics",
     backend_setting},
    {"auth.jwt.disconnect_after_expire", Type::flag, restart, "on",
     "Whether a client is disconnected when its token expires; otherwise it may no longer publish or "
     "subscribe",
     backend_setting},

    {"auth.http.auth_req.url", Type::text, restart, "", "URL that is asked whether a client may come in",
     backend_setting},
    {"auth.http.super_req.url", Type::text, restart, "",
     "URL that is asked whether an accepted client is a superuser", backend_setting},
    {"auth.http.acl_req.url", Type::text, restart, "", "URL that is asked whether a client may use a topic",
     backend_setting},
    {"auth.http.{auth_req,super_req,acl_req}.method",
     Type::word,
     restart,
     "post",
     "Method of the request",
     backend_setting,
     {},
     "post get"},
    {"auth.http.auth_req.params", Type::text, restart, "clientid=%c,username=%u,password=%P",
     "Parameters of the request", backend_setting},
    {"auth.http.super_req.params", Type::text, restart, "clientid=%c,username=%u",
     "Parameters of the request", backend_setting},
    {"auth.http.acl_req.params", Type::text, restart,
     "access=%A,username=%u,clientid=%c,ipaddr=%a,topic=%t,mountpoint=%m", "Parameters of the request",
     backend_setting},
    {"auth.http.{auth_req,super_req,acl_req}.headers.*", Type::text, restart, "",
     "Header of the request; `content_type = application/json` sends JSON instead of a form",
     backend_setting},
    {"auth.http.timeout", Type::duration_or_integer, restart, "5s", "Longest time for one request",
     backend_setting, backend_time},
    {"auth.http.connect_timeout", Type::duration_or_integer, restart, "5s",
     "Longest time for connecting to the service", backend_setting, backend_time},
    {"auth.http.pool_size",
     Type::integer,
     restart,
     "32",
     "Connections to the service, each with one request at a time",
     backend_setting,
     {1, 1024}},
};

}  // namespace

std::span<const Key> backend_keys() {
  return backend_table;
}

}  // namespace meshmq::config
