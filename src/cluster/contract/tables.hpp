#pragma once
// All replicated tables. Their numbers appear on the wire and on disk, and are never reused.
// docs/wire/README.md lists them, and tools/checks/check_wire_doc.py compares the two.

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace meshmq::cluster {

/// Rows that belong to one node: only it writes them, and they are deleted when it is gone.
enum class OwnedTable : std::uint8_t {
  routes = 1,
  shared = 2,  ///< not a table: the shared table rows that this node has written
  clients = 3,
  groups = 4,
  wills = 5,
  exclusive = 6,
};

/// Rows that any node may write: the later stamp wins.
enum class SharedTable : std::uint8_t {
  retained = 1,
  users = 2,
  scram_users = 3,
  acl = 4,
  bans = 5,
  delayed = 8,
  applications = 9,
  administrators = 10,
  settings = 11,
  pins = 26,
  backups = 41,
  traces = 14,
  topic_metrics = 15,
  viewer_applications = 16,
  viewers = 17,
  publisher_applications = 22,
  login_tokens = 21,
  sso_tokens = 32,
  sso_keys = 33,
  mock_salt_keys = 27,
  integration = 18,
  acl_lists = 19,
  dynamic_security = 30,
  queues = 24,
  streams = 42,
  kicks = 47,
  sparkplug_births = 29,
};

struct OwnedTableRow {
  OwnedTable table;
  std::string_view name;  ///< for operators
};

inline constexpr auto owned_tables = std::to_array<OwnedTableRow>({
    {OwnedTable::routes, "routes"},
    {OwnedTable::shared, "rows of shared tables"},
    {OwnedTable::clients, "sessions"},
    {OwnedTable::groups, "shared groups"},
    {OwnedTable::wills, "wills"},
    {OwnedTable::exclusive, "exclusive subscriptions"},
});

/// A node that has lost part of a table that controls access refuses all clients.
enum class Holds : std::uint8_t { data, access };

/// The members of an export that hold a table's rows. Unused entries are empty.
using ExportSections = std::array<std::string_view, 3>;
constexpr ExportSections exported_as(std::string_view first, std::string_view second = {},
                                     std::string_view third = {}) {
  return {first, second, third};
}
inline constexpr ExportSections not_exported{};

/// A backup copies every table. For some, `meshmq restore` also prints the number of rows.
enum class InBackup : std::uint8_t { copied, counted };

enum class OnDowngrade : std::uint8_t {
  ignore,             ///< earlier releases read the rows, or keep them without using them
  report_rows,        ///< each row is an obstacle for releases before `since`
  check_definitions,  ///< the rows are compared with what the release supports: server/upgrade/release.hpp
};
struct DowngradeCheck {
  OnDowngrade action;
  std::array<unsigned, 3> since{};
  std::string_view row_noun{};  ///< precedes a row's key in the report
  std::string_view feature{};   ///< what earlier releases do not support
};
inline constexpr DowngradeCheck no_obstacle{OnDowngrade::ignore};
inline constexpr DowngradeCheck checked_definitions{OnDowngrade::check_definitions};

/// The constructor has no defaults, so that a new table must decide each point.
struct SharedTableRow {
  constexpr SharedTableRow(SharedTable id, std::string_view label, Holds holds, ExportSections in_export,
                           InBackup in_backup, DowngradeCheck check)
      : table(id),
        name(label),
        guards(holds == Holds::access),
        sections(in_export),
        backup(in_backup),
        downgrade(check) {}

  SharedTable table;
  std::string_view name;  ///< for operators
  bool guards;            ///< Holds::access
  ExportSections sections;
  InBackup backup;
  DowngradeCheck downgrade;
};

/// In the order of an import: restrictions come before users, because clients connect meanwhile. Settings are
/// not a list, and are applied first.
inline constexpr auto shared_tables = std::to_array<SharedTableRow>({
    {SharedTable::bans, "bans", Holds::access, exported_as("blacklist"), InBackup::copied, no_obstacle},
    {SharedTable::applications, "applications", Holds::access, exported_as("apps"), InBackup::copied,
     no_obstacle},
    {SharedTable::administrators, "administrators", Holds::access, exported_as("users"), InBackup::copied,
     no_obstacle},
    {SharedTable::viewer_applications, "viewer applications", Holds::access, exported_as("viewer_apps"),
     InBackup::copied, no_obstacle},
    {SharedTable::viewers, "viewers", Holds::access, exported_as("viewer_users"), InBackup::copied,
     no_obstacle},
    {SharedTable::publisher_applications, "publisher applications", Holds::access,
     exported_as("publisher_apps"), InBackup::copied,
     DowngradeCheck{OnDowngrade::report_rows, {0, 3, 0}, "API key", "the role publisher"}},
    {SharedTable::acl, "rules", Holds::access, exported_as("acl_mnesia"), InBackup::copied, no_obstacle},
    {SharedTable::acl_lists, "ACL lists", Holds::access, exported_as("acl_lists"), InBackup::copied,
     no_obstacle},
    {SharedTable::users, "users", Holds::access, exported_as("auth_mnesia", "auth_clientid", "auth_username"),
     InBackup::counted, no_obstacle},
    {SharedTable::scram_users, "SCRAM users", Holds::access, exported_as("auth_scram"), InBackup::copied,
     no_obstacle},
    {SharedTable::retained, "retained messages", Holds::data, exported_as("retained"), InBackup::counted,
     no_obstacle},
    {SharedTable::integration, "SQL rules and resources", Holds::data,
     exported_as("resources", "shared_actions", "rules"), InBackup::copied, checked_definitions},
    {SharedTable::queues, "queues", Holds::data, exported_as("queues"), InBackup::copied,
     checked_definitions},
    {SharedTable::dynamic_security, "dynamic security", Holds::access, exported_as("dynsec"),
     InBackup::copied, no_obstacle},
    {SharedTable::streams, "streams", Holds::data, exported_as("streams"), InBackup::copied,
     DowngradeCheck{OnDowngrade::report_rows, {0, 5, 0}, "stream", "streams"}},
    {SharedTable::settings, "settings", Holds::access, exported_as("settings"), InBackup::copied,
     no_obstacle},
    {SharedTable::delayed, "delayed messages", Holds::data, not_exported, InBackup::counted, no_obstacle},
    {SharedTable::pins, "pinned settings", Holds::data, not_exported, InBackup::copied, no_obstacle},
    {SharedTable::backups, "backup times", Holds::data, not_exported, InBackup::copied, no_obstacle},
    {SharedTable::traces, "traces", Holds::data, not_exported, InBackup::copied, no_obstacle},
    {SharedTable::topic_metrics, "topic metrics", Holds::data, not_exported, InBackup::copied, no_obstacle},
    {SharedTable::login_tokens, "login tokens", Holds::data, not_exported, InBackup::copied, no_obstacle},
    {SharedTable::sso_tokens, "single sign-on tokens", Holds::data, not_exported, InBackup::copied,
     no_obstacle},
    {SharedTable::sso_keys, "single sign-on keys", Holds::data, not_exported, InBackup::copied, no_obstacle},
    {SharedTable::mock_salt_keys, "keys of mock SCRAM salts", Holds::data, not_exported, InBackup::copied,
     no_obstacle},
    {SharedTable::sparkplug_births, "Sparkplug births", Holds::data, not_exported, InBackup::copied,
     no_obstacle},
    {SharedTable::kicks, "recent kicks", Holds::data, not_exported, InBackup::copied, no_obstacle},
});

/// nullptr for a table of a later version.
template <class Row, std::size_t Size>
constexpr const Row* find_table(const std::array<Row, Size>& tables, decltype(Row::table) table) {
  const auto it =
      std::find_if(tables.begin(), tables.end(), [&](const auto& row) { return row.table == table; });
  return it == tables.end() ? nullptr : &*it;
}
constexpr std::string_view name_of(OwnedTable table) {
  const auto* row = find_table(owned_tables, table);
  return row == nullptr ? std::string_view() : row->name;
}
constexpr std::string_view name_of(SharedTable table) {
  const auto* row = find_table(shared_tables, table);
  return row == nullptr ? std::string_view() : row->name;
}
constexpr bool controls_access(SharedTable table) {
  const auto* row = find_table(shared_tables, table);
  return row != nullptr && row->guards;
}

}  // namespace meshmq::cluster
