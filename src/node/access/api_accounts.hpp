#pragma once
// The accounts of the management API: API keys and administrators, replicated to all nodes.

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/time.hpp"
#include "node/access/login_tokens.hpp"
#include "node/contract/fwd.hpp"
#include "node/tables/lww_rows.hpp"
#include "node/tables/shared_tables.hpp"

namespace meshmq::node {

enum class Role : std::uint8_t {
  viewer,         ///< reads everything except secrets
  administrator,  ///< has all rights
  publisher,      ///< only publishes; for API keys
};
std::string_view to_string(Role role);

/// An API key. The secret is stored in plain text, because operators can read it back, as in EMQ X.
/// Only an imported key may have a hash instead.
struct Application {
  std::string secret{};
  std::string name{};
  std::string description{};
  bool enabled = true;
  std::int64_t expires_s = 0;  ///< seconds since 1970; 0: never
  Role role = Role::administrator;
  bool hashed = false;          ///< `secret` is a fast hash in the format of src/sasl
  bool from_bootstrap = false;  ///< a bootstrap file has created it, and no operator has changed it

  bool accepts(std::string_view given) const;
  bool usable(WallMillis now) const { return enabled && (expires_s == 0 || expires_s * 1000 > now); }
  std::string encode() const;
  static std::optional<Application> decode(std::string_view bytes);
};

/// A user who logs in with a password.
struct Administrator {
  std::string hash{};  ///< in the format of src/sasl
  std::string tags{};  ///< a comment
  Role role = Role::administrator;

  std::string encode() const;
  static std::optional<Administrator> decode(std::string_view bytes);
  static void fields(auto& io, auto& f) { io(f.hash, f.tags); }
};

/// Last-writer-wins tables on every node. An account with an unreadable row cannot log in. Thread rule: one
/// owner.
class ApiAccounts {
 public:
  ApiAccounts(SharedTables& shared, SharedWriter& writer);
  ApiAccounts(const ApiAccounts&) = delete;
  ApiAccounts& operator=(const ApiAccounts&) = delete;

  std::optional<Application> application(std::string_view id) const;
  void put_application(std::string_view id, const Application& application, Now now);
  bool remove_application(std::string_view id, Now now);
  /// Sorted by id.
  std::vector<std::pair<std::string, Application>> applications() const;
  /// A node that read its bootstrap file before it joined has rows that are newer than the changes of
  /// operators. This writes those changes again, with the secret of the file.
  void restore_displaced_applications(Now now);

  std::optional<Administrator> administrator(std::string_view username) const;
  void put_administrator(std::string_view username, const Administrator& administrator, Now now);
  bool remove_administrator(std::string_view username, Now now);
  /// Sorted by name.
  std::vector<std::pair<std::string, Administrator>> administrators() const;

  /// dashboard.default_user.login, if this node's files give it a password other than the well-known one.
  std::string configured_administrator;
  /// That user's account from before a join. It applies on this node until the cluster's tables have arrived.
  std::optional<Administrator> account_during_join;

  LoginTokens& tokens() { return tokens_; }
  SsoTokens& sso_tokens() { return sso_tokens_; }

 private:
  struct RoleTable {
    Role role;
    SharedTable table;
    LwwRows rows{};
  };
  /// Each role has its own table, instead of a field in the row. A version without the role replicates the
  /// table without reading it, so it can neither accept the account nor rewrite it with all rights. A name in
  /// several tables has the role of the first.
  using RoleTables = std::span<RoleTable>;
  void put(RoleTables tables, std::string_view name, Role role, std::string_view value, Now now);
  bool remove(RoleTables tables, std::string_view name, Now now);
  bool erase(RoleTable& table, std::string_view name, Now now);

  SharedWriter& writer_;
  std::map<std::string, Application> displaced_;
  LoginTokens tokens_;
  SsoTokens sso_tokens_;
  RoleTable applications_[3] = {{Role::publisher, SharedTable::publisher_applications},
                                {Role::viewer, SharedTable::viewer_applications},
                                {Role::administrator, SharedTable::applications}};
  RoleTable administrators_[2] = {{Role::viewer, SharedTable::viewers},
                                  {Role::administrator, SharedTable::administrators}};
};

}  // namespace meshmq::node
