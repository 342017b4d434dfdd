#pragma once
// The first members of AuthChain: the node's built-in users.

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "node/access/access_tables.hpp"
#include "node/access/auth_chain.hpp"
#include "node/access/password_queue.hpp"
#include "node/contract/config.hpp"
#include "node/contract/ports.hpp"

namespace meshmq::node {

/// The share of auth.max_pending that a client uses: share_of() its address.
std::string share_of_address(std::string_view address);

/// Users from auth.user.* and auth.client.*. A user that is also in the tables may use either password.
class ConfiguredUsers final : public AuthSource {
 public:
  ConfiguredUsers(const Config& config, const AccessTables& tables) : config_(config), tables_(tables) {}
  std::optional<AuthAnswer> ask(AuthQuestionId id, const AuthQuestion& question) override;

 private:
  const Config& config_;
  const AccessTables& tables_;
};

/// Users from the shared tables. Their hashes are slow, so other threads check them, in the order of
/// PasswordQueue.
class StoredUsers final : public AuthSource {
 public:
  StoredUsers(const Config& config, const AccessTables& tables, ControlPorts& ports, AuthChain& chain)
      : config_(config), tables_(tables), ports_(ports), chain_(chain) {}
  std::optional<AuthAnswer> ask(AuthQuestionId id, const AuthQuestion& question) override;
  void cancel(AuthQuestionId id) override;
  /// The result of ControlPorts::check_password().
  void password_checked(PasswordCheckId id, bool fits);

 private:
  struct Check {
    std::string from;  ///< as in PasswordQueue::Job
    std::string name;
    bool superuser = false;
  };
  /// Threads get only enough checks to keep them busy, so that the queue decides the order.
  void check_next();

  const Config& config_;
  const AccessTables& tables_;
  ControlPorts& ports_;
  AuthChain& chain_;
  std::map<PasswordCheckId, Check> checks_;  ///< a check has the id of its request
  PasswordQueue waiting_;
  std::size_t under_way_ = 0;  ///< running checks, including those of disconnected clients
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
