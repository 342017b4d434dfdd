#pragma once
// Judges the login of a connected client against the current accounts and backends.

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "broker/access_findings.hpp"
#include "node/access/access_tables.hpp"
#include "node/access/auth_chain.hpp"
#include "node/contract/login_change.hpp"

namespace meshmq::node {

/// A built-in password is too costly to hash again for every review, and is not kept. A login therefore
/// records which stored passwords it was compared with, and stays valid while the same names still lead to
/// them. This covers a new password, a deleted account and a name that has become protected, without knowing
/// which of these happened. A backend's result is valid while the backend has the same key.
/// Thread rule: one owner.
class LoginJudge {
 public:
  LoginJudge(const Config& config, const AccessTables& tables, AuthChain& chain);

  /// Call it whenever the chain has been configured. True: backends must check earlier logins again.
  bool configured(const std::vector<LoginChange>& changes);
  /// Why the login would be refused now, as a literal; empty if it would not, or only a backend can tell.
  std::string_view denial(const broker::Login& login) const;

  static broker::LoginProof proof_of(const sasl::ScramVerifier& verifier);

 private:
  /// What the client proves if this member of the chain accepts it.
  broker::LoginProof proof_for(const std::string& member, const AuthQuestion& question) const;
  std::optional<UserRow> stored_user(const Subject& account) const;
  bool has_password(const Subject& account, std::uint32_t fingerprint) const;

  const Config& config_;
  const AccessTables& tables_;
  AuthChain& chain_;
  std::set<std::string> authenticators_;             ///< as of configured()
  std::map<std::string, std::uint32_t> key_epochs_;  ///< counts the removals and new keys of a backend
};

}  // namespace meshmq::node
