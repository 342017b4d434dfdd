#pragma once
// The resources that a database driver writes to. The fields of their records are a db::Write: the
// statement, or the driver's name if it has no statements, and then the values.

#include <cstdint>
#include <string_view>
#include <vector>

#include "rule/actions/field_template.hpp"
#include "rule/actions/params.hpp"
#include "rule/contract/types.hpp"

namespace meshmq::rule {

struct DatabaseKind {
  std::string_view type{};
  std::string_view driver{};
  std::string_view servers_param{};
  std::uint16_t port = 0;
  bool has_statements = false;
};

/// `own` follows the list of servers.
std::vector<Param> database_params(const DatabaseKind& kind, std::string_view pool_size,
                                   const std::vector<Param>& own);

template <const DatabaseKind& Kind>
Result<void> check_database(const Value& config) {
  if (const auto servers = parse_servers(config, Kind.servers_param, Kind.port); !servers)
    return tl::unexpected(servers.error());
  return check_connection_params(config);
}

/// For a driver without statements: one field for each template.
RecordFormatPtr words_format(const DatabaseKind& kind, std::vector<FieldTemplate> words);

/// The types of EMQX 5 that stand for an SQL database, and their defaults as JSON.
struct SqlConnectors {
  std::vector<std::string_view> names{};
  std::string_view statement{};
  std::string_view username{};
};
/// What SQL databases have in common.
ResourceType sql_type(const DatabaseKind& kind, ActionType action, const SqlConnectors& connectors);

}  // namespace meshmq::rule
