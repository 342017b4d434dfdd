#pragma once
// Users, rules and bans of the whole cluster.

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/time.hpp"
#include "broker/acl/acl_rule.hpp"
#include "node/access/access_rows.hpp"
#include "node/contract/messages.hpp"
#include "node/tables/lww_rows.hpp"
#include "node/tables/shared_tables.hpp"
#include "node/tables/shared_writer.hpp"

namespace meshmq::node {

/// Last-writer-wins tables that every node has, and what is looked up in them for every CONNECT. A row that a
/// newer version wrote and this one cannot read shuts: no password fits the user, the rule forbids, the ban
/// holds for ever. Thread rule: one owner.
class AccessTables {
 public:
  AccessTables(SharedTables& shared, SharedWriter& writer);
  AccessTables(const AccessTables&) = delete;
  AccessTables& operator=(const AccessTables&) = delete;

  // --- users
  std::optional<UserRow> user(const Subject& subject) const;
  void put_user(const Subject& subject, const UserRow& row, Now now);
  bool remove_user(const Subject& subject, Now now);
  /// In the order of names.
  std::vector<std::pair<std::string, UserRow>> users(SubjectKind kind) const;

  // --- users of SCRAM
  std::optional<ScramRow> scram_user(sasl::Digest digest, std::string_view username) const;
  void put_scram_user(sasl::Digest digest, std::string_view username, const ScramRow& row, Now now);
  bool remove_scram_user(sasl::Digest digest, std::string_view username, Now now);
  std::vector<std::pair<std::string, ScramRow>> scram_users(sasl::Digest digest) const;
  /// By any mechanism.
  bool is_scram_user(std::string_view username) const;

  // --- rules
  /// What is said about the other action of this topic stays.
  void put_acl_rule(const Subject& subject, std::string_view topic, const AclRow& row, Now now);
  /// All that is said about it.
  bool remove_acl_rule(const Subject& subject, std::string_view topic, Now now);
  /// The newest first.
  std::vector<std::pair<AclKey, AclRow>> rules(SubjectKind kind) const;
  /// As they are asked; nullptr: there are none.
  broker::AclRulesPtr acl_of(const Subject& subject);

  // --- bans
  std::optional<BanRow> ban(const Subject& subject, Now now) const;
  void put_ban(const Subject& subject, const BanRow& row, Now now);
  bool remove_ban(const Subject& subject, Now now);
  std::vector<std::pair<Subject, BanRow>> bans(Now now) const;

  /// Whether CONNECT must be asked about at all.
  bool anybody() const { return users_.size() + scram_users_.size() + bans_.size() != 0; }
  /// Whose rules have changed since the last call.
  std::set<Subject> take_changed_acl() { return std::exchange(changed_acl_, {}); }
  /// Who has lost the right to be connected since the last call: bans that were made, users that are gone.
  std::vector<AccessRevoked> take_revoked(Now now);

 private:
  void acl_changed(std::string_view key, std::string_view value);
  /// Of either kind.
  bool knows_user(const Subject& subject) const;

  SharedWriter& writer_;
  LwwRows users_;
  LwwRows scram_users_;
  LwwRows rules_;
  LwwRows bans_;
  /// Of each subject: its rules by topic, and how they are asked once somebody did.
  struct SubjectAcl {
    std::map<std::string, AclRows> by_topic;
    broker::AclRulesPtr asked;
  };
  std::map<Subject, SubjectAcl> subjects_;
  std::set<Subject> changed_acl_;
  std::set<Subject> new_bans_;
  std::set<Subject> lost_users_;
};

}  // namespace meshmq::node
