#include "server/init/authority.hpp"

#include <openssl/ec.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <algorithm>

#include "os/system_entropy.hpp"
#include "server/init/cluster_plan.hpp"
#include "tls/openssl_ptr.hpp"

namespace meshmq::server {

namespace {

struct CertificateRequest {
  std::string common_name;
  int days = 0;
  std::vector<std::pair<int, std::string>> extensions;
};

template <class Write>
Result<std::string> write_pem_text(Write write) {
  const tls::BioPtr out(BIO_new(BIO_s_mem()));
  if (!out || write(out.get()) != 1) return fail(Errc::io, "OpenSSL: " + tls::take_openssl_error());
  char* data = nullptr;
  const long size = BIO_get_mem_data(out.get(), &data);
  return std::string(data, static_cast<std::size_t>(size));
}

tls::BioPtr pem_source(const std::string& pem) {
  return tls::BioPtr(BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())));
}

tls::KeyPtr parse_pem_key(const std::string& pem) {
  return tls::KeyPtr(PEM_read_bio_PrivateKey(pem_source(pem).get(), nullptr, nullptr, nullptr));
}

tls::X509Ptr parse_pem_certificate(const std::string& pem) {
  return tls::X509Ptr(PEM_read_bio_X509(pem_source(pem).get(), nullptr, nullptr, nullptr));
}

bool add_x509_extension(X509* made, X509* issuer, int nid, const std::string& value) {
  X509V3_CTX context{};
  X509V3_set_ctx(&context, issuer, made, nullptr, nullptr, 0);
  X509_EXTENSION* extension = X509V3_EXT_conf_nid(nullptr, &context, nid, value.c_str());
  const bool added = extension != nullptr && X509_add_ext(made, extension, -1) == 1;
  X509_EXTENSION_free(extension);
  return added;
}

/// It is valid from yesterday, for clocks that are behind.
bool fill_certificate(X509* made, X509* issuer, const CertificateRequest& request, EVP_PKEY* key) {
  const auto* name = reinterpret_cast<const unsigned char*>(request.common_name.c_str());
  bool good =
      X509_set_version(made, X509_VERSION_3) == 1 &&
      ASN1_INTEGER_set_uint64(X509_get_serialNumber(made), os::SystemEntropy().next() | 1) == 1 &&
      X509_time_adj_ex(X509_getm_notBefore(made), -1, 0, nullptr) != nullptr &&
      X509_time_adj_ex(X509_getm_notAfter(made), request.days, 0, nullptr) != nullptr &&
      X509_NAME_add_entry_by_txt(X509_get_subject_name(made), "CN", MBSTRING_UTF8, name, -1, -1, 0) == 1 &&
      X509_set_issuer_name(made, X509_get_subject_name(issuer)) == 1 && X509_set_pubkey(made, key) == 1 &&
      add_x509_extension(made, issuer, NID_subject_key_identifier, "hash");
  for (const auto& [nid, value] : request.extensions)
    good = good && add_x509_extension(made, issuer, nid, value);
  return good;
}

/// Without an issuer, it is self-signed.
Result<std::string> sign_certificate(const CertificateRequest& request, EVP_PKEY* key, X509* issuer,
                                     EVP_PKEY* issuer_key) {
  const tls::X509Ptr made(X509_new());
  if (!made || !fill_certificate(made.get(), issuer == nullptr ? made.get() : issuer, request, key) ||
      X509_sign(made.get(), issuer_key, EVP_sha256()) <= 0)
    return fail(Errc::io, "cannot create a certificate: " + tls::take_openssl_error());
  return write_pem_text([&](BIO* out) { return PEM_write_bio_X509(out, made.get()); });
}

bool is_rsa_key(const tls::KeyPtr& key) {
  return key && EVP_PKEY_is_a(key.get(), "RSA") == 1;
}

