#pragma once
// The certificates of a TLS listener, and their reloading.

#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "base/result.hpp"
#include "net/stages/stage.hpp"
#include "tls/expiry.hpp"
#include "tls/file_stamps.hpp"
#include "tls/options.hpp"

/// OpenSSL's SSL.
struct ssl_st;

namespace meshmq::tls {
class Context;
class TicketKeys;
}  // namespace meshmq::tls

namespace meshmq::net {

/// Reads the files, creates a stage for each connection, and reloads on request. New connections use the new
/// files; existing ones are unaffected. A failed reload keeps the listener's own certificates, but still
/// takes the CAs, CRLs and pre-shared keys if those are valid, so that it cannot hold up a revocation.
/// Thread rule: stages from any thread; the rest has one owner (the control thread).
class TlsListener : public std::enable_shared_from_this<TlsListener> {
 public:
  using Warnings = std::vector<std::string>;

  /// Loads the files. The error names the key and the file.
  static Result<std::shared_ptr<TlsListener>> open(
      tls::Options options, Warnings& warnings, std::shared_ptr<const tls::TicketKeys> ticket_keys = nullptr);

  /// For ListenerOptions::make_stage. Keeps this alive.
  StageFactory factory();
  std::unique_ptr<Stage> make_stage() const;
  /// For a connection that is no stage: an SSL that is the caller's, and what must live as long as it.
  std::pair<ssl_st*, std::shared_ptr<const void>> make_ssl() const;

  Result<void> reload(Warnings& warnings);
  /// Whether a file has changed since the last attempt to read it.
  bool files_changed() const { return stamps_.changed(); }
  std::vector<tls::Expiry> expiries() const;
  /// Why the current files reject a connected client; empty if they do not. From any thread.
  std::string_view denial(const broker::TlsCredential& credential) const;
  const std::string& setting() const { return options_.setting; }

 private:
  std::shared_ptr<const tls::Context> context() const;
  void install(std::shared_ptr<const tls::Context> loaded);

  TlsListener(tls::Options options, std::shared_ptr<const tls::TicketKeys> ticket_keys)
      : options_(std::move(options)), ticket_keys_(std::move(ticket_keys)) {}

  const tls::Options options_;
  const std::shared_ptr<const tls::TicketKeys> ticket_keys_;
  tls::FileStamps stamps_;
  bool trust_is_stale_ = false;  ///< the files have changed since `context_` was loaded
  mutable std::mutex mutex_;
  std::shared_ptr<const tls::Context> context_;  ///< guarded by mutex_
};

}  // namespace meshmq::net
