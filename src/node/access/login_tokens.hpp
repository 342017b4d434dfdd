#pragma once
// The bearer tokens of dashboard users, replicated to all nodes (docs/wire/access-v1.md).

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "base/time.hpp"
#include "node/tables/lww_rows.hpp"
#include "node/tables/shared_tables.hpp"
#include "node/tables/shared_writer.hpp"

namespace meshmq::node {

struct LoginRow {
  WallMillis expires_at = 0;
  bool must_change_password = false;
  std::string username{};
  std::string password_proof{};  ///< ties the token to the password that it was issued for

  std::string encode() const;
  static std::optional<LoginRow> decode(std::string_view bytes);
};

/// Only a token's hash is stored, so the data directory gives nobody a login. Thread rule: one owner.
class LoginTokens {
 public:
  /// At this number, the user with the most tokens loses the one that expires first.
  static constexpr std::size_t tokens_max = 4096;

  LoginTokens(SharedTables& shared, SharedWriter& writer);

  /// `token` must be unguessable.
  void add(std::string_view token, const LoginRow& row, Now now);
  /// Nothing if the token is unknown, revoked or expired.
  std::optional<LoginRow> find(std::string_view token, Now now) const;
  void revoke(std::string_view token, Now now);
  void revoke_all(std::string_view username, Now now);

 private:
  void evict_one(Now now);
  void erase(const std::string& key, Now now);

  SharedWriter& writer_;
  LwwRows rows_;
};

}  // namespace meshmq::node
