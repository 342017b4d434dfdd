#pragma once
// The access settings that operators control: the ACL file, the backends, and the shared tables.

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/log.hpp"
#include "base/time.hpp"
#include "broker/acl/access_policy.hpp"
#include "node/access/access_tables.hpp"
#include "node/access/api_accounts.hpp"
#include "node/access/auth_chain.hpp"
#include "node/contract/config.hpp"
#include "node/contract/control_part.hpp"
#include "node/contract/ports.hpp"

namespace meshmq::node {

/// Workers are notified of changes at the end of the turn. Thread rule: one owner.
class AccessAdmin final : public ControlPart {
 public:
  /// `seed` is a secret.
  AccessAdmin(const Config& config, SharedTables& shared, SharedWriter& writer, ControlPorts& ports,
              Alarms& alarms, Logger log, std::uint64_t seed)
      : config_(config),
        ports_(ports),
        alarms_(alarms),
        log_(log),
        tables_(shared, writer),
        accounts_(shared, writer),
        chain_(config, ~seed,
               [&ports](const AuthChain::Asker& asker, broker::Admission admission) {
                 ports.to_worker(asker.first, Admitted{asker.second, std::move(admission)});
               }),
        seed_(seed) {}

  /// Sets the rules of this node's acl_file. See AccessPolicy::file_is_built_in.
  void set_file_acl(broker::AclRulesPtr rules, bool built_in = false);
  /// See AuthChain::add().
  void add_backend(std::unique_ptr<AuthBackend> backend, OnError on_error = OnError::deny);
  /// Drops this node's cached backend results for these clients, and re-authenticates the connected ones.
  void forget(const broker::Forgetting& what, Now now);
  AuthChain& chain() { return chain_; }
  AccessTables& tables() { return tables_; }
  const AccessTables& tables() const { return tables_; }
  /// The accounts of the management API.
  ApiAccounts& accounts() { return accounts_; }
  const Config& config() const { return config_; }
  /// Returns a unique, unpredictable salt for one password.
  std::string salt();
  /// Bans a flapping client.
  void handle(const ClientFlapping& m, Now now);
  void tick(Now now) override;
  void write_rows(Now now) override;

 private:
  void send_acl();
  void warn_of_unknown_placeholders(const Subject& subject, const broker::AclRules& rules) const;

  const Config& config_;
  ControlPorts& ports_;
  Alarms& alarms_;
  const Logger log_;
  AccessTables tables_;
  ApiAccounts accounts_;
  AuthChain chain_;
  broker::AccessPolicy policy_;
  bool policy_changed_ = false;
  const std::uint64_t seed_;
  std::uint64_t last_salt_ = 0;
};

}  // namespace meshmq::node
