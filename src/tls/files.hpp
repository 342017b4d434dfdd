#pragma once
// Reads what TLS needs from files. Includes OpenSSL.

#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "base/result.hpp"
#include "tls/expiry.hpp"
#include "tls/openssl_ptr.hpp"
#include "tls/options.hpp"

namespace meshmq::tls {

/// A file that a key names. Errors of all functions: `listener.ssl.external.certfile: etc/cert.pem: No such
/// file or directory`.
struct File {
  std::string setting;  ///< the whole key
  std::string path;
};

struct CertificateChain {
  X509Ptr leaf;
  std::vector<X509Ptr> intermediates;
};

/// The secret for each identity.
using PskTable = std::unordered_map<std::string, std::string>;

/// Reads the file's bytes.
Result<std::string> read_file(const File& file);
/// See plain_text(). PEM files may hold comments in any encoding.
Result<std::string> read_text(const File& file);
/// Reads the first certificate of the file and the chain after it.
Result<CertificateChain> read_chain(const File& file);
/// Reads the certificates of a file, or of a directory prepared by `openssl rehash`.
Result<std::vector<X509Ptr>> read_certificates(const File& file);
Result<std::vector<X509CrlPtr>> read_crls(const File& file);
/// Appends when the first of these certificates expires; of several with one subject the newest counts. A
/// bundle of public CAs is left out: it always has roots that nobody relies on any more.
void add_expiry(const File& file, const std::vector<X509Ptr>& certificates, std::vector<Expiry>& to);
void add_expiry(const File& file, const std::vector<X509CrlPtr>& lists, std::vector<Expiry>& to);
Result<KeyPtr> read_private_key(const File& file, const std::string& password);
Result<KeyPtr> read_dh_parameters(const File& file);
enum class PskKeys : std::uint8_t {
  hex,   ///< as mosquitto's file
  text,  ///< the bytes as they stand there, as EMQ X 4.3's file
};
/// Adds the lines `identity:key`; `#` begins a comment.
Result<void> read_psk_file(const File& file, PskKeys keys, PskTable& table);

}  // namespace meshmq::tls
