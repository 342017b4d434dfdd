// The settings and records of MySQL.

#include "destinations/mysql/kind.hpp"
#include "rule/actions/sql_statement.hpp"

namespace meshmq::rule {

namespace {

/// An action of EMQX 5 without `sql` writes to its example table.
constexpr std::string_view default_mysql_statement =
    R"j("INSERT INTO t_mqtt_msg (msgid, topic, qos, payload, arrived) VALUES )j"
    R"j((${id}, ${topic}, ${qos}, ${payload}, from_unixtime(${timestamp} / 1000))")j";

Result<RecordFormatPtr> compile_mysql(const Value& params, const Value& /*config*/, Dialect dialect) {
  return compile_sql_statement(params["sql"].text(), SqlServer::mysql, dialect);
}

}  // namespace

ResourceType mysql_type() {
  ResourceType type =
      sql_type(mysql_kind, {.name = "data_to_mysql", .title = "Data to MySQL", .compile = compile_mysql},
               {{"mysql"}, default_mysql_statement, R"("root")"});
  type.title = "MySQL";
  type.check = check_database<mysql_kind>;
  return type;
}

}  // namespace meshmq::rule
