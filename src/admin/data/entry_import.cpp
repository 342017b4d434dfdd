#include "admin/data/entry_import.hpp"

#include <fmt/format.h>

#include "admin/context/accounts.hpp"
#include "admin/context/bulk.hpp"
#include "admin/data/emqx5_export.hpp"
#include "admin/data/retained_import.hpp"
#include "admin/dynsec/file.hpp"
#include "admin/operations/acl.hpp"
#include "admin/operations/api_keys.hpp"
#include "admin/operations/bans.hpp"
#include "node/dynsec/dynamic_security.hpp"
#include "node/retained_and_delayed.hpp"
#include "node/tables/shared_settings.hpp"
#include "topic/filter.hpp"

namespace meshmq::admin {

namespace {

std::string entry_name(const node::Subject& subject) {
  if (subject.kind == node::SubjectKind::everybody) return "all";
  return fmt::format("{} {}", to_string(subject.kind), subject.name);
}

std::string entry_name(const node::dynsec::NamedEntity& one) {
  using enum node::dynsec::Kind;
  return fmt::format("{}{}",
                     one.kind == client  ? "client "
                     : one.kind == group ? "group "
                     : one.kind == role  ? "role "
                                         : "",
                     one.name);
}

template <class Row>
Existing compare_encoded(const std::optional<Row>& current, const Row& row) {
  return compare_existing(current, [&](const Row& old) { return old.encode() == row.encode(); });
}

/// An account's role is not part of its encoding.
template <class Account>
Existing compare_account(const std::optional<Account>& current, const Account& row) {
  return current && current->role != row.role ? Existing::different : compare_encoded(current, row);
}

Existing compare_acl_list(Context& context, const node::Subject& subject, const broker::AclRules& rules) {
  return compare_existing(context.control.access().tables().acl_list(subject),
                          [&](const broker::AclRules& old) {
                            return node::AclListRow{old}.encode() == node::AclListRow::of(rules).encode();
                          });
}

/// For a write that cannot fail.
void apply_entry(const EntryImport& to, std::string_view name, Existing existing,
                 const std::function<void()>& write) {
  (void)to.changes.apply(to.section, name, existing, [&] { return Result<void>().map(write); });
}

/// The keys that are set for the cluster or on this node.
std::map<std::string, std::string> current_settings(Context& context) {
  std::map<std::string, std::string> values = context.control.shared_settings().all();
  if (context.configuration == nullptr) return values;
  for (const ConfigEntry& entry : context.configuration->entries()) {
    if (!entry.source.ends_with("default"))
      values.try_emplace(entry.key, context.configuration->value_of(entry.key));
  }
  return values;
}

}  // namespace

void EntryImport::user(const node::Subject& subject, const node::UserRow& row) const {
  node::AccessTables& tables = context.control.access().tables();
  const auto is_same = [&](const node::UserRow& old) {
    return old.hash == row.hash && old.superuser == row.superuser;
  };
  apply_entry(*this, entry_name(subject), compare_existing(tables.user(subject), is_same),
              [&] { tables.put_user(subject, row, now); });
}

void EntryImport::scram_user(sasl::Digest digest, const std::string& name, const node::ScramRow& row) const {
  node::AccessTables& tables = context.control.access().tables();
  std::optional<node::ScramRow> current = tables.scram_user(digest, name);
  if (current) current->created_at = row.created_at;
  apply_entry(*this, name, compare_encoded(current, row),
              [&] { tables.put_scram_user(digest, name, row, now); });
}

void EntryImport::acl_rule(const node::Subject& subject, const std::string& topic,
                           const node::AclRow& row) const {
  node::AccessTables& tables = context.control.access().tables();
  const node::AclRows current = tables.acl_rows(subject, topic);
  Existing existing = Existing::nothing;
  for (const node::AclRow& old : current.all()) {
    constexpr auto both = broker::AclAction::pubsub;
    // The time counts too, because it orders the rules.
    if (old.action == row.action || old.action == both || row.action == both)
      existing = old == row ? Existing::same : Existing::different;
  }
  apply_entry(*this, fmt::format("{} on {}", entry_name(subject), topic), existing,
              [&] { tables.put_acl_rule(subject, topic, row, now); });
}

Result<void> EntryImport::acl_list(const node::Subject& subject, const broker::AclRules& rules) const {
  if (auto checked = check_acl_list(context, subject, rules); !checked) return checked;
  return changes.apply(section, entry_name(subject), compare_acl_list(context, subject, rules),
                       [&] { return put_acl_list(context, subject, rules, now); });
}

void EntryImport::deny_all(const node::Subject& subject) const {
  const broker::AclRule rule = deny_all_topics();
  apply_entry(*this, entry_name(subject), compare_acl_list(context, subject, {rule}),
              [&] { context.control.access().tables().put_acl_list(subject, {rule}, now); });
}

Result<void> EntryImport::ban(const node::Subject& subject, const node::BanRow& row) const {
  const Existing existing = compare_encoded(context.control.access().tables().ban(subject, now), row);
  return changes.apply(section, entry_name(subject), existing,
                       [&] { return put_ban(context, subject, row, now); });
}

Result<void> EntryImport::application(const std::string& id, const node::Application& row) const {
  std::optional<node::Application> current = application_of(context, id);
  if (current) current->from_bootstrap = row.from_bootstrap;
  return changes.apply(section, id, compare_account(current, row),
                       [&] { return store_application(context, id, row, now); });
}

void EntryImport::administrator(const std::string& name, const node::Administrator& row) const {
  node::ApiAccounts& accounts = context.control.access().accounts();
  const Existing existing = is_configured_user(context, name)
                                ? Existing::different
                                : compare_account(accounts.administrator(name), row);
  apply_entry(*this, name, existing, [&] { accounts.put_administrator(name, row, now); });
}

void EntryImport::dynsec_entity(const node::dynsec::NamedEntity& one) const {
  using node::dynsec::Entity;
  node::dynsec::Table& table = context.control.dynsec().table();
  // Decoding sorts the links and ACLs, and an export has no generations.
  const auto exported = [&](const Entity& entity) {
    return dynsec::export_row({one.kind, one.name, Entity::decode(entity.encode())}).text();
  };
  const auto is_same = [&](const Entity& old) { return exported(old) == exported(one.entity); };
  apply_entry(*this, entry_name(one), compare_existing(table.directory().find(one.kind, one.name), is_same),
              [&] { table.put(one.kind, one.name, one.entity, now); });
}

std::string EntryImport::retained(const mqtt::MessagePtr& message) const {
  if (!topic::is_valid_name(message->topic())) return "invalid topic";
  const std::vector<mqtt::MessagePtr> current = context.control.messages().retained(message->topic());
  const auto is_same = [&](const mqtt::Message& old) {
    return old.payload() == message->payload() && old.qos() == message->qos() &&
           old.properties() == message->properties();
  };
  const bool exists = !current.empty() && !current.front()->expired(now.wall);
  const auto stored = changes.apply(section, message->topic(),
                                    compare_existing(exists ? current.front().get() : nullptr, is_same), [&] {
                                      const std::string why = keep_retained(context, message, now);
                                      return why.empty() ? Result<void>() : fail(Errc::limit_exceeded, why);
                                    });
  return stored ? std::string() : stored.error().message;
}

SettingsImport::SettingsImport(Context& context, const ConfigValues& values, ImportMode mode)
    : add_only_(mode.add_only) {
  if (values.empty()) return;
  std::map<std::string, std::string> current = current_settings(context);
  std::set<std::string> kept_groups;
  for (const auto& [key, value] : current) {
    if (add_only_) kept_groups.insert(setting_group(key));
  }
  for (const auto& [key, value] : values) {
    const bool is_kept = kept_groups.contains(setting_group(key));
    const std::string& old = current[key];
    existing_[key] = old == value              ? Existing::same
                     : old.empty() && !is_kept ? Existing::nothing
                                               : Existing::different;
    if (!is_kept) wanted_.emplace_back(key, value);
  }
}

std::vector<std::string> SettingsImport::kept() const {
  std::vector<std::string> keys;
  for (const auto& [key, existing] : existing_) {
    if (add_only_ && existing == Existing::different) keys.push_back(key);
  }
  return keys;
}

void SettingsImport::note(const std::vector<ConfigChange>& results, ImportChanges& changes) const {
  std::map<std::string, Existing> listed = existing_;
  for (const ConfigChange& result : results) {
    if (result.result == ConfigResult::refused) listed.erase(result.key);
  }
  for (const auto& [key, existing] : listed) changes.note("settings", key, existing);
}

void report_seeded_clients(Context& context, std::set<std::string, std::less<>> imported, ImportReport report,
                           const Imported& done) {
  const node::dynsec::Table& table = context.control.dynsec().table();
  if (table.seed() == 0 || !report.imported.contains("dynsec")) return done(report);
  context.control.jobs().start(
      "data import", [&table, done, known = std::move(imported), result = std::move(report),
                      clients = table.directory().scan(node::dynsec::Kind::client),
                      remaining = NameList()](Budget& budget, Now) mutable {
        const auto visit = [&](const node::dynsec::Directory::Entry& entry) {
          if (!known.contains(entry.first) && table.is_seeded(node::dynsec::Kind::client, entry.first))
            remaining.add(entry.first);
        };
        if (!clients.advance(budget, visit)) return false;
        if (remaining.count != 0) {
          result.remarks.push_back(
              "Warning: these clients of auth.dynsec.bootstrap_file are not in the export, but still exist. "
              "If they had been deleted, delete them again: " +
              remaining.text());
        }
        done(result);
        return true;
      });
}

}  // namespace meshmq::admin
