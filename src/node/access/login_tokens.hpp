#pragma once
// The bearer tokens of dashboard users, replicated to all nodes (docs/wire/access-v1.md).

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "base/time.hpp"
#include "node/contract/fwd.hpp"
#include "node/tables/lww_rows.hpp"
#include "node/tables/shared_tables.hpp"

namespace meshmq::node {

struct LoginRow {
  static constexpr SharedTable table = SharedTable::login_tokens;

  WallMillis expires_at = 0;
  bool must_change_password = false;
  std::string username{};
  std::string password_proof{};  ///< ties the token to the password that it was issued for

  const std::string& user() const { return username; }
  std::string encode() const;
  static std::optional<LoginRow> decode(std::string_view bytes);
  static void fields(auto& io, auto& f) {
    io(f.expires_at, f.must_change_password, f.username, f.password_proof);
  }
};

/// The login of an identity provider's user, who has no account here.
struct SsoLoginRow {
  static constexpr SharedTable table = SharedTable::sso_tokens;

  WallMillis expires_at = 0;
  bool is_ticket = false;  ///< it can only be exchanged for a token
  bool is_administrator = false;
  std::string subject{};
  std::string name{};           ///< only for display
  std::string settings_hash{};  ///< ties the token to the issuer and the other settings

  const std::string& user() const { return subject; }
  std::string encode() const;
  static std::optional<SsoLoginRow> decode(std::string_view bytes);
};

/// Only a token's hash is stored, so the data directory gives nobody a login. Thread rule: one owner.
template <class Row>
class TokenTable {
 public:
  /// At this number, the user with the most tokens loses the one that expires first.
  static constexpr std::size_t tokens_max = 4096;

  TokenTable(SharedTables& shared, SharedWriter& writer);

  /// `token` must be unguessable.
  void add(std::string_view token, const Row& row, Now now);
  /// Nothing if the token is unknown, revoked or expired.
  std::optional<Row> find(std::string_view token, Now now) const;
  void revoke(std::string_view token, Now now);
  void revoke_all(std::string_view user, Now now);
  void revoke_if(const std::function<bool(const Row&)>& matches, Now now);

 private:
  void evict_one(Now now);
  void erase(const std::string& key, Now now);

  SharedWriter& writer_;
  LwwRows rows_;
};

using LoginTokens = TokenTable<LoginRow>;
using SsoTokens = TokenTable<SsoLoginRow>;

}  // namespace meshmq::node