/// Mbed TLS 2.28 reads no IP entries, so listeners have their IPv4 addresses as DNS entries too. An IPv6
/// address would be a malformed one.
std::string alternative_names(const std::vector<std::string>& hosts, CertificateAuthority::Use use) {
  std::string names;
  for (const std::string& host : hosts)
    names.append(kind_of_host(host) == HostKind::name || is_wildcard_name(host) ? ",DNS:" : ",IP:")
        .append(host);
  for (const std::string& host : hosts) {
    if (use == CertificateAuthority::Use::listeners && kind_of_host(host) == HostKind::ipv4)
      names.append(",DNS:").append(host);
  }
  return names.substr(1);
}

}  // namespace

Result<std::string> generate_private_key(KeyAlgorithm algorithm) {
  const tls::KeyPtr key(algorithm == KeyAlgorithm::rsa2048
                            ? EVP_PKEY_Q_keygen(nullptr, nullptr, "RSA", std::size_t{2048})
                            : EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256"));
  return write_pem_text([&](BIO* out) {
    return key ? PEM_write_bio_PrivateKey(out, key.get(), nullptr, nullptr, 0, nullptr, nullptr) : 0;
  });
}

Result<CertificateAuthority> CertificateAuthority::create(const std::string& name, KeyAlgorithm algorithm) {
  const auto pem = generate_private_key(algorithm);
  if (!pem) return tl::unexpected(pem.error());
  const tls::KeyPtr own_key = parse_pem_key(*pem);
  const CertificateRequest request{name,
                                   own_days,
                                   {{NID_basic_constraints, "critical,CA:TRUE,pathlen:0"},
                                    {NID_key_usage, "critical,keyCertSign,cRLSign"}}};
  return sign_certificate(request, own_key.get(), nullptr, own_key.get()).map([&](const std::string& made) {
    return CertificateAuthority{made, *pem};
  });
}

KeyAlgorithm CertificateAuthority::algorithm() const {
  return is_rsa_key(parse_pem_key(key)) ? KeyAlgorithm::rsa2048 : KeyAlgorithm::p256;
}

int CertificateAuthority::days_of_validity() const {
  const tls::X509Ptr own = parse_pem_certificate(certificate);
  int days = 0;
  int seconds = 0;
  if (!own || ASN1_TIME_diff(&days, &seconds, nullptr, X509_get0_notAfter(own.get())) != 1) return 0;
  return std::min(days, issued_days);
}

Result<std::string> CertificateAuthority::issue(const std::string& subject_key,
                                                const std::vector<std::string>& hosts, Use use) const {
  const tls::X509Ptr issuer = parse_pem_certificate(certificate);
  const tls::KeyPtr issuer_key = parse_pem_key(key);
  if (!issuer || !issuer_key || X509_check_private_key(issuer.get(), issuer_key.get()) != 1)
    return fail(Errc::malformed, "ca.pem and ca.key are damaged, or do not belong together");
  const int days = days_of_validity();
  if (days < 1)
    return fail(Errc::invalid_argument, "ca.pem has expired or expires today, so the cluster needs a new CA");
  const tls::KeyPtr subject = parse_pem_key(subject_key);
  if (!subject) return fail(Errc::malformed, "a private key of " + hosts.front() + " is damaged");
  const char* purpose = use == Use::links ? "serverAuth,clientAuth" : "serverAuth";
  CertificateRequest request{
      hosts.front().substr(0, ub_common_name),
      days,
      {{NID_basic_constraints, "critical,CA:FALSE"},
       {NID_key_usage,
        is_rsa_key(subject) ? "critical,digitalSignature,keyEncipherment" : "critical,digitalSignature"},
       {NID_ext_key_usage, use == Use::device ? "clientAuth" : purpose},
       {NID_authority_key_identifier, "keyid"}}};
  if (use != Use::device)
    request.extensions.emplace_back(NID_subject_alt_name, alternative_names(hosts, use));
  return sign_certificate(request, subject.get(), issuer.get(), issuer_key.get());
}

}  // namespace meshmq::server
