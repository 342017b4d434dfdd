#include "tls/context.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>

#include <fmt/ranges.h>
#include "tls/certificate_names.hpp"
#include "tls/ciphers.hpp"
#include "tls/session_tickets.hpp"

namespace meshmq::tls {

namespace {

Error setting_error(const std::string& setting, std::string_view what) {
  return {Errc::invalid_argument, fmt::format("{}: {}", setting, what)};
}

std::string lower(std::string text) {
  std::transform(text.begin(), text.end(), text.begin(),
                 [](unsigned char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; });
  return text;
}

std::string day(const ASN1_TIME* time) {
  tm parts{};
  if (ASN1_TIME_to_tm(time, &parts) != 1) return "an unknown date";
  return fmt::format("{}-{:02}-{:02}", parts.tm_year + 1900, parts.tm_mon + 1, parts.tm_mday);
}

/// Negative: past.
int compare_with_now(const ASN1_TIME* time) {
  return X509_cmp_current_time(time);
}

/// Where an SSL knows its context. Not OpenSSL's "app data": Asio's streams hold that place to be theirs.
int context_index() {
  static const int index = SSL_get_ex_new_index(0, nullptr, nullptr, nullptr, nullptr);
  return index;
}

/// Where it knows the name of the pre-shared key that was looked up last.
int identity_index() {
  static const int index = SSL_get_ex_new_index(0, nullptr, nullptr, nullptr, nullptr);
  return index;
}

/// A resumed session has no PSK identity, so a listener that names clients by it issues no tickets.
bool issues_tickets(const Options& options) {
  const bool names_clients = options.peer_cert_as_username != PeerCertAs::nothing ||
                             options.peer_cert_as_clientid != PeerCertAs::nothing;
  return options.reuse_sessions && (options.psk_file.empty() || !names_clients);
}

/// Without a chain in `certfile`, OpenSSL would build one from `cacertfile` and verify it in every handshake.
void build_chain_once(SSL_CTX* context) {
  SSL_CTX_build_cert_chain(context, SSL_BUILD_CHAIN_FLAG_IGNORE_ERROR);
  ERR_clear_error();
}

bool copy_key_and_chain(SSL_CTX* from, SSL_CTX* to) {
  X509* leaf = SSL_CTX_get0_certificate(from);
  STACK_OF(X509)* chain = nullptr;
  SSL_CTX_get0_chain_certs(from, &chain);
  return leaf == nullptr || SSL_CTX_use_cert_and_key(to, leaf, SSL_CTX_get0_privatekey(from), chain, 1) == 1;
}

}  // namespace

// ---------------------------------------------------------------- loading

Options client_options(std::string setting, std::string cacertfile) {
  Options options;
  options.role = Role::client;
  options.certificate.setting = setting;
  options.setting = std::move(setting);
  options.trust_system = cacertfile.empty();
  options.cacertfile = std::move(cacertfile);
  options.verify_peer = true;
  return options;
}

std::vector<std::string> files_of(const Options& options) {
  std::vector<std::string> result;
  const auto add = [&result](const std::string& path) {
    if (!path.empty()) result.push_back(path);
  };
  const auto add_certificate = [&add](const Certificate& one) {
    for (const std::string* path : {&one.certfile, &one.keyfile, &one.ocspfile}) add(*path);
  };
  add_certificate(options.certificate);
  for (const Certificate& one : options.sni) add_certificate(one);
  for (const std::string* path : {&options.cacertfile, &options.crlfile, &options.dhfile, &options.psk_file})
    add(*path);
  return result;
}

Result<Context::Loaded> Context::load(Options options, const std::shared_ptr<const TicketKeys>& ticket_keys) {
  return create(std::move(options), ticket_keys, nullptr);
}

Result<Context::Loaded> Context::reload_trust(const std::shared_ptr<const TicketKeys>& ticket_keys) const {
  return create(options_, ticket_keys, this);
}

Result<Context::Loaded> Context::create(Options options, const std::shared_ptr<const TicketKeys>& ticket_keys,
                                        const Context* previous) {
  std::shared_ptr<Context> context(new Context(std::move(options)));
  Loaded result;
  if (auto loaded = context->load_all(ticket_keys, previous, result.warnings); !loaded)
    return tl::unexpected(loaded.error());
  result.context = std::move(context);
  return result;
}

Result<void> Context::load_all(const std::shared_ptr<const TicketKeys>& ticket_keys, const Context* previous,
                               Warnings& warnings) {
  if (!options_.psk_file.empty()) {
    const PskKeys keys = options_.psk_keys_are_text ? PskKeys::text : PskKeys::hex;
    if (auto read = read_psk_file({setting("psk_file"), options_.psk_file}, keys, psk_); !read) return read;
  }
  for (const std::string& protocol : split_names(options_.alpn)) {
    if (protocol.size() > 255) return tl::unexpected(setting_error(setting("alpn"), "too long"));
    protocols_.push_back(static_cast<char>(protocol.size()));
    protocols_.append(protocol);
  }
  const auto trust = load_trust(warnings);
  if (!trust) return tl::unexpected(trust.error());
  add_expiry({setting("cacertfile"), options_.cacertfile}, trust->authorities, trust_expiries_);
  add_expiry({setting("crlfile"), options_.crlfile}, trust->revocations, trust_expiries_);
  auto first = load_identity(options_.certificate, *trust,
                             previous != nullptr ? previous->main_.get() : nullptr, warnings);
  if (!first) return tl::unexpected(first.error());
  main_ = std::move(*first);
  for (const Certificate& certificate : options_.sni) {
    Warnings repeated;  // those about ciphers and versions have been said
    const Identity* kept = previous != nullptr ? previous->others_.at(others_.size()).get() : nullptr;
    auto other = load_identity(certificate, *trust, kept, repeated);
    if (!other) return tl::unexpected(other.error());
    others_.push_back(std::move(*other));
  }
  if (auto shared = share_tickets(ticket_keys, *trust); !shared) return shared;
  SSL_CTX* context = main_->context.get();
  SSL_CTX_set_tlsext_servername_callback(context, choose_host);
  SSL_CTX_set_tlsext_servername_arg(context, this);
  if (options_.psk_file.empty()) return {};
  SSL_CTX_set_psk_server_callback(context, find_psk);
  SSL_CTX_set_client_hello_cb(context, PskPreference::on_client_hello,
                              &psk_preference_.emplace(context, psk_));
  return {};
}

Result<void> Context::share_tickets(const std::shared_ptr<const TicketKeys>& keys, const Trust& trust) {
  if (!keys || !issues_tickets(options_)) return {};
  TicketScope scope{options_, {main_->context.get()}, trust.authorities, trust.revocations, psk_};
  for (const auto& other : others_) scope.identities.push_back(other->context.get());
  tickets_ = use_ticket_keys(scope, keys);
  if (!tickets_) return tl::unexpected(setting_error(setting("reuse_sessions"), take_openssl_error()));
  return {};
}

int Context::verify(const std::vector<X509Ptr>& chain) const {
  if (!options_.verify_peer) return X509_V_OK;
  STACK_OF(X509)* untrusted = sk_X509_new_null();
  for (const X509Ptr& certificate : chain) sk_X509_push(untrusted, certificate.get());
  X509_STORE_CTX* check = X509_STORE_CTX_new();
  int result = X509_V_ERR_OUT_OF_MEM;
  X509_STORE* store = SSL_CTX_get_cert_store(main_->context.get());
  if (check != nullptr && X509_STORE_CTX_init(check, store, chain.front().get(), untrusted) == 1) {
    X509_STORE_CTX_set_flags(check, X509_V_FLAG_NO_CHECK_TIME);
    X509_STORE_CTX_set_depth(check, options_.depth);
    result = X509_verify_cert(check) == 1 ? X509_V_OK : X509_STORE_CTX_get_error(check);
    // Without its issuer, a certificate can still be found in a revocation list.
    STACK_OF(X509_CRL)* lists = X509_STORE_CTX_get1_crls(check, X509_get_issuer_name(chain.front().get()));
    for (int i = 0; result != X509_V_OK && i < sk_X509_CRL_num(lists); ++i) {
      if (X509_CRL_get0_by_cert(sk_X509_CRL_value(lists, i), nullptr, chain.front().get()) == 1)
        result = X509_V_ERR_CERT_REVOKED;
    }
    sk_X509_CRL_pop_free(lists, X509_CRL_free);
  }
  X509_STORE_CTX_free(check);
  sk_X509_free(untrusted);
  ERR_clear_error();
  return result;
}

bool Context::has_same_psk(const std::string& identity, const Context& other) const {
  const auto own = psk_.find(identity);
  const auto theirs = other.psk_.find(identity);
  return own != psk_.end() && theirs != other.psk_.end() && own->second == theirs->second;
}

std::vector<Expiry> Context::expiries() const {
  std::vector<Expiry> all = trust_expiries_;
  all.insert(all.end(), main_->expiries.begin(), main_->expiries.end());
  for (const auto& other : others_) all.insert(all.end(), other->expiries.begin(), other->expiries.end());
  return all;
}

Result<Context::Trust> Context::load_trust(Warnings& warnings) const {
  Trust trust;
  if (!options_.cacertfile.empty()) {
    auto authorities = read_certificates({setting("cacertfile"), options_.cacertfile});
    if (!authorities) return tl::unexpected(authorities.error());
    trust.authorities = std::move(*authorities);
  } else if (options_.verify_peer && !options_.trust_system) {
    return tl::unexpected(
        setting_error(setting("verify"), fmt::format("verify_peer requires {}", setting("cacertfile"))));
  }
  if (options_.fail_if_no_peer_cert && !options_.verify_peer) {
    return tl::unexpected(setting_error(setting("fail_if_no_peer_cert"),
                                        fmt::format("requires {} = verify_peer", setting("verify"))));
  }
  if (!options_.crlfile.empty()) {
    auto lists = read_crls({setting("crlfile"), options_.crlfile});
    if (!lists) return tl::unexpected(lists.error());
    for (const X509CrlPtr& list : *lists) {
      const ASN1_TIME* next = X509_CRL_get0_nextUpdate(list.get());
      if (next != nullptr && compare_with_now(next) < 0) {
        warnings.push_back(fmt::format("{}: {}: a CRL expired on {}: clients of its CA are refused",
                                       setting("crlfile"), options_.crlfile, day(next)));
      }
    }
    if (!options_.verify_peer) {
      return tl::unexpected(setting_error(
          setting("crlfile"),
          fmt::format("revoked certificates are rejected only with {} = verify_peer", setting("verify"))));
    }
    trust.revocations = std::move(*lists);
  }
  if (!options_.dhfile.empty()) {
    auto dh = read_dh_parameters({setting("dhfile"), options_.dhfile});
    if (!dh) return tl::unexpected(dh.error());
    trust.dh = std::move(*dh);
  }
  return trust;
}

Result<std::unique_ptr<Context::Identity>> Context::load_identity(const Certificate& certificate,
                                                                  const Trust& trust,
                                                                  const Identity* previous,
                                                                  Warnings& warnings) const {
  auto identity = std::make_unique<Identity>();
  const bool server = options_.role == Role::server;
  identity->context.reset(SSL_CTX_new(server ? TLS_server_method() : TLS_client_method()));
  SSL_CTX* context = identity->context.get();
  if (context == nullptr) return tl::unexpected(setting_error(options_.setting, take_openssl_error()));
  if (auto set = set_versions(context); !set) return tl::unexpected(set.error());
  if (auto set = set_ciphers(context, warnings); !set) return tl::unexpected(set.error());
  SSL_CTX_set_mode(context, SSL_MODE_RELEASE_BUFFERS);
  SSL_CTX_set_options(context, SSL_OP_NO_RENEGOTIATION);
  if (options_.honor_cipher_order) SSL_CTX_set_options(context, SSL_OP_CIPHER_SERVER_PREFERENCE);
  if (trust.dh) {
    EVP_PKEY_up_ref(trust.dh.get());
    if (SSL_CTX_set0_tmp_dh_pkey(context, trust.dh.get()) != 1) {
      EVP_PKEY_free(trust.dh.get());
      return tl::unexpected(setting_error(setting("dhfile"), take_openssl_error()));
    }
  } else {
    SSL_CTX_set_dh_auto(context, 1);
  }
  set_trust(context, trust);
  set_sessions(context);
  if (!protocols_.empty()) {
    SSL_CTX_set_alpn_select_cb(context, choose_protocol, const_cast<Context*>(this));
  }
  const bool may_lack = !options_.psk_file.empty() || options_.role == Role::client;
  if (previous != nullptr) {
    if (!copy_certificate(*previous, *identity))
      return tl::unexpected(setting_error(certificate.setting, take_openssl_error()));
  } else if (!certificate.certfile.empty() || !may_lack) {
    if (auto used = use_certificate(*identity, certificate, warnings); !used)
      return tl::unexpected(used.error());
  }
  if (!identity->ocsp.der.empty()) {
    SSL_CTX_set_tlsext_status_cb(context, Context::staple);
    SSL_CTX_set_tlsext_status_arg(context, identity.get());
  }
  return identity;
}

bool Context::copy_certificate(const Identity& from, Identity& to) {
  to.hosts = from.hosts;
  to.ocsp = from.ocsp;
  to.expiries = from.expiries;
  return copy_key_and_chain(from.context.get(), to.context.get());
}

Result<void> Context::use_certificate(Identity& identity, const Certificate& certificate,
                                      Warnings& warnings) const {
  const File cert_file{certificate.setting + ".certfile", certificate.certfile};
  const File key_file{certificate.setting + ".keyfile", certificate.keyfile};
  for (const File* file : {&cert_file, &key_file}) {
    if (file->path.empty()) return tl::unexpected(setting_error(file->setting, "is not set"));
  }
  auto chain = read_chain(cert_file);
  if (!chain) return tl::unexpected(chain.error());
  const auto key = read_private_key(key_file, certificate.key_password);
  if (!key) return tl::unexpected(key.error());
  X509* leaf = chain->leaf.get();
  if (X509_check_private_key(leaf, key->get()) != 1) {
    ERR_clear_error();
    return tl::unexpected(setting_error(
        key_file.setting,
        fmt::format("{} is not the key of the certificate in {}", key_file.path, cert_file.path)));
  }
  SSL_CTX* context = identity.context.get();
  bool used = SSL_CTX_use_certificate(context, leaf) == 1;
  for (const X509Ptr& one : chain->intermediates)
    used = used && SSL_CTX_add1_chain_cert(context, one.get()) == 1;
  if (!used || SSL_CTX_use_PrivateKey(context, key->get()) != 1) {
    return tl::unexpected(
        setting_error(cert_file.setting, fmt::format("{}: {}", cert_file.path, take_openssl_error())));
  }
  if (options_.role == Role::server && chain->intermediates.empty()) build_chain_once(context);
  if (compare_with_now(X509_get0_notAfter(leaf)) < 0) {
    warnings.push_back(fmt::format("{}: {}: the certificate expired on {}: clients will refuse it",
                                   cert_file.setting, cert_file.path, day(X509_get0_notAfter(leaf))));
  } else if (compare_with_now(X509_get0_notBefore(leaf)) > 0) {
    warnings.push_back(fmt::format("{}: {}: the certificate is not valid before {}", cert_file.setting,
                                   cert_file.path, day(X509_get0_notBefore(leaf))));
  }
  std::vector<X509Ptr> whole_chain = std::move(chain->intermediates);
  whole_chain.push_back(std::move(chain->leaf));
  add_expiry(cert_file, whole_chain, identity.expiries);
  identity.hosts = host_names(leaf);
  if (!identity.expiries.empty()) identity.expiries.back().names = identity.hosts;
  if (!certificate.hostname.empty()) identity.hosts.assign(1, certificate.hostname);
  for (std::string& host : identity.hosts) host = lower(host);
  if (certificate.ocspfile.empty()) return {};
  auto staple = read_ocsp_staple({certificate.setting + ".ocspfile", certificate.ocspfile}, leaf, warnings);
  if (!staple) return tl::unexpected(staple.error());
  identity.ocsp = std::move(*staple);
  return {};
}

// ---------------------------------------------------------------- settings

Result<void> Context::set_versions(SSL_CTX* context) const {
  const auto range = parse_versions(options_.tls_versions);
  if (!range) return tl::unexpected(setting_error(setting("tls_versions"), range.error().message));
  SSL_CTX_set_min_proto_version(context, range->min);
  SSL_CTX_set_max_proto_version(context, range->max);
  SSL_CTX_set_options(context, range->holes);
  // Their handshakes are signed with SHA-1, which higher levels do not allow.
  if (range->min < TLS1_2_VERSION) SSL_CTX_set_security_level(context, 0);
  return {};
}

Result<void> Context::set_ciphers(SSL_CTX* context, Warnings& warnings) const {
  const bool psk = !options_.psk_ciphers.empty();
  if (psk && !options_.ciphers.empty()) {
    return tl::unexpected(
        setting_error(setting("psk_ciphers"), fmt::format("cannot be combined with {}", setting("ciphers"))));
  }
  const std::string which = setting(psk ? "psk_ciphers" : "ciphers");
  if (psk && options_.psk_file.empty())
    return tl::unexpected(setting_error(which, fmt::format("requires {}", setting("psk_file"))));
  const CipherLists lists = sort_ciphers(psk ? options_.psk_ciphers : options_.ciphers);
  if (!lists.unknown.empty()) {
    warnings.push_back(
        fmt::format("{}: ignoring ciphers unknown to OpenSSL: {}", which, fmt::join(lists.unknown, ", ")));
  }
  const bool old_ones = !lists.tls12.empty() && SSL_CTX_set_cipher_list(context, lists.tls12.c_str()) == 1;
  const bool new_ones = !lists.tls13.empty() && SSL_CTX_set_ciphersuites(context, lists.tls13.c_str()) == 1;
  ERR_clear_error();
  if (lists.given && !old_ones && !new_ones)
    return tl::unexpected(setting_error(which, "OpenSSL supports none of these ciphers"));
  // Only those of TLS 1.3 were named: none of the default ones may come in for older versions.
  if (lists.given && !old_ones) SSL_CTX_set_min_proto_version(context, TLS1_3_VERSION);
  return {};
}

void Context::set_trust(SSL_CTX* context, const Trust& trust) const {
  X509_STORE* store = SSL_CTX_get_cert_store(context);
  for (const X509Ptr& authority : trust.authorities) {
    X509_STORE_add_cert(store, authority.get());
    if (options_.verify_peer) SSL_CTX_add_client_CA(context, authority.get());
  }
  if (options_.trust_system) SSL_CTX_set_default_verify_paths(context);
  for (const X509CrlPtr& list : trust.revocations) X509_STORE_add_crl(store, list.get());
  if (!trust.revocations.empty()) {
    X509_STORE_set_flags(store,
                         X509_V_FLAG_CRL_CHECK | (options_.crl_check_chain ? X509_V_FLAG_CRL_CHECK_ALL : 0));
  }
  if (!options_.verify_peer) return;
  SSL_CTX_set_verify(context,
                     SSL_VERIFY_PEER | (options_.fail_if_no_peer_cert ? SSL_VERIFY_FAIL_IF_NO_PEER_CERT : 0),
                     nullptr);
  SSL_CTX_set_verify_depth(context, options_.depth);
}

/// Sessions live in tickets, with the client: nothing is kept here.
void Context::set_sessions(SSL_CTX* context) const {
  constexpr unsigned char name[] = "meshmq";
  SSL_CTX_set_session_id_context(context, name, sizeof name - 1);
  SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
  if (issues_tickets(options_)) {
    SSL_CTX_set_num_tickets(context, 1);
  } else {
    SSL_CTX_set_num_tickets(context, 0);
    SSL_CTX_set_options(context, SSL_OP_NO_TICKET);
  }
}

// ---------------------------------------------------------------- connections

SslPtr Context::make_ssl(const std::string& host) const {
  SslPtr ssl(SSL_new(main_->context.get()));
  if (ssl == nullptr) return ssl;
  SSL_set_ex_data(ssl.get(), context_index(), const_cast<Context*>(this));
  if (options_.role == Role::server) {
    SSL_set_accept_state(ssl.get());
    return ssl;
  }
  SSL_set_connect_state(ssl.get());
  if (host.empty()) return ssl;
  // An IP address is not a valid server name [RFC 6066 3], but certificates can list it as an address.
  if (X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(ssl.get()), host.c_str()) == 1) return ssl;
  ERR_clear_error();
  if (SSL_set1_host(ssl.get(), host.c_str()) != 1) return nullptr;
  if (SSL_set_tlsext_host_name(ssl.get(), host.c_str()) != 1) return nullptr;
  return ssl;
}

