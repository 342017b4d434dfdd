#include "bench/meshmq_bench/tls_setup.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <fstream>
#include <sstream>

#include "base/assert.hpp"
#include "base/bytes.hpp"

namespace meshmq::bench {

Result<void> TlsSetup::load(const Options& options) {
  if (!options.tls) return {};
  SSL_CTX* context = SSL_CTX_new(TLS_client_method());
  MESHMQ_ASSERT(context != nullptr, "OpenSSL has no TLS");
  context_.reset(context, SSL_CTX_free);
  SSL_CTX_set_mode(context, SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER |
                                SSL_MODE_RELEASE_BUFFERS);
  if (!options.tls_group.empty() && SSL_CTX_set1_groups_list(context, options.tls_group.c_str()) != 1)
    return fail(Errc::invalid_argument, "--tls-group: unknown group " + options.tls_group);
  if (!options.cert.empty() &&
      (SSL_CTX_use_certificate_chain_file(context, options.cert.c_str()) != 1 ||
       SSL_CTX_use_PrivateKey_file(context, options.key.c_str(), SSL_FILETYPE_PEM) != 1))
    return fail(Errc::invalid_argument, "--cert and --key are not a PEM certificate and its key");
  sessions_file_ = options.tls_sessions;
  load_sessions();
  return {};
}

SSL* TlsSetup::make_ssl(const std::string& client_id) {
  SSL* ssl = SSL_new(context_.get());
  const std::lock_guard lock(mutex_);
  if (const auto saved = sessions_.find(client_id); saved != sessions_.end())
    SSL_set_session(ssl, saved->second.get());
  return ssl;
}

void TlsSetup::record(const std::string& client_id, SSL* ssl) {
  const std::lock_guard lock(mutex_);
  if (SSL_session_reused(ssl) == 1) ++handshakes_.resumed;
  if (!sessions_file_.empty()) sessions_[client_id].reset(SSL_get1_session(ssl), SSL_SESSION_free);
  if (!handshakes_.parameters.empty()) return;
  const char* group = SSL_group_to_name(ssl, static_cast<int>(SSL_get_negotiated_group(ssl)));
  handshakes_.parameters = fmt::format("{}, {}, {}", SSL_get_version(ssl),
                                       group == nullptr ? "no group" : group, SSL_get_cipher_name(ssl));
}

void TlsSetup::load_sessions() {
  std::ostringstream content;
  content << std::ifstream(sessions_file_, std::ios::binary).rdbuf();
  const std::string bytes = content.str();
  for (ByteReader r(bytes); r.ok() && !r.at_end();) {
    const std::string client_id(r.bytes16());
    const std::string_view der = r.bytes32();
    const auto* begin = reinterpret_cast<const unsigned char*>(der.data());
    if (SSL_SESSION* session = d2i_SSL_SESSION(nullptr, &begin, static_cast<long>(der.size())))
      sessions_[client_id].reset(session, SSL_SESSION_free);
  }
}

Result<void> TlsSetup::save_sessions() const {
  if (sessions_file_.empty()) return {};
  std::string bytes;
  ByteWriter w(bytes);
  for (const auto& [client_id, session] : sessions_) {
    unsigned char* der = nullptr;
    const int size = i2d_SSL_SESSION(session.get(), &der);
    if (size <= 0) continue;
    w.bytes16(client_id);
    w.bytes32({reinterpret_cast<const char*>(der), static_cast<std::size_t>(size)});
    OPENSSL_free(der);
  }
  // A session is a credential, so only the owner may read the file.
  const int file = ::open(sessions_file_.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
  const bool written = file >= 0 && ::write(file, bytes.data(), bytes.size()) == std::ssize(bytes);
  if (file >= 0) ::close(file);
  if (!written) return fail(Errc::io, "--tls-sessions: cannot write " + sessions_file_);
  return {};
}

}  // namespace meshmq::bench
