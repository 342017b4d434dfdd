#include "server/sso/settings_record.hpp"

#include <fstream>

#include "sasl/base64.hpp"
#include "server/disk/data_dir.hpp"

namespace meshmq::server {

SsoSettingsRecord::SsoSettingsRecord(const std::string& data_dir) : path_(data_dir + "/sso_settings") {
  std::string text;
  std::ifstream(path_) >> text;
  hash_ = sasl::from_base64(text).value_or("");
}

Result<void> SsoSettingsRecord::change_to(const std::string& hash, node::SsoTokens& tokens, Now now) {
  if (hash == hash_) return {};
  tokens.revoke_if([this](const node::SsoLoginRow& row) { return row.settings_hash == hash_; }, now);
  hash_ = hash;
  return replace_file(path_, sasl::to_base64(hash) + "\n", 0600);
}

}  // namespace meshmq::server
