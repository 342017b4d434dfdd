// The keys of listeners.

#include <algorithm>
#include <utility>

#include "config/schema/assign.hpp"
#include "config/schema/schema.hpp"

namespace meshmq::config {

namespace {

template <auto Field>
void listener(Target& t, const Value& v) {
  assign(t.listener->*Field, v);
}
template <auto Field>
void set_tls(Target& t, const Value& v) {
  assign(t.listener->tls.*Field, v);
}
void verify(Target& t, const Value& v) {
  t.listener->tls.verify_peer = v.text == "verify_peer";
}
void crl_check(Target& t, const Value& v) {
  t.listener->tls.crl_check_chain = v.text == "chain";
}
void psk_keys(Target& t, const Value& v) {
  t.listener->tls.psk_keys_are_text = v.text == "text";
}
void alpn(Target& t, const Value& v) {
  t.listener->tls.alpn = v.text;
  t.listener->tls.alpn_demanded = true;
}
template <auto Field>
void peer_cert_as(Target& t, const Value& v) {
  constexpr std::pair<std::string_view, tls::PeerCertAs> words[] = {{"cn", tls::PeerCertAs::cn},
                                                                    {"dn", tls::PeerCertAs::dn},
                                                                    {"crt", tls::PeerCertAs::crt},
                                                                    {"pem", tls::PeerCertAs::pem},
                                                                    {"md5", tls::PeerCertAs::md5}};
  for (const auto& [word, value] : words) {
    if (v.text == word) t.listener->tls.*Field = value;
  }
}
/// `sni.<name>`, or else the listener's own.
template <auto Field>
void certificate(Target& t, const Value& v) {
  assign((t.certificate == nullptr ? t.listener->tls.certificate : *t.certificate).*Field, v);
}

void listener_address(Target& t, const Value& v) {
  t.listener->host = v.text;
  t.listener->port = static_cast<std::uint16_t>(v.number);
}
void access_rule(Target& t, const Value& v) {
  t.access->rule = v.text;
}
/// One limit for all: the largest that any listener asks for.
void high_watermark(Target& t, const Value& v) {
  std::size_t& limit = t.config.node.broker.output_bytes_max;
  limit = std::max(limit, static_cast<std::size_t>(v.number));
}
void ignore(Target&, const Value&) {}

using L = Listener;
using O = tls::Options;
using C = tls::Certificate;
constexpr Range listener_counter{0, UINT32_MAX};
constexpr Range listener_positive_ms{1, INT64_MAX};
constexpr std::string_view peer_cert_words = "cn dn crt pem md5";

constexpr Key listener_table[] = {
    // ---- any kind
    {"listener.{tcp,ssl,ws,wss}.*", Type::address, new_clients, "",
     "Address and port of this MQTT listener; the listener name is arbitrary", listener_address},
    {"listener.unix.*", Type::text, new_clients, "", "Path of the Unix domain socket for local clients",
     listener<&L::unix_path>},
    {"listener.{tcp,ssl,ws,wss,unix}.*.enable", Type::boolean, at_once, "true",
     "Open this listener; disabling it disconnects its clients", listener<&L::enable>},
    {"listener.unix.*.mode", Type::mode, new_clients, "0660",
     "File permissions of the Unix domain socket, in octal", listener<&L::unix_mode>},
    {"listener.{tcp,ssl,ws,wss,unix}.*.zone", Type::text, new_clients, "external",
     "Zone of this listener's clients; the settings zone.<name>.* apply to them", listener<&L::zone>},
    {"listener.{tcp,ssl,ws,wss,unix}.*.mountpoint", Type::mountpoint, new_clients, "",
     "Topic prefix for the clients of this listener; see zone.*.mountpoint", listener<&L::mountpoint>},
    {"listener.{tcp,ssl,ws,wss,unix}.*.rate_limit", Type::rate, new_clients, "",
     "Inbound byte rate limit per client, as size,period; applies unless the zone sets one",
     listener<&L::rate_limit>},
    {"listener.tcp.*.max_connections", Type::integer, at_once, "1024000",
     "Maximum number of concurrent connections on this listener", listener<&L::connections_max>,
     listener_counter},
    {"listener.{ssl,ws,wss,unix}.*.max_connections", Type::integer, at_once, "102400",
     "Maximum number of concurrent connections on this listener", listener<&L::connections_max>,
     listener_counter},
    {"listener.{tcp,ws,unix}.*.max_conn_rate", Type::integer, at_once, "10000",
     "Maximum number of connections accepted per second; 0: unlimited", listener<&L::accepts_per_s_max>,
     listener_counter},
    {"listener.{ssl,wss}.*.max_conn_rate", Type::integer, at_once, "2000",
     "Maximum number of connections accepted per second; 0: unlimited", listener<&L::accepts_per_s_max>,
     listener_counter},
    {"listener.{tcp,ssl,ws,wss,unix}.*.backlog",
     Type::integer,
     new_clients,
     "1024",
     "Listen backlog: maximum number of connections waiting to be accepted",
     listener<&L::backlog>,
     {1, 65535}},
    {"listener.{tcp,ssl,ws,wss}.*.nodelay", Type::boolean, new_clients, "true",
     "Set TCP_NODELAY, which sends small packets without delay", listener<&L::nodelay>},
    {"listener.{tcp,ssl,ws,wss,unix}.*.sndbuf",
     Type::bytes,
     new_clients,
     "",
     "Socket send buffer size (SO_SNDBUF) of each connection",
     listener<&L::send_buffer_bytes>,
     {1024, INT32_MAX}},
    {"listener.{tcp,ssl,ws,wss,unix}.*.recbuf",
     Type::bytes,
     new_clients,
     "",
     "Socket receive buffer size (SO_RCVBUF) of each connection",
     listener<&L::receive_buffer_bytes>,
     {1024, INT32_MAX}},
    {"listener.{tcp,ssl,ws,wss,unix}.*.send_timeout", Type::duration_ms, new_clients, "15s",
     "Close a connection when the client has not read any pending data for this long",
     listener<&L::send_timeout>, listener_positive_ms},
    {"listener.{tcp,ssl,ws,wss,unix}.*.high_watermark",
     Type::bytes,
     new_clients,
     "1MB",
     "Bytes buffered for a slow client before further messages are queued in its session; the largest value "
     "of all listeners applies",
     high_watermark,
     {4096, INT64_MAX}},
    {"listener.{tcp,ssl,ws,wss}.*.access.*", Type::access_rule, new_clients, "",
     "IP access rule: `allow` or `deny`, followed by `all`, an address or a network such as 10.0.0.0/8; "
     "rules are evaluated in numeric order and the first match applies",
     access_rule},
    {"listener.{tcp,ssl,ws,wss}.*.proxy_protocol", Type::flag, new_clients, "off",
     "Require a PROXY protocol header (version 1 or 2) with the client's address on every connection",
     listener<&L::proxy_protocol>},
    {"listener.{tcp,ssl,ws,wss}.*.proxy_protocol_timeout", Type::duration_ms, new_clients, "3s",
     "Timeout for receiving the PROXY protocol header", listener<&L::proxy_protocol_timeout>,
     listener_positive_ms},
    {"listener.{tcp,ws}.*.peer_cert_as_username",
     Type::word,
     new_clients,
     "",
     "With proxy_protocol: use the common name of the client certificate reported by the proxy as the "
     "username",
     peer_cert_as<&O::peer_cert_as_username>,
     {},
     "cn"},
    {"listener.{tcp,ws}.*.peer_cert_as_clientid",
     Type::word,
     new_clients,
     "",
     "With proxy_protocol: use the common name of the client certificate reported by the proxy as the client "
     "ID",
     peer_cert_as<&O::peer_cert_as_clientid>,
     {},
     "cn"},

    // ---- TLS, see docs/secure/tls.md
    {"listener.{ssl,wss}.*.certfile", Type::text, new_clients, "",
     "PEM file with the server certificate, followed by any intermediate certificates",
     certificate<&C::certfile>},
    {"listener.{ssl,wss}.*.keyfile", Type::text, new_clients, "",
     "PEM file with the private key of the server certificate", certificate<&C::keyfile>},
    secret_key({"listener.{ssl,wss}.*.key_password", Type::text, new_clients, "",
                "Password of the private key file, if it is encrypted", certificate<&C::key_password>}),
    {"listener.{ssl,wss}.*.ocspfile", Type::text, new_clients, "",
     "DER file with the OCSP response to staple to the server certificate", certificate<&C::ocspfile>},
    {"listener.{ssl,wss}.*.sni.*.hostname", Type::text, new_clients, "",
     "SNI host name that selects this certificate, such as `*.example.org`; if unset, the names in the "
     "certificate",
     certificate<&C::hostname>},
    {"listener.{ssl,wss}.*.sni.*.certfile", Type::text, new_clients, "",
     "PEM file with the server certificate for this SNI host name", certificate<&C::certfile>},
    {"listener.{ssl,wss}.*.sni.*.keyfile", Type::text, new_clients, "",
     "PEM file with the private key for this SNI host name", certificate<&C::keyfile>},
    secret_key({"listener.{ssl,wss}.*.sni.*.key_password", Type::text, new_clients, "",
                "Password of the private key file for this SNI host name", certificate<&C::key_password>}),
    {"listener.{ssl,wss}.*.sni.*.ocspfile", Type::text, new_clients, "",
     "DER file with the OCSP response for this SNI host name", certificate<&C::ocspfile>},
    {"listener.{ssl,wss}.*.cacertfile", Type::text, new_clients, "",
     "CA certificates for verifying client certificates: a PEM file, or a directory prepared by `openssl "
     "rehash`",
     set_tls<&O::cacertfile>},
    {"listener.{ssl,wss}.*.verify",
     Type::word,
     new_clients,
     "verify_none",
     "verify_peer requests and verifies a client certificate (mutual TLS); verify_none does not request one",
     verify,
     {},
     "verify_peer verify_none"},
    {"listener.{ssl,wss}.*.fail_if_no_peer_cert", Type::boolean, new_clients, "false",
     "With verify_peer: reject clients that present no certificate", set_tls<&O::fail_if_no_peer_cert>},
    {"listener.{ssl,wss}.*.depth",
     Type::integer,
     new_clients,
     "10",
     "Maximum number of intermediate certificates in a client's certificate chain",
     set_tls<&O::depth>,
     {0, 100}},
    {"listener.{ssl,wss}.*.crlfile", Type::text, new_clients, "",
     "PEM file with certificate revocation lists (CRLs); revoked client certificates are rejected",
     set_tls<&O::crlfile>},
    {"listener.{ssl,wss}.*.crl_check",
     Type::word,
     new_clients,
     "peer",
     "Which CAs must have a CRL in crlfile. peer: the issuer of the client certificate; chain: every CA in "
     "the chain",
     crl_check,
     {},
     "peer chain"},
    {"listener.{ssl,wss}.*.peer_cert_as_username",
     Type::word,
     new_clients,
     "",
     "Field of the client certificate to use as the username",
     peer_cert_as<&O::peer_cert_as_username>,
     {},
     peer_cert_words},
    {"listener.{ssl,wss}.*.peer_cert_as_clientid",
     Type::word,
     new_clients,
     "",
     "Field of the client certificate to use as the client ID",
     peer_cert_as<&O::peer_cert_as_clientid>,
     {},
     peer_cert_words},
    {"listener.{ssl,wss}.*.psk_file", Type::text, new_clients, "",
     "File with TLS pre-shared keys, one `identity:key` per line; makes a server certificate optional",
     set_tls<&O::psk_file>},
    {"listener.{ssl,wss}.*.psk_keys",
     Type::word,
     new_clients,
     "hex",
     "Encoding of the keys in psk_file: hex, or text for literal bytes as in EMQ X 4.3's psk.txt",
     psk_keys,
     {},
     "hex text"},
    {"listener.{ssl,wss}.*.tls_versions", Type::text, new_clients, "tlsv1.3,tlsv1.2",
     "Enabled TLS versions; tlsv1.1 and tlsv1 are insecure and intended only for legacy devices",
     set_tls<&O::tls_versions>},
    {"listener.{ssl,wss}.*.ciphers", Type::text, new_clients, "",
     "Cipher suites in OpenSSL notation, in order of preference; if unset, OpenSSL's defaults",
     set_tls<&O::ciphers>},
    {"listener.{ssl,wss}.*.psk_ciphers", Type::text, new_clients, "",
     "Cipher suites for a listener with psk_file; replaces ciphers", set_tls<&O::psk_ciphers>},
    {"listener.{ssl,wss}.*.honor_cipher_order", Type::flag, new_clients, "on",
     "Prefer the server's cipher order to the client's", set_tls<&O::honor_cipher_order>},
    {"listener.{ssl,wss}.*.dhfile", Type::text, new_clients, "",
     "PEM file with Diffie-Hellman parameters; if unset, they are chosen to match the certificate",
     set_tls<&O::dhfile>},
    {"listener.ssl.*.alpn", Type::text, new_clients, "",
     "Accepted ALPN protocols; a client that uses ALPN must offer one of them. If unset, `mqtt` is selected "
     "when offered and other offers are ignored",
     alpn},
    {"listener.wss.*.alpn", Type::text, new_clients, "",
     "Accepted ALPN protocols; a client that uses ALPN must offer one of them. If unset, `http/1.1` is "
     "selected when offered",
     alpn},
    {"listener.{ssl,wss}.*.reuse_sessions", Type::flag, new_clients, "on", "Enable TLS session resumption",
     set_tls<&O::reuse_sessions>},
    {"listener.{ssl,wss}.*.secure_renegotiate", Type::flag, new_clients, "on",
     "Accepted for compatibility; TLS renegotiation is always disabled", ignore},
    {"listener.{ssl,ws,wss}.*.handshake_timeout", Type::duration_ms, new_clients, "15s",
     "Timeout for completing the TLS and WebSocket handshakes", listener<&L::handshake_timeout>,
     listener_positive_ms},
};

}  // namespace

std::span<const Key> listener_keys() {
  return listener_table;
}

}  // namespace meshmq::config
