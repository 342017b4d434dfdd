#pragma once
// The access settings that operators control: the ACL file, the backends, and the shared tables.

#include <memory>
#include <string>
#include <vector>

#include "base/log.hpp"
#include "base/time.hpp"
#include "broker/access_findings.hpp"
#include "broker/acl/access_policy.hpp"
#include "node/access/access_tables.hpp"
#include "node/access/api_accounts.hpp"
#include "node/access/auth_chain.hpp"
#include "node/access/shared_key.hpp"
#include "node/contract/config.hpp"
#include "node/contract/control_part.hpp"
#include "node/contract/fwd.hpp"

namespace meshmq::node {

struct ClientFlapping;

/// Workers are notified of changes at the end of the turn. Thread rule: one owner.
class AccessAdmin final : public ControlPart {
 public:
  AccessAdmin(const Config& config, SharedTables& shared, SharedWriter& writer, ControlPorts& ports,
              Alarms& alarms, Logger log);

  /// Sets the rules of this node's acl_file. See AccessPolicy::file_is_built_in.
  void set_file_acl(broker::AclRulesPtr rules, bool built_in = false);
  const broker::AccessPolicy& policy() const { return policy_; }
  /// See AuthChain::add().
  void add_backend(std::unique_ptr<AuthBackend> backend, OnError on_error = OnError::deny);
  /// Drops this node's cached backend results for these clients, and re-authenticates the connected ones.
  void forget(const broker::Forgetting& what, Now now);
  /// Disconnects the users whose dynamic security has changed; an empty name stands for anonymous clients.
  /// Logins that are under way start again.
  void disconnect_users(AccessRevoked::Names usernames, Now now);
  /// Tells all clients of this node to use another server.
  void disconnect_all();
  /// See AccessPolicy::reserves_control.
  void reserve_control_topics(bool reserved);
  bool reserves_control_topics() const { return policy_.reserves_control; }
  /// See AuthChain::suspend(). Workers stop deciding alone before they get any later message.
  void suspend(Now now);
  /// See AuthChain::keep_only().
  void keep_backends(const std::vector<std::string>& names, Now now);
  /// Whether a client's rights can differ from the tables and the file in their default order.
  bool has_acl_backends();
  /// Makes connected clients fetch their rights from the current ACL sources.
  void outdate_rights();
  /// The sessions whose rights may have changed. AccessReviews resets it.
  broker::ReviewScope& affected() { return affected_; }

  /// Whether the shared tables of some member have arrived, or none can.
  bool has_cluster_tables(Now now) const;
  /// The members that need a restart to change their backends, hook servers and listeners.
  std::vector<std::string> members_without_live_access() const;
  const cluster::Cluster& cluster_view() const { return cluster_; }

  Alarms& alarms() { return alarms_; }
  AuthChain& chain() { return chain_; }
  AccessTables& tables() { return tables_; }
  const AccessTables& tables() const { return tables_; }
  /// The accounts of the management API.
  ApiAccounts& accounts() { return accounts_; }
  const Config& config() const { return config_; }
  /// Returns a unique, unpredictable salt for one password.
  std::string salt();
  /// Returns 256 random bits, for a token or key.
  std::string new_secret() { return entropy().bytes(32); }
  Entropy& entropy();
  /// A SCRAM salt that differed between nodes or restarts would reveal that its user does not exist.
  SharedKey& mock_salt_key() { return mock_salt_key_; }
  /// Lets any node finish a single sign-on that another has started.
  SharedKey& sso_key() { return sso_key_; }
  /// Bans a flapping client.
  void handle(const ClientFlapping& m, Now now);
  void tick(Now now) override;
  void write_rows(Now now) override;

 private:
  void note_affected(const AccessRevoked& whom);
  void send_acl();
  void send_revoked(Now now);
  bool reorders_acl() const;
  void warn_of_unknown_placeholders(const Subject& subject, const broker::AclRules& rules) const;

  const Config& config_;
  const cluster::Cluster& cluster_;
  ControlPorts& ports_;
  Alarms& alarms_;
  const Logger log_;
  AccessTables tables_;
  ApiAccounts accounts_;
  SharedKey mock_salt_key_;
  SharedKey sso_key_;
  AuthChain chain_;
  broker::AccessPolicy policy_;
  bool policy_changed_ = false;
  broker::ReviewScope affected_;
};

}  // namespace meshmq::node
