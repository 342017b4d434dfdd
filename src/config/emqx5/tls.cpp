// `ssl_options` of listeners, and `ssl` of the clients of backends.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/text.hpp"
#include "config/emqx5/sections.hpp"

namespace meshmq::config::emqx5 {

namespace {

constexpr std::string_view erlang_tls_options =
    "log_level=notice hibernate_after=5s cacerts=false user_lookup_fun=emqx_tls_psk:lookup";

/// Empty if the value means a file that comes with EMQX, and that file is not here.
std::string own_file(Translator& t, const Place& place, const std::string& example) {
  const std::string shipped = "${EMQX_ETC_DIR}/certs/" + example;
  std::string file = t.path(place, shipped);
  return file == t.deployment.locate(shipped, t.host) && !t.host.exists(file) ? "" : file;
}

void translate_ciphers(Translator& t, const Place& place, const std::string& key) {
  std::vector<std::string> ciphers = split_list(t.text(place));
  const auto needs_key = [](const std::string& cipher) { return cipher.find("PSK") != std::string::npos; };
  if (std::erase_if(ciphers, needs_key) > 0 && ciphers.empty())
    t.refuse(place, "only clients with a pre-shared key may connect; use the listener's key psk_file");
  if (!ciphers.empty()) t.set(key, fmt::format("{}", fmt::join(ciphers, ",")), place);
}

void translate_versions(Translator& t, const Place& place, const std::string& key) {
  std::vector<std::string> versions = split_list(t.text(place));
  std::erase_if(versions, [](const std::string& version) { return version.starts_with("dtls"); });
  if (!versions.empty()) t.set(key, fmt::format("{}", fmt::join(versions, ",")), place);
}

}  // namespace

bool translate_server_tls(Translator& t, const Place& options, const std::string& prefix) {
  const auto copy_file = [&](const std::string& key, const std::string& example) {
    const std::string file = own_file(t, options[key], example);
    if (!file.empty() && options[key]) t.set(prefix + key, file, options[key]);
    if (!file.empty() && !options[key]) t.imply(prefix + key, file);
    return !file.empty();
  };
  const bool has_certificate = copy_file("certfile", "cert.pem");
  copy_file("keyfile", "key.pem");
  // The CA that comes with EMQX has nothing to do with the operator's certificate.
  if (options["cacertfile"] || t.text(options["verify"]) == "verify_peer")
    copy_file("cacertfile", "cacert.pem");
  t.copy_each(
      options, prefix,
      "verify fail_if_no_peer_cert depth password>key_password dhfile honor_cipher_order reuse_sessions "
      "secure_renegotiate");
  translate_versions(t, options["versions"], prefix + "tls_versions");
  translate_ciphers(t, options["ciphers"], prefix + "ciphers");
  if (t.flag(options["enable_crl_check"], false))
    t.refuse(options["enable_crl_check"],
             "revocation lists are not downloaded; use the listener's key crlfile");
  if (t.flag(options["ocsp.enable_ocsp_stapling"], false))
    t.warn(options["ocsp"], "OCSP responses are not downloaded; use the listener's key ocspfile");
  t.accept(options["ocsp"]);
  t.ignore(options, erlang_tls_options);
  t.ignore(options, "client_renegotiation=true gc_after_handshake=false handshake_timeout=15s");
  if (t.text(options["partial_chain"], "false") != "false")
    t.refuse(options["partial_chain"], "certificates are always verified up to a root in cacertfile");
  return has_certificate;
}

void translate_client_tls(Translator& t, const Place& options, const std::string& prefix) {
  t.set(prefix + "verify", t.text(options["verify"], "verify_none"), options["verify"]);
  for (const std::string& key : words_of("cacertfile certfile keyfile"))
    t.set(prefix + key, t.path(options[key]), options[key]);
  t.set(prefix + "server_name_indication", t.text(options["server_name_indication"]), options);
  t.accept(options["enable"]);
  if (t.text(options["versions"]) != "tlsv1.3,tlsv1.2" && options["versions"])
    t.warn(options["versions"], "TLS 1.2 and 1.3 are used");
  t.ignore(options, erlang_tls_options);
  t.ignore(options,
           "ciphers depth=10 reuse_sessions=true secure_renegotiate=true partial_chain=false "
           "middlebox_comp_mode=true");
}

}  // namespace meshmq::config::emqx5
