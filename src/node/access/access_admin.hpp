#pragma once
// What operators decide about access: the rules of acl_file, backends, and the tables that all nodes have.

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

/// Workers hear of what has changed at the end of the turn. Thread rule: one owner.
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

  /// Rules of acl_file, of this node only. See AccessPolicy::file_is_built_in.
  void set_file_acl(broker::AclRulesPtr rules, bool built_in = false);
  /// See AuthChain::add().
  void add_backend(std::unique_ptr<AuthBackend> backend, OnError on_error = OnError::deny);
  /// This node drops what backends have said of these clients, and asks again about those that are connected.
  void forget(const broker::Forgetting& what, Now now);
  AuthChain& chain() { return chain_; }
  AccessTables& tables() { return tables_; }
  const AccessTables& tables() const { return tables_; }
  /// Who may use the management API.
  ApiAccounts& accounts() { return accounts_; }
  const Config& config() const { return config_; }
  /// For one password: never the same, and nobody can guess the next.
  std::string salt();
  /// Bans a client that comes and goes all the time.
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
