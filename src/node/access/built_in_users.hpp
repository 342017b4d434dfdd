#pragma once
// The first members of AuthChain: the node's built-in users.

#include <optional>
#include <set>

#include "node/access/access_tables.hpp"
#include "node/access/auth_chain.hpp"
#include "node/contract/config.hpp"
#include "node/contract/ports.hpp"

namespace meshmq::node {

/// [auth.protect_usernames] ACL rules trust the username, which the password of a client ID does not prove.
bool names_other_account(const Config& config, const AccessTables& tables, const AuthQuestion& question);

/// Users from auth.user.* and auth.client.*. A user that is also in the tables may use either password.
class ConfiguredUsers final : public AuthSource {
 public:
  ConfiguredUsers(const Config& config, const AccessTables& tables) : config_(config), tables_(tables) {}
  std::optional<AuthAnswer> ask(AuthQuestionId id, const AuthQuestion& question) override;

 private:
  const Config& config_;
  const AccessTables& tables_;
};

/// Users from the shared tables. Their hashes are slow, so they go through PasswordChecks.
class StoredUsers final : public AuthSource {
 public:
  StoredUsers(const Config& config, const AccessTables& tables, ControlPorts& ports, AuthChain& chain)
      : config_(config), tables_(tables), ports_(ports), chain_(chain) {}
  std::optional<AuthAnswer> ask(AuthQuestionId id, const AuthQuestion& question) override;
  void cancel(AuthQuestionId id) override;
  bool abandon(AuthQuestionId id) override { return chain_.password_checks().abandon(id); }
  /// The result of ControlPorts::check_password().
  void password_checked(PasswordCheckId id, bool fits);

 private:
  const Config& config_;
  const AccessTables& tables_;
  ControlPorts& ports_;
  AuthChain& chain_;
  std::set<AuthQuestionId> superusers_;  ///< among the pending requests
};

/// SCRAM user names. ACL rules depend on user names, so no client may use one without SCRAM.
class ScramNames final : public AuthSource {
 public:
  explicit ScramNames(const AccessTables& tables) : tables_(tables) {}
  std::optional<AuthAnswer> ask(AuthQuestionId id, const AuthQuestion& question) override;

 private:
  const AccessTables& tables_;
};

}  // namespace meshmq::node
