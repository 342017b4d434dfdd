#pragma once
// TLS between nodes: cluster.proto_dist = inet_tls.

#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "base/result.hpp"
#include "erldist/secure_channel.hpp"
#include "net/tls/dist_tls_file.hpp"
#include "tls/expiry.hpp"
#include "tls/file_stamps.hpp"

namespace meshmq::tls {
class Context;
}

namespace meshmq::net {

/// Reads node.ssl_dist_optfile and the files that it names, creates channels, and reloads on request. New
/// connections use the new files; existing ones are unaffected. A failed reload changes nothing.
/// Thread rule: channels from any thread; the rest has one owner (the control thread).
class DistTls final : public erldist::SecureChannels {
 public:
  using Warnings = std::vector<std::string>;

  /// Loads the files. The error names the file and what is wrong in it.
  static Result<std::shared_ptr<DistTls>> open(std::string path, Warnings& warnings);

  std::unique_ptr<erldist::SecureChannel> accept() override;
  std::unique_ptr<erldist::SecureChannel> connect(const std::string& host) override;

  Result<void> reload(Warnings& warnings);
  /// Whether a file has changed since the last attempt to read it.
  bool files_changed() const { return stamps_.changed(); }
  /// The expiry of each file, under the key node.ssl_dist_optfile.
  std::vector<tls::Expiry> expiries() const;

 private:
  struct Loaded {
    DistTlsOptions options;
    std::shared_ptr<const tls::Context> server;
    std::shared_ptr<const tls::Context> client;
  };

  explicit DistTls(std::string path) : path_(std::move(path)) {}
  std::shared_ptr<const Loaded> loaded() const;

  const std::string path_;
  tls::FileStamps stamps_;
  mutable std::mutex mutex_;
  std::shared_ptr<const Loaded> loaded_;  ///< guarded by mutex_
};

}  // namespace meshmq::net
