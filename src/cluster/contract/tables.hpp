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
  sparkplug_births = 29,
};

/// How a table is described to operators.
template <class Table>
struct TableRow {
  Table table;
  std::string_view name;
  bool guards = false;  ///< controls access: a node that has lost part of it refuses all clients
};

inline constexpr auto owned_tables = std::to_array<TableRow<OwnedTable>>({
    {OwnedTable::routes, "routes"},
    {OwnedTable::shared, "rows of shared tables"},
    {OwnedTable::clients, "sessions"},
    {OwnedTable::groups, "shared groups"},
    {OwnedTable::wills, "wills"},
    {OwnedTable::exclusive, "exclusive subscriptions"},
});

inline constexpr auto shared_tables = std::to_array<TableRow<SharedTable>>({
    {SharedTable::retained, "retained messages"},
    {SharedTable::users, "users", true},
    {SharedTable::scram_users, "SCRAM users", true},
    {SharedTable::acl, "rules", true},
    {SharedTable::bans, "bans", true},
    {SharedTable::dynamic_security, "dynamic security", true},
    {SharedTable::delayed, "delayed messages"},
    {SharedTable::applications, "applications", true},
    {SharedTable::administrators, "administrators", true},
    {SharedTable::settings, "settings", true},
    {SharedTable::pins, "pinned settings"},
    {SharedTable::backups, "backup times"},
    {SharedTable::traces, "traces"},
    {SharedTable::topic_metrics, "topic metrics"},
    {SharedTable::viewer_applications, "viewer applications", true},
    {SharedTable::viewers, "viewers", true},
    {SharedTable::publisher_applications, "publisher applications", true},
    {SharedTable::login_tokens, "login tokens"},
    {SharedTable::sso_tokens, "single sign-on tokens"},
    {SharedTable::sso_keys, "single sign-on keys"},
    {SharedTable::mock_salt_keys, "keys of mock SCRAM salts"},
    {SharedTable::integration, "SQL rules and resources"},
    {SharedTable::queues, "queues"},
    {SharedTable::streams, "streams"},
    {SharedTable::sparkplug_births, "Sparkplug births"},
    {SharedTable::acl_lists, "ACL lists", true},
});

/// nullptr for a table of a later version.
template <class Table, std::size_t Size>
constexpr const TableRow<Table>* find_table(const std::array<TableRow<Table>, Size>& tables, Table table) {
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
