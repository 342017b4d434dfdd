#pragma once
// The cluster's users, ACL rules and bans.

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
#include "node/access/acl_order.hpp"
#include "node/contract/access_messages.hpp"
#include "node/contract/fwd.hpp"
#include "node/tables/lww_rows.hpp"
#include "node/tables/shared_tables.hpp"

namespace meshmq::node {

using UserEntry = std::pair<Subject, UserRow>;
using ScramEntry = std::pair<std::string, ScramRow>;
using AclListEntry = std::pair<Subject, broker::AclRules>;
using BanEntry = std::pair<Subject, BanRow>;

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
  Cursor<UserEntry> scan_users(SubjectKind kind) const;
  /// A node that read its bootstrap file before it joined has rows that are newer than the changes of
  /// operators. This writes those changes again.
  void restore_displaced_users(Now now);

  // --- SCRAM users
  std::optional<ScramRow> scram_user(sasl::Digest digest, std::string_view username) const;
  void put_scram_user(sasl::Digest digest, std::string_view username, const ScramRow& row, Now now);
  bool remove_scram_user(sasl::Digest digest, std::string_view username, Now now);
  Cursor<ScramEntry> scan_scram_users(sasl::Digest digest) const;
  /// Whether the user exists for any mechanism.
  bool is_scram_user(std::string_view username) const;

  // --- ACL rules
  AclRows acl_rows(const Subject& subject, std::string_view topic) const;
  /// Keeps the verdict for the other action on this topic.
  void put_acl_rule(const Subject& subject, std::string_view topic, const AclRow& row, Now now);
  /// Removes the verdicts for both actions.
  bool remove_acl_rule(const Subject& subject, std::string_view topic, Now now);
  /// The newest first.
  Cursor<AclEntry> scan_rules(SubjectKind kind) const;
  std::vector<AclEntry> rules(SubjectKind kind) const { return all_rows(scan_rules(kind)); }
  std::vector<AclEntry> rules_of(const Subject& subject) const;
  /// Unlike scan_rules(), this cannot miss a rule that is replaced during the scan.
  Cursor<AclEntry> scan_rules_by_key() const;
  std::optional<broker::AclRules> acl_list(const Subject& subject) const;
  /// A rule with several topics becomes several rules.
  void put_acl_list(const Subject& subject, const broker::AclRules& list, Now now);
  bool remove_acl_list(const Subject& subject, Now now);
  /// Sorted by name.
  Cursor<AclListEntry> scan_acl_lists(SubjectKind kind) const;
  /// The single rules, newest first, and then the list; nullptr if there are none.
  broker::AclRulesPtr acl_of(const Subject& subject);

  // --- bans
  std::optional<BanRow> ban(const Subject& subject, Now now) const;
  void put_ban(const Subject& subject, const BanRow& row, Now now);
  bool remove_ban(const Subject& subject, Now now);
  Cursor<BanEntry> scan_bans(Now now) const;
  std::vector<BanEntry> bans(Now now) const { return all_rows(scan_bans(now)); }
  /// A ban by regular expression or network that matches the client.
  std::optional<Subject> banned_pattern(const broker::AclClient& client, Now now) const;

  /// A member that does not know ACL lists and ban patterns; empty if there is none. `or_unknown`: also a
  /// stopped one whose version this node has not seen.
  std::string outdated_member(bool or_unknown) const;
  /// Collects the users that are deleted while the result lives, also names without a row. One at a time.
  std::shared_ptr<const std::set<Subject>> watch_deletions() {
    auto names = std::make_shared<std::set<Subject>>();
    watched_deletions_ = names;
    return names;
  }
  /// Whether CONNECT needs a lookup at all.
  bool anybody() const { return users_.size() + scram_users_.size() + bans_.size() != 0; }
  /// The subjects whose rules have changed since the last call.
  std::set<Subject> take_changed_acl() { return std::exchange(changed_acl_, {}); }
  /// The subjects that lost access since the last call: new bans, deleted users, former superusers, and
  /// changed passwords. With auth.protect_usernames, the name of a new account counts as a changed password,
  /// because those who are connected under it have not proved it.
  std::vector<AccessRevoked> take_revoked(Now now, bool protects_usernames = false);

 private:
  void acl_changed(std::string_view key, std::string_view value);
  void ban_changed(std::string_view key, std::string_view value);
  void user_replaced(std::string_view key, std::string_view before, std::string_view after);
  void account_added(std::string name);
  /// Whether the subject is a password or SCRAM user.
  bool knows_user(const Subject& subject) const;

  SharedWriter& writer_;
  LwwRows users_;
  LwwRows scram_users_;
  LwwRows rules_;
  LwwRows lists_;
  LwwRows bans_;
  /// One subject's single rules by topic, and all its rules in order once they have been requested.
  struct SubjectAcl {
    std::map<std::string, AclRows> by_topic;
    broker::AclRulesPtr asked;
  };
  std::map<Subject, SubjectAcl> subjects_;
  std::map<SubjectKind, AclOrder> acl_order_;  ///< points into subjects_
  std::map<Subject, broker::AclWho> ban_patterns_;
  std::map<Subject, UserRow> displaced_users_;
  std::set<Subject> demoted_users_;
  std::set<Subject> changed_passwords_;
  std::set<std::string> new_names_;
  std::set<Subject> changed_acl_;
  std::set<Subject> new_bans_;
  std::set<Subject> lost_users_;
  std::weak_ptr<std::set<Subject>> watched_deletions_;
};

}  // namespace meshmq::node
