#pragma once
// The cluster's users, ACL rules and bans.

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

/// Last-writer-wins tables on every node, and their lookups for each CONNECT. A row that a newer version
/// wrote and this one cannot read fails closed: no password matches, the rule denies, and the ban is
/// permanent. Thread rule: one owner.
class AccessTables {
 public:
  AccessTables(SharedTables& shared, SharedWriter& writer);
  AccessTables(const AccessTables&) = delete;
  AccessTables& operator=(const AccessTables&) = delete;

  // --- users
  std::optional<UserRow> user(const Subject& subject) const;
  void put_user(const Subject& subject, const UserRow& row, Now now);
  bool remove_user(const Subject& subject, Now now);
  /// Sorted by name.
  std::vector<std::pair<std::string, UserRow>> users(SubjectKind kind) const;

  // --- SCRAM users
  std::optional<ScramRow> scram_user(sasl::Digest digest, std::string_view username) const;
  void put_scram_user(sasl::Digest digest, std::string_view username, const ScramRow& row, Now now);
  bool remove_scram_user(sasl::Digest digest, std::string_view username, Now now);
  std::vector<std::pair<std::string, ScramRow>> scram_users(sasl::Digest digest) const;
  /// Whether the user exists for any mechanism.
  bool is_scram_user(std::string_view username) const;

  // --- ACL rules
  /// Keeps the verdict for the other action on this topic.
  void put_acl_rule(const Subject& subject, std::string_view topic, const AclRow& row, Now now);
  /// Removes the verdicts for both actions.
  bool remove_acl_rule(const Subject& subject, std::string_view topic, Now now);
  /// The newest first.
  std::vector<std::pair<AclKey, AclRow>> rules(SubjectKind kind) const;
  /// The rules in evaluation order; nullptr if there are none.
  broker::AclRulesPtr acl_of(const Subject& subject);

  // --- bans
  std::optional<BanRow> ban(const Subject& subject, Now now) const;
  void put_ban(const Subject& subject, const BanRow& row, Now now);
  bool remove_ban(const Subject& subject, Now now);
  std::vector<std::pair<Subject, BanRow>> bans(Now now) const;

  /// Whether CONNECT needs a lookup at all.
  bool anybody() const { return users_.size() + scram_users_.size() + bans_.size() != 0; }
  /// The subjects whose rules have changed since the last call.
  std::set<Subject> take_changed_acl() { return std::exchange(changed_acl_, {}); }
  /// The subjects that lost access since the last call: new bans and deleted users.
  std::vector<AccessRevoked> take_revoked(Now now);

 private:
  void acl_changed(std::string_view key, std::string_view value);
  /// Whether the subject is a password or SCRAM user.
  bool knows_user(const Subject& subject) const;

  SharedWriter& writer_;
  LwwRows users_;
  LwwRows scram_users_;
  LwwRows rules_;
  LwwRows bans_;
  /// One subject's rules by topic, and their evaluation order once it has been requested.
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
