#include "node/access/access_tables.hpp"

#include <algorithm>

#include "node/tables/decoded_rows.hpp"
#include "node/tables/shared_writer.hpp"

namespace meshmq::node {

namespace {

/// Version 0.1 cannot read ACL lists, and must not skip a deny rule in one. So such a list comes with a
/// single rule on this topic, which 0.1 takes to deny everything and later versions ignore.
constexpr std::string_view list_guard_topic = "#/acl-list";
constexpr AclRow list_guard{.created_at = INT64_MAX};

const AclListRow unreadable_list{{{.topics = {{"#"}}}}};

/// For a table whose keys are subjects. `decode` returns an optional row.
template <class Row, class Decode>
Cursor<std::pair<Subject, Row>> by_subject(const Cursor<LwwRows::Entry>& rows, Decode decode) {
  using Entry = std::pair<Subject, Row>;
  const auto convert = [decode](const LwwRows::Entry& stored) -> std::optional<Entry> {
    auto subject = Subject::from_key(stored.first);
    std::optional<Row> row = decode(stored.second);
    if (!subject || !row) return std::nullopt;
    return Entry{*std::move(subject), *std::move(row)};
  };
  return transformed<Entry>(rows, convert, rows.size);
}

}  // namespace

AccessTables::AccessTables(SharedTables& shared, SharedWriter& writer) : writer_(writer) {
  shared.add(SharedTable::users, users_);
  shared.add(SharedTable::scram_users, scram_users_);
  shared.add(SharedTable::acl, rules_);
  shared.add(SharedTable::acl_lists, lists_);
  shared.add(SharedTable::bans, bans_);
  rules_.on_change = [this](std::string_view key, std::string_view value) { acl_changed(key, value); };
  lists_.on_change = [this](std::string_view key, std::string_view) {
    const auto subject = Subject::from_key(key);
    if (!subject || subject->kind > SubjectKind::username) return;
    changed_acl_.insert(*subject);
    if (const auto it = subjects_.find(*subject); it != subjects_.end()) it->second.asked.reset();
  };
  bans_.on_change = [this](std::string_view key, std::string_view value) { ban_changed(key, value); };
  users_.on_replace = [this](auto key, auto before, auto after) { user_replaced(key, before, after); };
  users_.on_change = [this](std::string_view key, std::string_view value) {
    auto subject = value.empty() ? Subject::from_key(key) : std::nullopt;
    if (const auto watched = watched_deletions_.lock(); watched && subject) watched->insert(*subject);
    if (subject) lost_users_.insert(std::move(*subject));
  };
  scram_users_.on_change = [this](std::string_view key, std::string_view value) {
    if (value.empty() && !key.empty())
      lost_users_.insert({SubjectKind::username, std::string(key.substr(1))});
  };
  scram_users_.on_replace = [this](std::string_view key, std::string_view before, std::string_view after) {
    if (before != after && !key.empty())
      changed_passwords_.insert({SubjectKind::username, std::string(key.substr(1))});
  };
  users_.on_add = [this](std::string_view key) {
    if (auto subject = Subject::from_key(key)) account_added(std::move(subject->name));
  };
  scram_users_.on_add = [this](std::string_view key) {
    if (!key.empty()) account_added(std::string(key.substr(1)));
  };
  // Each node drops expired bans by itself, without a tombstone.
  bans_.expires_at = [](std::string_view value) {
    const auto row = BanRow::decode(value);
    return row && row->until_s != 0 ? std::optional<WallMillis>(row->until_s * 1000) : std::nullopt;
  };
  bans_.put_forward = [](std::string_view value, WallMillis by) {
    return put_seconds_forward(put_seconds_forward(value, 0, by), 8, by);
  };
}

std::string AccessTables::outdated_member(bool or_unknown) const {
  const cluster::Cluster& nodes = writer_.cluster();
  for (const std::string& member : nodes.membership().others()) {
    if ((or_unknown || nodes.running(member)) && !nodes.has_feature(member, cluster::wire::feature_acl_lists))
      return member;
  }
  return {};
}

// ---------------------------------------------------------------- users

std::optional<UserRow> AccessTables::user(const Subject& subject) const {
  return find_row(users_, subject.key(), UserRow{});
}

void AccessTables::put_user(const Subject& subject, const UserRow& row, Now now) {
  writer_.write(SharedTable::users, users_, subject.key(), row.encode(), now);
}

bool AccessTables::remove_user(const Subject& subject, Now now) {
  if (const auto watched = watched_deletions_.lock()) watched->insert(subject);
  if (users_.find(subject.key()) == nullptr) return false;
  writer_.write(SharedTable::users, users_, subject.key(), {}, now);
  return true;
}

Cursor<UserEntry> AccessTables::scan_users(SubjectKind kind) const {
  return by_subject<UserRow>(users_.scan(Subject{kind, {}}.key()), &UserRow::decode);
}

void AccessTables::user_replaced(std::string_view key, std::string_view before, std::string_view after) {
  const auto subject = Subject::from_key(key);
  const auto was = UserRow::decode(before);
  const UserRow is = UserRow::decode(after).value_or(UserRow{});
  if (!subject || !was) return;
  if (was->hash != is.hash && !is.from_bootstrap) changed_passwords_.insert(*subject);
  if (was->superuser && !is.superuser) demoted_users_.insert(*subject);
  if (is.from_bootstrap && !was->from_bootstrap) displaced_users_.insert_or_assign(*subject, *was);
}

void AccessTables::restore_displaced_users(Now now) {
  for (const auto& [subject, row] : std::exchange(displaced_users_, {})) {
    if (user(subject).value_or(UserRow{}).from_bootstrap) put_user(subject, row, now);
  }
}

std::optional<ScramRow> AccessTables::scram_user(sasl::Digest digest, std::string_view username) const {
  return find_row<ScramRow>(scram_users_, scram_key(digest, username));
}

void AccessTables::put_scram_user(sasl::Digest digest, std::string_view username, const ScramRow& row,
                                  Now now) {
  writer_.write(SharedTable::scram_users, scram_users_, scram_key(digest, username), row.encode(), now);
}

bool AccessTables::remove_scram_user(sasl::Digest digest, std::string_view username, Now now) {
  const std::string key = scram_key(digest, username);
  if (scram_users_.find(key) == nullptr) return false;
  writer_.write(SharedTable::scram_users, scram_users_, key, {}, now);
  return true;
}

Cursor<ScramEntry> AccessTables::scan_scram_users(sasl::Digest digest) const {
  return transformed<ScramEntry>(scram_users_.scan(scram_key(digest, "")), [](const LwwRows::Entry& stored) {
    auto row = ScramRow::decode(stored.second);
    return row ? std::optional(ScramEntry(stored.first.substr(1), *std::move(row))) : std::nullopt;
  });
}

bool AccessTables::is_scram_user(std::string_view username) const {
  return scram_users_.find(scram_key(sasl::Digest::sha256, username)) != nullptr ||
         scram_users_.find(scram_key(sasl::Digest::sha512, username)) != nullptr;
}

bool AccessTables::knows_user(const Subject& subject) const {
  if (user(subject)) return true;
  return subject.kind == SubjectKind::username && is_scram_user(subject.name);
}

void AccessTables::account_added(std::string name) {
  if (!knows_user({SubjectKind::username, name})) new_names_.insert(std::move(name));
}

std::vector<AccessRevoked> AccessTables::take_revoked(Now now, bool protects_usernames) {
  AccessRevoked banned{.reason = mqtt::ReasonCode::banned};
  AccessRevoked unknown_peers{.reason = mqtt::ReasonCode::not_authorized};
  const auto add = [](AccessRevoked& to, const Subject& subject) {
    const bool by_host = subject.kind == SubjectKind::peerhost;
    (subject.kind == SubjectKind::client_id ? to.client_ids
     : by_host                              ? to.hosts
                                            : to.usernames)
        .insert(subject.name);
  };
  for (const Subject& subject : std::exchange(new_bans_, {})) {
    if (!ban(subject, now)) continue;
    subject.is_pattern() ? banned.patterns.push_back(ban_patterns_.at(subject)) : add(banned, subject);
  }
  for (const Subject& subject : std::exchange(lost_users_, {})) {
    if (!knows_user(subject)) add(unknown_peers, subject);
  }
  for (const Subject& subject : std::exchange(demoted_users_, {})) {
    if (!user(subject).value_or(UserRow{}).superuser) add(unknown_peers, subject);
  }
  AccessRevoked old_passwords{.reason = mqtt::ReasonCode::bad_user_name_or_password};
  for (const Subject& subject : std::exchange(changed_passwords_, {})) add(old_passwords, subject);
  if (protects_usernames) old_passwords.usernames.insert(new_names_.begin(), new_names_.end());
  new_names_.clear();
  std::vector<AccessRevoked> result;
  for (AccessRevoked* whom : {&banned, &unknown_peers, &old_passwords}) {
    if (whom->client_ids.size() + whom->usernames.size() + whom->hosts.size() + whom->patterns.size() > 0)
      result.push_back(std::move(*whom));
  }
  return result;
}

// ---------------------------------------------------------------- ACL rules

AclRows AccessTables::acl_rows(const Subject& subject, std::string_view topic) const {
  return find_row<AclRows>(rules_, acl_key(subject, topic)).value_or(AclRows());
}

void AccessTables::put_acl_rule(const Subject& subject, std::string_view topic, const AclRow& row, Now now) {
  const std::string key = acl_key(subject, topic);
  AclRows rows = acl_rows(subject, topic);
  rows.put(row);
  writer_.write(SharedTable::acl, rules_, key, rows.encode(), now);
}

bool AccessTables::remove_acl_rule(const Subject& subject, std::string_view topic, Now now) {
  const std::string key = acl_key(subject, topic);
  if (rules_.find(key) == nullptr) return false;
  writer_.write(SharedTable::acl, rules_, key, {}, now);
  return true;
}

void AccessTables::acl_changed(std::string_view key, std::string_view value) {
  auto rule = acl_from_key(key);
  if (!rule || rule->topic == list_guard_topic) return;
  changed_acl_.insert(rule->subject);
  auto& [subject, rules] = *subjects_.try_emplace(rule->subject).first;
  auto& [topic, rows] = *rules.by_topic.try_emplace(rule->topic).first;
  AclOrder& order = acl_order_[subject.kind];
  rules.asked.reset();
  order.remove(subject, topic, rows);
  if (!value.empty()) {
    rows = AclRows::decode(value).value_or(AclRows(AclRow{}));
    return order.add(subject, topic, rows);
  }
  rules.by_topic.erase(rule->topic);
  if (rules.by_topic.empty()) subjects_.erase(rule->subject);
}

std::optional<broker::AclRules> AccessTables::acl_list(const Subject& subject) const {
  auto row = find_row(lists_, subject.key(), unreadable_list);
  return row ? std::optional(std::move(row->rules)) : std::nullopt;
}

void AccessTables::put_acl_list(const Subject& subject, const broker::AclRules& list, Now now) {
  const AclListRow row = AclListRow::of(list);
  const bool denies = !std::ranges::all_of(row.rules, &broker::AclRule::allow);
  if (denies) put_acl_rule(subject, list_guard_topic, list_guard, now);
  writer_.write(SharedTable::acl_lists, lists_, subject.key(), row.encode(), now);
  if (!denies) remove_acl_rule(subject, list_guard_topic, now);
}

bool AccessTables::remove_acl_list(const Subject& subject, Now now) {
  const bool exists = lists_.find(subject.key()) != nullptr;
  if (exists) writer_.write(SharedTable::acl_lists, lists_, subject.key(), {}, now);
  remove_acl_rule(subject, list_guard_topic, now);
  return exists;
}

Cursor<AclListEntry> AccessTables::scan_acl_lists(SubjectKind kind) const {
  return by_subject<broker::AclRules>(lists_.scan(Subject{kind, {}}.key()), [](std::string_view value) {
    return AclListRow::decode(value).value_or(unreadable_list).rules;
  });
}

broker::AclRulesPtr AccessTables::acl_of(const Subject& subject) {
  const auto it = subjects_.find(subject);
  const broker::AclRules list = acl_list(subject).value_or(broker::AclRules());
  if (it == subjects_.end()) return list.empty() ? nullptr : broker::compile_acl(list);
  SubjectAcl& rules = it->second;
  if (rules.asked) return rules.asked;
  broker::AclRules made;
  for (const auto& [key, row] : rules_of(subject)) {
    made.push_back(
        {.allow = row.allow, .action = row.action, .topics = {broker::AclTopic::from_text(key.topic)}});
  }
  made.insert(made.end(), list.begin(), list.end());
  return rules.asked = broker::compile_acl(std::move(made));
}

std::vector<AclEntry> AccessTables::rules_of(const Subject& subject) const {
  std::vector<AclEntry> result;
  const auto it = subjects_.find(subject);
  if (it == subjects_.end()) return result;
  for (const auto& [topic, rows] : it->second.by_topic) {
    for (const AclRow& row : rows.all()) result.push_back({{subject, topic}, row});
  }
  std::sort(result.begin(), result.end(), AclOrder::newer);
  return result;
}

Cursor<AclEntry> AccessTables::scan_rules(SubjectKind kind) const {
  const auto it = acl_order_.find(kind);
  return it == acl_order_.end() ? cursor_over<AclEntry>({}) : it->second.scan();
}

Cursor<AclEntry> AccessTables::scan_rules_by_key() const {
  return {[table = rules_.scan()](Budget& budget, const Cursor<AclEntry>::Visit& visit) {
    return table.advance(budget, [&](const LwwRows::Entry& stored) {
      const auto key = acl_from_key(stored.first);
      if (!key || key->topic == list_guard_topic) return;
      const AclRows rows = AclRows::decode(stored.second).value_or(AclRows(AclRow{}));
      for (const AclRow& row : rows.all()) visit({*key, row});
    });
  }};
}

// ---------------------------------------------------------------- bans

std::optional<BanRow> AccessTables::ban(const Subject& subject, Now now) const {
  auto row = find_row(bans_, subject.key(),
                      BanRow{.by = "a later version", .reason = "this version cannot read the ban"});
  if (row && row->over(now.wall)) row.reset();
  return row;
}

void AccessTables::ban_changed(std::string_view key, std::string_view value) {
  const auto subject = Subject::from_key(key);
  if (!subject) return;
  if (value.empty()) {
    ban_patterns_.erase(*subject);
    return;
  }
  new_bans_.insert(*subject);
  // A pattern that only a later version can read matches everybody.
  if (subject->is_pattern())
    ban_patterns_.try_emplace(*subject, subject->pattern().value_or(broker::AclWho{}));
}

std::optional<Subject> AccessTables::banned_pattern(const broker::AclClient& client, Now now) const {
  for (const auto& [subject, who] : ban_patterns_) {
    if (who.means(client) && ban(subject, now)) return subject;
  }
  return std::nullopt;
}

void AccessTables::put_ban(const Subject& subject, const BanRow& row, Now now) {
  writer_.write(SharedTable::bans, bans_, subject.key(), row.encode(), now);
}

bool AccessTables::remove_ban(const Subject& subject, Now now) {
  if (!ban(subject, now)) return false;
  writer_.write(SharedTable::bans, bans_, subject.key(), {}, now);
  return true;
}

Cursor<BanEntry> AccessTables::scan_bans(Now now) const {
  auto rows = only(by_subject<BanRow>(bans_.scan(), &BanRow::decode),
                   [now](const BanEntry& ban) { return !ban.second.over(now.wall); });
  rows.size = bans_.size_at(now.wall);
  return rows;
}

}  // namespace meshmq::node