bool Context::share_trust(SSL_CTX* other) const {
  SSL_CTX* own = main_->context.get();
  SSL_CTX_set_verify_depth(other, options_.depth);
  return set_versions(other) && SSL_CTX_set1_verify_cert_store(other, SSL_CTX_get_cert_store(own)) == 1;
}

bool Context::share_certificate(SSL_CTX* other) const {
  SSL_CTX* own = main_->context.get();
  if (SSL_CTX_get0_certificate(own) == nullptr) return true;
  // Without a chain in the file, OpenSSL builds one from the trusted authorities.
  return copy_key_and_chain(own, other) &&
         SSL_CTX_set1_chain_cert_store(other, SSL_CTX_get_cert_store(own)) == 1;
}

int Context::choose_host(SSL* ssl, int*, void* self) {
  const char* name = SSL_get_servername(ssl, TLSEXT_NAMETYPE_host_name);
  if (name == nullptr) return SSL_TLSEXT_ERR_NOACK;
  const std::string host = lower(name);
  const auto serves = [&host](const Identity& identity) {
    return std::any_of(identity.hosts.begin(), identity.hosts.end(),
                       [&host](const std::string& pattern) { return host_matches(pattern, host); });
  };
  const auto& context = *static_cast<const Context*>(self);
  if (serves(*context.main_)) return SSL_TLSEXT_ERR_OK;
  for (const auto& other : context.others_) {
    if (!serves(*other)) continue;
    SSL_set_SSL_CTX(ssl, other->context.get());
    return SSL_TLSEXT_ERR_OK;
  }
  return SSL_TLSEXT_ERR_NOACK;
}

