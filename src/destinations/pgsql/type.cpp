// The settings and records of PostgreSQL.

#include "destinations/pgsql/kind.hpp"
#include "rule/actions/sql_statement.hpp"

namespace meshmq::rule {

namespace {

Result<RecordFormatPtr> compile_pgsql(const Value& params, const Value& /*config*/, Dialect dialect) {
  return compile_sql_statement(params["sql"].text(), SqlServer::pgsql, dialect);
}

}  // namespace

ResourceType pgsql_type() {
  ResourceType type =
      sql_type(pgsql_kind, {.name = "data_to_pgsql", .title = "Data to PostgreSQL", .compile = compile_pgsql},
               {"pgsql", "timescale"});
  type.title = "PostgreSQL";
  type.check = check_database<pgsql_kind>;
  return type;
}

}  // namespace meshmq::rule
