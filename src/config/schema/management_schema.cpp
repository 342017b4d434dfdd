// Keys of the management API, its listeners, and of Prometheus.

#include "config/schema/assign.hpp"
#include "config/schema/schema.hpp"

namespace meshmq::config {

namespace {

void set_api_sender(Target& t, const Value& v) {
  t.config.node.api_sender = v.text == "none" ? "" : "http_api";
  t.config.node.ignores_api_client_id = v.text == "always_http_api";
}

template <auto Field>
void set_management(Target& t, const Value& v) {
  assign(t.config.management.*Field, v);
}
template <auto Field>
void set_oidc(Target& t, const Value& v) {
  assign(t.config.management.oidc.*Field, v);
}
template <auto Which>
void address(Target& t, const Value& v) {
  if (v.text == "off") return;
  HttpListener& listener = t.config.management.*Which;
  listener.on = true;
  listener.host = v.text;
  listener.port = static_cast<std::uint16_t>(v.number);
}
template <auto Which>
void connections_max(Target& t, const Value& v) {
  assign((t.config.management.*Which).connections_max, v);
}

void https_address(Target& t, const Value& v) {
  t.https->on = true;
  t.https->host = v.text;
  t.https->port = static_cast<std::uint16_t>(v.number);
}
void https_connections_max(Target& t, const Value& v) {
  assign(t.https->connections_max, v);
}
template <auto Field>
void set_https_tls(Target& t, const Value& v) {
  assign(t.https->tls.*Field, v);
}
template <auto Field>
void set_https_certificate(Target& t, const Value& v) {
  assign(t.https->tls.certificate.*Field, v);
}
void https_verify(Target& t, const Value& v) {
  t.https->tls.verify_peer = v.text == "verify_peer";
}
void ignore_https(Target&, const Value&) {}

constexpr Range clients{1, 1'000'000};

constexpr Key management_table[] = {
    {"dashboard.listener.http",
     Type::address,
     restart,
     "",
     "HTTP address of the dashboard, the management API, `/metrics` and `/status`, or `off`; the bundled "
     "configuration sets 127.0.0.1:18083",
     address<&Management::dashboard>,
     {},
     "off"},
    {"dashboard.listener.http.max_clients", Type::integer, restart, "512",
     "Maximum number of concurrent connections on this listener", connections_max<&Management::dashboard>,
     clients},
    {"management.listener.http", Type::address, restart, "",
     "Additional HTTP address of the management API, `/metrics` and `/status`; EMQ X 4.3 uses 8081",
     address<&Management::api>},
    {"management.listener.http.max_clients", Type::integer, restart, "512",
     "Maximum number of concurrent connections on this listener", connections_max<&Management::api>, clients},
    {"{dashboard,management}.listener.https", Type::address, restart, "",
     "HTTPS address of this dashboard or management listener; EMQ X 4.3 uses 18084 and 8081", https_address},
    {"{dashboard,management}.listener.https.max_clients", Type::integer, restart, "512",
     "Maximum number of concurrent connections on this listener", https_connections_max, clients},
    {"{dashboard,management}.listener.https.certfile", Type::text, restart, "",
     "PEM file with the server certificate, followed by any intermediate certificates",
     set_https_certificate<&tls::Certificate::certfile>},
    {"{dashboard,management}.listener.https.keyfile", Type::text, restart, "",
     "PEM file with the private key of the server certificate",
     set_https_certificate<&tls::Certificate::keyfile>},
    secret_key({"{dashboard,management}.listener.https.key_password", Type::text, restart, "",
                "Password of the private key file, if it is encrypted",
                set_https_certificate<&tls::Certificate::key_password>}),
    {"{dashboard,management}.listener.https.cacertfile", Type::text, restart, "",
     "PEM file with the CA certificates for verifying client certificates",
     set_https_tls<&tls::Options::cacertfile>},
    {"{dashboard,management}.listener.https.verify",
     Type::word,
     restart,
     "verify_none",
     "verify_peer requests and verifies a client certificate (mutual TLS); verify_none does not request one",
     https_verify,
     {},
     "verify_peer verify_none"},
    {"{dashboard,management}.listener.https.fail_if_no_peer_cert", Type::boolean, restart, "false",
     "With verify_peer: reject clients that present no certificate",
     set_https_tls<&tls::Options::fail_if_no_peer_cert>},
    {"{dashboard,management}.listener.https.depth",
     Type::integer,
     restart,
     "10",
     "Maximum number of intermediate certificates in a client's certificate chain",
     set_https_tls<&tls::Options::depth>,
     {0, 100}},
    {"{dashboard,management}.listener.https.tls_versions", Type::text, restart, "tlsv1.3,tlsv1.2",
     "Enabled TLS versions", set_https_tls<&tls::Options::tls_versions>},
    {"{dashboard,management}.listener.https.ciphers", Type::text, restart, "",
     "Cipher suites in OpenSSL notation, in order of preference; if unset, OpenSSL's defaults",
     set_https_tls<&tls::Options::ciphers>},
    {"{dashboard,management}.listener.https.honor_cipher_order", Type::flag, restart, "on",
     "Prefer the server's cipher order to the client's", set_https_tls<&tls::Options::honor_cipher_order>},
    {"{dashboard,management}.listener.https.dhfile", Type::text, restart, "",
     "PEM file with Diffie-Hellman parameters; if unset, they are chosen to match the certificate",
     set_https_tls<&tls::Options::dhfile>},
    {"{dashboard,management}.listener.https.reuse_sessions", Type::flag, restart, "on",
     "Enable TLS session resumption", set_https_tls<&tls::Options::reuse_sessions>},
    {"{dashboard,management}.listener.https.secure_renegotiate", Type::flag, restart, "on",
     "Accepted for compatibility; TLS renegotiation is always disabled", ignore_https},
    {"dashboard.pages", Type::flag, restart, "on",
     "Serve the web dashboard on the dashboard listeners; off: only the API, `/metrics` and `/status`",
     set_management<&Management::pages>},
    {"dashboard.directory", Type::text, restart, "",
     "Directory of the dashboard's static files; if unset, share/meshmq/dashboard in the installation prefix",
     set_management<&Management::pages_directory>},
    {"management.default_application.id", Type::text, at_once, "admin",
     "ID of the default API application (the username for HTTP Basic authentication)",
     set_management<&Management::application_id>},
    secret_key({"management.default_application.secret", Type::text, at_once, default_application_secret,
                "Secret of the default API application (the password for HTTP Basic authentication)",
                set_management<&Management::application_secret>}),
    {"management.default_application.secret_file", Type::text, restart, "",
     "File with the secret of the default API application, relative to node.data_dir; generated and printed "
     "at first start if missing. management.default_application.secret overrides it",
     set_management<&Management::application_secret_file>},
    {"dashboard.hosts", Type::text, at_once, "",
     "Additional host names accepted in requests to the dashboard and API, comma-separated: "
     "mqtt.example.com, *.example.com, or * for any",
     set_management<&Management::hosts>},
    {"dashboard.default_user.login", Type::text, at_once, "admin", "Username of the default dashboard user",
     set_management<&Management::default_user>},
    secret_key({"dashboard.default_user.password", Type::text, at_once, "public",
                "Initial password of the default dashboard user; the password `public` must be changed at "
                "first login",
                set_management<&Management::default_password>}),
    {"dashboard.token_lifetime",
     Type::duration_s,
     at_once,
     "1h",
     "Lifetime of a dashboard login token",
     set_management<&Management::token_lifetime>,
     {1000, INT64_MAX}},
    {"dashboard.sso.oidc.enable", Type::boolean, at_once, "false",
     "Offer dashboard login through an OpenID Connect provider", set_oidc<&Oidc::on>},
    {"dashboard.sso.oidc.issuer", Type::text, at_once, "",
     "Issuer URL of the OpenID provider; HTTPS is required except on loopback", set_oidc<&Oidc::issuer>},
    {"dashboard.sso.oidc.clientid", Type::text, at_once, "",
     "Client ID of the dashboard at the OpenID provider", set_oidc<&Oidc::client_id>},
    secret_key({"dashboard.sso.oidc.secret", Type::text, at_once, "",
                "Client secret of the dashboard at the OpenID provider; unset for a public client",
                set_oidc<&Oidc::secret>}),
    {"dashboard.sso.oidc.scopes", Type::text, at_once, "openid",
     "Comma-separated scopes to request from the OpenID provider; openid is always included",
     set_oidc<&Oidc::scopes>},
    {"dashboard.sso.oidc.name_var", Type::text, at_once, "${sub}",
     "Template over an OpenID user's claims for the name in the dashboard and the audit log",
     set_oidc<&Oidc::name_var>},
    {"dashboard.sso.oidc.role_expr", Type::text, at_once, "",
     "Expression over an OpenID user's claims that gives administrator or viewer; any other result refuses "
     "the login",
     set_oidc<&Oidc::role_expr>},
    {"dashboard.sso.oidc.dashboard_addr", Type::text, at_once, "",
     "URL at which browsers open the dashboard; the OpenID redirect URI is this URL followed by "
     "/api/v5/sso/oidc/callback",
     set_oidc<&Oidc::dashboard_addr>},
    {"dashboard.sso.oidc.cacertfile", Type::text, at_once, "",
     "PEM file with the CA certificates for verifying the OpenID provider; if unset, the system's",
     set_oidc<&Oidc::cacertfile>},
    {"management.publish_sender",
     Type::word,
     at_once,
     "none",
     "Sender that rules and hooks see for an API message without a clientid; always_http_api also ignores a "
     "clientid, as EMQX 5 does",
     set_api_sender,
     {},
     "none http_api always_http_api"},
    {"management.max_row_limit",
     Type::integer,
     at_once,
     "10000",
     "Maximum number of rows per page in API responses",
     set_management<&Management::rows_max>,
     {1, 1'000'000}},
    {"management.max_body_size",
     Type::bytes,
     restart,
     "1MB",
     "Maximum size of an API request body",
     set_management<&Management::body_bytes_max>,
     {1024, 1 << 30}},
    {"management.max_import_size",
     Type::bytes,
     restart,
     "256MB",
     "Maximum size of an imported file; in a MeshMQ export, of each entry",
     set_management<&Management::import_bytes_max>,
     {1024, INT64_MAX}},
    {"prometheus.emqx_names", Type::flag, at_once, "off",
     "Use EMQ X's metric names in /metrics, for existing Grafana dashboards",
     set_management<&Management::emqx_names>},
    {"management.hide_v4_from_exporter", Type::flag, at_once, "off",
     "Answer requests of EMQX's exporter for /api/v4 with 404, so that it reads the more complete /api/v5",
     set_management<&Management::hides_v4_from_exporter>},
    {"prometheus.auth", Type::flag, at_once, "off", "Require API credentials for Prometheus metrics",
     set_management<&Management::metrics_need_login>},
};

}  // namespace

HttpListener* https_listener_of(Management& management, std::string_view key) {
  if (key.starts_with("dashboard.listener.https")) return &management.dashboard_tls;
  if (key.starts_with("management.listener.https")) return &management.api_tls;
  return nullptr;
}

std::span<const Key> management_keys() {
  return management_table;
}

}  // namespace meshmq::config
