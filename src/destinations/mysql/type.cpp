// The settings and records of MySQL.

#include "destinations/mysql/kind.hpp"
#include "rule/actions/sql_statement.hpp"

namespace meshmq::rule {

namespace {

Result<RecordFormatPtr> compile_mysql(const Value& params, const Value& /*config*/, Dialect dialect) {
  return compile_sql_statement(params["sql"].text(), SqlServer::mysql, dialect);
}

}  // namespace

ResourceType mysql_type() {
  ResourceType type = sql_type(
      mysql_kind, {.name = "data_to_mysql", .title = "Data to MySQL", .compile = compile_mysql}, {"mysql"});
  type.title = "MySQL";
  type.check = check_database<mysql_kind>;
  return type;
}

}  // namespace meshmq::rule
