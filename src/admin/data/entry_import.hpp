#pragma once
// Compares imported entries with those of the cluster, and writes them, whatever kind of file they are from.

#include <set>
#include <string>

#include "admin/data/backup.hpp"
#include "node/access/access_rows.hpp"
#include "node/access/api_accounts.hpp"
#include "node/dynsec/entity.hpp"

namespace meshmq::admin {

/// Each method is one ImportChanges::apply().
struct EntryImport {
  Context& context;
  ImportChanges& changes;
  std::string section;
  Now now;

  void user(const node::Subject& subject, const node::UserRow& row) const;
  void scram_user(sasl::Digest digest, const std::string& name, const node::ScramRow& row) const;
  void acl_rule(const node::Subject& subject, const std::string& topic, const node::AclRow& row) const;
  Result<void> acl_list(const node::Subject& subject, const broker::AclRules& rules) const;
  /// Denies all topics, in place of a list that cannot be stored.
  void deny_all(const node::Subject& subject) const;
  Result<void> ban(const node::Subject& subject, const node::BanRow& row) const;
  Result<void> application(const std::string& id, const node::Application& row) const;
  void administrator(const std::string& name, const node::Administrator& row) const;
  void dynsec_entity(const node::dynsec::NamedEntity& one) const;
  /// Returns why the message is skipped, or an empty string.
  std::string retained(const mqtt::MessagePtr& message) const;
};

/// The cluster-wide settings of an import.
class SettingsImport {
 public:
  SettingsImport(Context& context, const ConfigValues& values, ImportMode mode);

  /// With ImportMode::add_only, it lacks every listener, backend or other group of which a key is set.
  const ConfigValues& wanted() const { return wanted_; }
  /// The keys that differ, and that wanted() lacks.
  std::vector<std::string> kept() const;
  /// Lists the keys in `changes`, except those that `results` refuse.
  void note(const std::vector<ConfigChange>& results, ImportChanges& changes) const;

 private:
  bool add_only_;
  ConfigValues wanted_;
  std::map<std::string, Existing> existing_;
};

/// Exports omit deletions, so a new cluster regains the deleted clients of auth.dynsec.bootstrap_file. Adds a
/// remark that names those which are not among `imported`, and then calls `done`.
void report_seeded_clients(Context& context, std::set<std::string, std::less<>> imported, ImportReport report,
                           const Imported& done);

}  // namespace meshmq::admin
