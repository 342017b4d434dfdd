#pragma once
// What the TLS connections of one run share: settings, and the sessions of an earlier run.

#include <openssl/ssl.h>

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "base/result.hpp"
#include "bench/meshmq_bench/options.hpp"

namespace meshmq::bench {

struct Handshakes {
  std::uint64_t resumed = 0;
  std::string parameters;  ///< of the first: version, key-exchange group and cipher
};

/// Thread rule: make_ssl() and record() from any thread; the rest while no load thread runs.
class TlsSetup {
 public:
  Result<void> load(const Options& options);
  /// The caller owns the result. It offers the client's saved session, if there is one.
  SSL* make_ssl(const std::string& client_id);
  /// Call after CONNACK, which follows the server's ticket.
  void record(const std::string& client_id, SSL* ssl);
  Result<void> save_sessions() const;
  const Handshakes& handshakes() const { return handshakes_; }

 private:
  void load_sessions();

  std::shared_ptr<SSL_CTX> context_;
  std::string sessions_file_;
  std::mutex mutex_;  ///< guards what follows
  std::map<std::string, std::shared_ptr<SSL_SESSION>> sessions_;
  Handshakes handshakes_;
};

}  // namespace meshmq::bench
