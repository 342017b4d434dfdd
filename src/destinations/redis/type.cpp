// The settings and records of Redis.

#include <utility>
#include <vector>

#include "destinations/redis/kind.hpp"

namespace meshmq::rule {

namespace {

Result<RecordFormatPtr> compile_redis(const Value& params, const Value& /*config*/, Dialect dialect) {
  std::vector<FieldTemplate> words;
  const std::string_view command = params["cmd"].text();
  constexpr std::string_view blanks = " \t\r\n";
  for (std::size_t at = command.find_first_not_of(blanks); at != std::string_view::npos;) {
    const std::size_t end = command.find_first_of(blanks, at);
    words.push_back(FieldTemplate::document(command.substr(at, end - at), dialect, false));
    at = command.find_first_not_of(blanks, end);
  }
  if (words.empty() == params["command_template"].items().empty())
    return bad_param("cmd", "set either cmd or command_template");
  for (const Value& item : params["command_template"].items()) {
    const std::string word = to_text(item, dialect);
    words.push_back(word.empty() ? FieldTemplate() : FieldTemplate::document(word, dialect, false));
  }
  if (words[0].source().empty() || words[0].source().has_placeholders())
    return bad_param("cmd", "the name of the command must be literal text");
  return words_format(redis_kind, std::move(words));
}

Result<void> check_redis(const Value& config) {
  const std::string_view type = config["redis_type"].text();
  if ((type == "sentinel") == config["sentinel"].text().empty())
    return bad_param("sentinel", "required with redis_type = sentinel, and only then");
  const std::int64_t database = config["database"].integer(-1);
  if (database < 0 || (type == "cluster" && database != 0))
    return bad_param("database", "expected a database number; a cluster has only database 0");
  if (config["wait_replicas"].integer(-1) < 0)
    return bad_param("wait_replicas", "expected a number of replicas, or 0");
  return check_database<redis_kind>(config);
}

emqx5::Type redis_connector_type() {
  return {"redis",
          "backend_redis",
          "data_to_redis",
          emqx5::with_tls({{"parameters.redis_type", "redis_type"},
                           {"parameters.server", "server"},
                           {"parameters.servers", "server"},
                           {"parameters.sentinel", "sentinel"},
                           {"parameters.database", "database"},
                           {"parameters.username", "username"},
                           {"parameters.password", "password"},
                           {"parameters.pool_size", "pool_size"}},
                          "ssl"),
          {{"command_template", "command_template"}}};
}

}  // namespace

ResourceType redis_type() {
  using enum Param::Type;
  const std::vector<Param> own = {
      {"redis_type",
       string,
       R"("single")",
       "How Redis is deployed.",
       false,
       false,
       {"single", "sentinel", "cluster"}},
      {"database", number, "0", "The database number."},
      {"sentinel", string, "", "The name of the master that the Sentinels monitor."},
      {"sentinel_password", string, "", "The password of the Sentinels.", false, true},
      {"wait_replicas", number, "0", "How many replicas must confirm a write."}};
  const ActionType action{
      .name = "data_to_redis",
      .title = "Data to Redis",
      .description = "Runs a command for each result.",
      .params = {{"cmd", string, "",
                  "The command. It is split at spaces before its placeholders are filled in."},
                 {"command_template", array, "", "The command as a list of templates, instead of cmd."}},
      .compile = compile_redis};
  return {.name = redis_kind.type,
          .title = "Redis",
          .description = "A Redis server, Sentinel group or cluster.",
          .params = database_params(redis_kind, "4", own),
          .actions = {action},
          .check = check_redis,
          .connectors = {redis_connector_type()}};
}

}  // namespace meshmq::rule
