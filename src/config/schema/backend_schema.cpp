// Keys of backends of authentication. access::BackendSettings reads them.

#include "config/schema/schema.hpp"

namespace meshmq::config {

void backend_setting(Target& t, const Value& v) {
  t.config.access.backends.insert_or_assign(std::string(t.key), v);
  if (t.is_set) t.config.access.named_backends.emplace(name_in("auth.*", t.key));
  if (v.text.find("${cert_pem}") == std::string::npos) return;
  for (Listener& listener : t.config.listeners) listener.tls.reports_certificate = true;
}

namespace {

constexpr Range backend_time = {1, 300'000};

void backend_switch(Target& t, const Value& v) {
  if (v.number == 0) t.config.access.disabled_backends.emplace(name_in("auth.*", t.key));
}

void backend_precondition(Target& t, const Value& v) {
  t.config.access.preconditions.emplace(name_in("auth.*", t.key), v.text);
}

constexpr Key http_method_key(std::string_view key) {
  constexpr std::string_view help = "HTTP method of this request to the backend";
  return {key, Type::word, at_once, "post", help, backend_setting, {}, "post get put"};
}

constexpr Key http_header_key(std::string_view key) {
  return secret_key({key, Type::text, at_once, "",
                     "HTTP header to send with this request; `content_type = application/json` sends JSON "
                     "instead of form data",
                     backend_setting});
}

constexpr Key http_body_key(std::string_view key) {
  return secret_key(
      {key, Type::text, at_once, "",
       "JSON object with placeholders that this request sends instead of its `params`", backend_setting},
      Secrecy::sensitive);
}

constexpr Key backend_table[] = {
    {"auth.{jwt,http,pgsql,mysql,redis,ldap,mongo,files}.enable", Type::boolean, at_once, "true",
     "Use this backend if it is configured", backend_switch},
    {"auth.{jwt,http,pgsql,mysql,redis,ldap,mongo,files,mnesia}.precondition", Type::text, at_once, "",
     "Expression that selects the clients that this backend authenticates, such as `regex_match(clientid, "
     "'^meter-')`",
     backend_precondition},
    {"auth.{jwt,http,pgsql,mysql,redis,ldap,mongo,files}.on_error",
     Type::word,
     at_once,
     "deny",
     "What happens while the backend is unavailable. deny: clients are refused and can retry; ignore: the "
     "next backend in the chain is queried",
     backend_setting,
     {},
     "deny ignore"},
    keeping_logins(
        {"auth.{jwt,http,pgsql,mysql,redis,ldap,mongo}.ssl.cacertfile", Type::text, at_once, "",
         "CA certificates (PEM) for verifying the backend's server; if unset, the system trust store is used",
         backend_setting}),
    {"auth.{jwt,http,pgsql,mysql,redis,ldap,mongo}.ssl.certfile", Type::text, at_once, "",
     "Client certificate (PEM) that the node presents to the backend", backend_setting},
    keeping_logins({"auth.{jwt,http,pgsql,mysql,redis,ldap,mongo}.ssl.keyfile", Type::text, at_once, "",
                    "Private key (PEM) of the client certificate for the backend", backend_setting}),
    keeping_logins({"auth.{jwt,http,pgsql,mysql,redis,ldap,mongo}.ssl.verify",
                    Type::word,
                    at_once,
                    "true",
                    "Verify the TLS certificate of the backend's server",
                    backend_setting,
                    {},
                    "true false verify_peer verify_none"}),
    {"auth.{jwt,http,pgsql,mysql,redis,ldap,mongo}.ssl.server_name_indication", Type::text, at_once, "",
     "Host name that the backend's certificate must match, if it differs from the server address; `disable` "
     "accepts any name",
     backend_setting},

    secret_key({"auth.{jwt,http}.proxy", Type::text, at_once, "",
                "HTTP proxy for the backend's requests, as `http://[user:password@]host:port`; not set: none",
                backend_setting}),

    affecting(Affects::tokens, secret_key({"auth.jwt.secret", Type::text, at_once, "",
                                           "Secret for verifying JWTs signed with HMAC", backend_setting})),
    {"auth.jwt.secret_base64", Type::flag, at_once, "off", "Decode auth.jwt.secret from Base64",
     backend_setting},
    {"auth.jwt.on_bad_signature",
     Type::word,
     at_once,
     "deny",
     "What happens to a JWT with an invalid signature. deny: the client is refused; ignore: the next backend "
     "in the chain is queried",
     backend_setting,
     {},
     "deny ignore"},
    {"auth.jwt.client_claims", Type::flag, at_once, "off",
     "Honor the JWT claims `is_superuser` and `client_attrs`", backend_setting},
    affecting(Affects::tokens,
              {"auth.jwt.pubkey", Type::text, at_once, "",
               "PEM file with the public key or certificate for verifying JWTs", backend_setting}),
    {"auth.jwt.jwks", Type::text, at_once, "", "URL of the JSON Web Key Set (JWKS) for verifying JWTs",
     backend_setting},
    keeping_logins({"auth.jwt.jwks.refresh_interval",
                    Type::duration_ms,
                    at_once,
                    "5m",
                    "Interval between downloads of the JWKS",
                    backend_setting,
                    {100, 604'800'000}}),
    {"auth.jwt.from",
     Type::word,
     at_once,
     "password",
     "Field of the CONNECT packet that carries the JWT",
     backend_setting,
     {},
     "password username"},
    {"auth.jwt.verify_claims", Type::flag, at_once, "on",
     "Enforce the claims configured in auth.jwt.verify_claims.*", backend_setting},
    {"auth.jwt.verify_claims.*", Type::text, at_once, "",
     "Required value of this JWT claim; `%u` is the username, `%c` the client ID", backend_setting},
    {"auth.jwt.leeway",
     Type::duration_or_integer,
     at_once,
     "0",
     "Clock skew that is tolerated in the claims `exp` and `nbf`",
     backend_setting,
     {0, 3'600'000}},
    {"auth.jwt.acl_claim_name", Type::text, at_once, "acl",
     "Name of the JWT claim that contains the client's ACL", backend_setting},
    {"auth.jwt.disconnect_after_expire", Type::flag, at_once, "on",
     "Disconnect a client when its JWT expires; if off, it stays connected but cannot publish or subscribe",
     backend_setting},

    {"auth.http.auth_req.url", Type::text, at_once, "", "URL of the HTTP authentication request",
     backend_setting},
    {"auth.http.super_req.url", Type::text, at_once, "",
     "URL of the HTTP request that checks whether an authenticated client is a superuser", backend_setting},
    keeping_logins({"auth.http.acl_req.url", Type::text, at_once, "",
                    "URL of the HTTP authorization (ACL) request", backend_setting}),
    http_method_key("auth.http.{auth_req,super_req}.method"),
    keeping_logins(http_method_key("auth.http.acl_req.method")),
    secret_key({"auth.http.auth_req.params", Type::text, at_once, "clientid=%c,username=%u,password=%P",
                "Parameters of this request to the HTTP backend, as comma-separated name=value pairs",
                backend_setting},
               Secrecy::sensitive),
    secret_key({"auth.http.super_req.params", Type::text, at_once, "clientid=%c,username=%u",
                "Parameters of this request to the HTTP backend, as comma-separated name=value pairs",
                backend_setting},
               Secrecy::sensitive),
    keeping_logins(
        secret_key({"auth.http.acl_req.params", Type::text, at_once,
                    "access=%A,username=%u,clientid=%c,ipaddr=%a,topic=%t,mountpoint=%m",
                    "Parameters of this request to the HTTP backend, as comma-separated name=value pairs",
                    backend_setting},
                   Secrecy::sensitive)),
    http_header_key("auth.http.{auth_req,super_req}.headers.*"),
    keeping_logins(http_header_key("auth.http.acl_req.headers.*")),
    http_body_key("auth.http.{auth_req,super_req}.body"),
    keeping_logins(http_body_key("auth.http.acl_req.body")),
    {"auth.http.request_format",
     Type::word,
     at_once,
     "go_auth",
     "Requests with the go_auth_* response formats: those of the http or jwt backend of mosquitto-go-auth, "
     "or of mosquitto-auth-plug",
     backend_setting,
     {},
     "go_auth go_auth_jwt auth_plug"},
    {"auth.http.response_format",
     Type::word,
     at_once,
     "status",
     "How the HTTP backend allows. status: by status 200; result: only by status 204, or 200 with the result "
     "`allow`; go_auth_*: with the requests and responses of mosquitto-go-auth, which replace `params`",
     backend_setting,
     {},
     "status result go_auth_status go_auth_json go_auth_text"},
    keeping_logins({"auth.http.timeout", Type::duration_or_integer, at_once, "5s",
                    "Timeout for one request to the HTTP backend", backend_setting, backend_time}),
    keeping_logins({"auth.http.connect_timeout", Type::duration_or_integer, at_once, "5s",
                    "Timeout for connecting to the HTTP backend", backend_setting, backend_time}),
    keeping_logins({"auth.http.pool_size",
                    Type::integer,
                    at_once,
                    "32",
                    "Number of connections to the HTTP backend; each carries one request at a time",
                    backend_setting,
                    {1, 1024}}),

    {"auth.files.password_file", Type::text, at_once, "",
     "Password file of mosquitto-go-auth, with lines of name:hash", backend_setting},
    keeping_logins(
        {"auth.files.acl_file", Type::text, at_once, "", "ACL file of mosquitto-go-auth", backend_setting}),
    {"auth.files.password_hash", Type::text, at_once, "pbkdf2",
     "Format of the hashes in auth.files.password_file: pbkdf2, `pbkdf2,utf-8`, bcrypt or argon2id",
     backend_setting},
};

}  // namespace

std::span<const Key> backend_keys() {
  return backend_table;
}

}  // namespace meshmq::config