/// RFC 7301 3.2: a client that speaks only other protocols is told so.
int Context::choose_protocol(SSL*, const unsigned char** out, unsigned char* out_size,
                             const unsigned char* offered, unsigned offered_size, void* self) {
  const auto& context = *static_cast<const Context*>(self);
  const std::string& ours = context.protocols_;
  const auto* list = reinterpret_cast<const unsigned char*>(ours.data());
  unsigned char* chosen = nullptr;
  const int found = SSL_select_next_proto(&chosen, out_size, list, static_cast<unsigned>(ours.size()),
                                          offered, offered_size);
  *out = chosen;
  if (found == OPENSSL_NPN_NEGOTIATED) return SSL_TLSEXT_ERR_OK;
  return context.options_.alpn_demanded ? SSL_TLSEXT_ERR_ALERT_FATAL : SSL_TLSEXT_ERR_NOACK;
}

int Context::staple(SSL* ssl, void* identity) {
  const auto& [response, until] = static_cast<const Identity*>(identity)->ocsp;
  // None is better than an old one, which clients take for an attack.
  if (until != 0 && until < std::time(nullptr)) return SSL_TLSEXT_ERR_NOACK;
  // OpenSSL frees it.
  auto* copy = static_cast<unsigned char*>(OPENSSL_memdup(response.data(), response.size()));
  if (copy == nullptr) return SSL_TLSEXT_ERR_NOACK;
  SSL_set_tlsext_status_ocsp_resp(ssl, copy, static_cast<long>(response.size()));
  return SSL_TLSEXT_ERR_OK;
}

std::string Context::psk_identity(const SSL* ssl) {
  const auto* identity = static_cast<const std::string*>(SSL_get_ex_data(ssl, identity_index()));
  if (identity == nullptr) return {};
  if (SSL_version(ssl) < TLS1_3_VERSION) return *identity;
  // TLS 1.3 may have asked for the key and then gone on without it, or with a ticket.
  const auto& context = *static_cast<const Context*>(SSL_get_ex_data(ssl, context_index()));
  return SSL_session_reused(ssl) == 1 && !issues_tickets(context.options_) ? *identity : std::string();
}

unsigned Context::find_psk(SSL* ssl, const char* name, unsigned char* psk, unsigned psk_bytes_max) {
  const auto& context = *static_cast<const Context*>(SSL_get_ex_data(ssl, context_index()));
  const auto found = name == nullptr ? context.psk_.end() : context.psk_.find(name);
  if (found == context.psk_.end() || found->second.size() > psk_bytes_max) return 0;
  SSL_set_ex_data(ssl, identity_index(), const_cast<std::string*>(&found->first));
  std::memcpy(psk, found->second.data(), found->second.size());
  return static_cast<unsigned>(found->second.size());
}

}  // namespace meshmq::tls
