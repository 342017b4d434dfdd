#pragma once
// Remembers under which settings this node has accepted single sign-on tokens, also across a restart.

#include <string>

#include "base/result.hpp"
#include "node/access/login_tokens.hpp"

namespace meshmq::server {

/// Only the node's own former settings count, because those of other nodes may be newer.
class SsoSettingsRecord {
 public:
  explicit SsoSettingsRecord(const std::string& data_dir);

  /// Deletes the tokens of the former settings, so that restoring those does not revive them. `hash` is
  /// OidcSettings::hash, or empty while single sign-on is disabled.
  Result<void> change_to(const std::string& hash, node::SsoTokens& tokens, Now now);

 private:
  const std::string path_;
  std::string hash_;
};

}  // namespace meshmq::server
