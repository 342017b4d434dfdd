// The settings and records of PostgreSQL.

#include "destinations/pgsql/kind.hpp"
#include "rule/actions/sql_statement.hpp"

namespace meshmq::rule {

namespace {

/// An action of EMQX 5 without `sql` writes to its example table.
constexpr std::string_view default_pgsql_statement =
    R"j("INSERT INTO t_mqtt_msg (msgid, topic, qos, payload, arrived) VALUES )j"
    R"j((${id}, ${topic}, ${qos}, ${payload}, to_timestamp(${timestamp}::bigint / 1000))")j";

Result<RecordFormatPtr> compile_pgsql(const Value& params, const Value& /*config*/, Dialect dialect) {
  return compile_sql_statement(params["sql"].text(), SqlServer::pgsql, dialect);
}

}  // namespace

ResourceType pgsql_type() {
  ResourceType type =
      sql_type(pgsql_kind, {.name = "data_to_pgsql", .title = "Data to PostgreSQL", .compile = compile_pgsql},
               {{"pgsql", "timescale", "matrix"}, default_pgsql_statement});
  type.title = "PostgreSQL";
  type.check = check_database<pgsql_kind>;
  return type;
}

}  // namespace meshmq::rule
