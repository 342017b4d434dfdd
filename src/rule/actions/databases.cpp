#include "rule/actions/databases.hpp"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "rule/actions/field_template.hpp"
#include "rule/actions/params.hpp"
#include "rule/actions/sql_statement.hpp"

namespace meshmq::rule {

namespace {

/// A driver's name, and then one field for each template.
class WordsFormat final : public RecordFormat {
 public:
  WordsFormat(std::string_view driver, std::vector<FieldTemplate> words)
      : driver_(driver), words_(std::move(words)) {}

  Result<mqtt::QoS> render(const ActionInput& input, RecordWriter& out) const override {
    constexpr std::size_t usual_bytes = 512;
    std::string scratch;
    scratch.reserve(usual_bytes);
    out.add(driver_);
    for (const FieldTemplate& word : words_) {
      if (auto done = word.write(out, input, scratch); !done) return tl::unexpected(std::move(done.error()));
    }
    return mqtt::QoS::at_least_once;
  }

 private:
  std::string_view driver_;
  std::vector<FieldTemplate> words_;
};

/// `own` follows the list of servers.
std::vector<Param> database_params(const DatabaseKind& kind, std::string_view pool_size,
                                   const std::vector<Param>& own) {
  using enum Param::Type;
  std::vector<Param> params = {
      {kind.servers_param, string, "", "host or host:port; several are separated by commas.", true}};
  params.insert(params.end(), own.begin(), own.end());
  params.push_back({"username", string, "", "The user to log in as."});
  params.push_back({"password", string, "", "The user's password.", false, true});
  params.push_back({"pool_size", number, pool_size, "The maximum number of connections from each node."});
  add_timing_params(params, R"("10s")");
  params.push_back({"ssl", boolean, "false", "Connect with TLS."});
  add_tls_params(params, true);
  return params;
}

template <const DatabaseKind& Kind>
Result<void> check_database(const Value& config) {
  if (const auto servers = parse_servers(config, Kind.servers_param, Kind.port); !servers)
    return tl::unexpected(servers.error());
  return check_connection_params(config);
}

template <const DatabaseKind& Kind, SqlServer Server>
ResourceType sql_type(std::string_view title, std::string_view action, std::string_view action_title) {
  const auto compile = [](const Value& params, const Value& /*config*/, Dialect dialect) {
    return compile_sql_statement(params["sql"].text(), Server, dialect);
  };
  return {
      .name = Kind.type,
      .title = title,
      .description = "An SQL database.",
      .params = database_params(Kind, "4", {{"database", Param::Type::string, "", "The database.", true}}),
      .actions = {{.name = action,
                   .title = action_title,
                   .description = "Runs a statement for each result.",
                   .params = {{"sql", Param::Type::string, "",
                               "The statement. Each ${placeholder} is bound as a parameter.", true}},
                   .compile = compile}},
      .check = check_database<Kind>};
}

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
  return std::make_shared<WordsFormat>(redis_kind.driver, std::move(words));
}

Result<void> check_redis(const Value& config) {
  const std::string_view type = config["redis_type"].text();
  if ((type == "sentinel") == config["sentinel"].text().empty())
    return bad_param("sentinel", "required with redis_type = sentinel, and only then");
  const std::int64_t database = config["database"].integer(-1);
  if (database < 0 || (type == "cluster" && database != 0))
    return bad_param("database", "expected a database number; a cluster has only database 0");
  return check_database<redis_kind>(config);
}

Result<RecordFormatPtr> compile_mongo(const Value& params, const Value& /*config*/, Dialect dialect) {
  const auto document = FieldTemplate::document(params["payload_tmpl"].text(), dialect, false);
  if (!document.renders_json() && !document.source().is_placeholder())
    return bad_param("payload_tmpl", "expected a JSON object, or a single placeholder");
  std::vector<FieldTemplate> words = {
      {params["collection"].text(), dialect}, document, {"${record_id}", dialect}};
  return std::make_shared<WordsFormat>(mongo_kind.driver, std::move(words));
}

Result<RecordFormatPtr> compile_kafka(const Value& params, const Value& /*config*/, Dialect dialect) {
  const FieldTemplate topic(params["topic"].text(), dialect);
  const auto is_invalid = [](const Template::Segment& segment) {
    constexpr std::string_view allowed = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-";
    return !segment.placeholder && segment.text.find_first_not_of(allowed) != std::string::npos;
  };
  if (topic.source().empty() || std::ranges::any_of(topic.source().segments(), is_invalid))
    return bad_param("topic", "a Kafka topic consists of letters, digits, `.`, `_` and `-`");
  std::vector<FieldTemplate> words = {topic,
                                      {params["key"].text(), dialect},
                                      FieldTemplate::document(params["payload_tmpl"].text(), dialect, true),
                                      {params["timestamp"].text(), dialect},
                                      {"meshmq-record-id", dialect},
                                      {"${record_id}", dialect}};
  for (const Member& header : params["headers"].members()) {
    words.emplace_back(header.name(), dialect);
    words.emplace_back(to_text(header.value, dialect), dialect);
  }
  return std::make_shared<WordsFormat>(kafka_kind.driver, std::move(words));
}

Result<void> check_kafka(const Value& config) {
  if ((config["sasl_mechanism"].text() == "none") != config["username"].text().empty())
    return bad_param("username", "username and sasl_mechanism must be set together");
  if (const std::string_view name = config["server_name_indication"].text();
      !name.empty() && name != "disable")
    return bad_param("server_name_indication",
                     "Kafka supports only `disable`, because each broker has its own name");
  if (const std::int64_t size = config["max_message_bytes"].integer(); size < 1000 || size > 1'000'000'000)
    return bad_param("max_message_bytes", "expected 1000 to 1000000000 bytes");
  return check_database<kafka_kind>(config);
}

}  // namespace

ResourceType pgsql_type() {
  return sql_type<pgsql_kind, SqlServer::pgsql>("PostgreSQL", "data_to_pgsql", "Data to PostgreSQL");
}

ResourceType mysql_type() {
  return sql_type<mysql_kind, SqlServer::mysql>("MySQL", "data_to_mysql", "Data to MySQL");
}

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
      {"sentinel_password", string, "", "The password of the Sentinels.", false, true}};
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
          .check = check_redis};
}

ResourceType mongo_type() {
  using enum Param::Type;
  const std::vector<Param> own = {
      {"database", string, "", "The database.", true},
      {"replica_set", string, "", "The name of the replica set, if the servers form one."},
      {"auth_source", string, R"("admin")", "The database that defines the user."}};
  const ActionType action{
      .name = "data_to_mongo",
      .title = "Data to MongoDB",
      .description = "Inserts a document for each result.",
      .params = {{"collection", string, "", "A template.", true},
                 {"payload_tmpl", string, R"("")", "A template. Default: all columns as JSON."}},
      .compile = compile_mongo};
  return {.name = mongo_kind.type,
          .title = "MongoDB",
          .description = "A MongoDB server, replica set or sharded cluster.",
          .params = database_params(mongo_kind, "4", own),
          .actions = {action},
          .check = check_database<mongo_kind>};
}

ResourceType kafka_type() {
  using enum Param::Type;
  const std::vector<Param> own = {{"compression",
                                   string,
                                   R"("none")",
                                   "The compression of batches.",
                                   false,
                                   false,
                                   {"none", "gzip", "snappy", "lz4", "zstd"}},
                                  {"max_message_bytes", bytes, "1000000", "Larger records are rejected."},
                                  {"sasl_mechanism",
                                   string,
                                   R"("none")",
                                   "How to log in.",
                                   false,
                                   false,
                                   {"none", "plain", "scram_sha_256", "scram_sha_512"}}};
  const ActionType action{
      .name = "data_to_kafka",
      .title = "Data to Kafka",
      .description = "Produces a Kafka record for each result.",
      .params = {{"topic", string, "", "A template.", true},
                 {"key", string, R"("")", "A template. Default: the publisher's client ID."},
                 {"payload_tmpl", string, R"("")", "A template. Default: all columns as JSON."},
                 {"headers", object, "", "Templates, by header name."},
                 {"timestamp", string, R"("")",
                  "A template, in milliseconds. Default: when the message arrived."}},
      .compile = compile_kafka};
  return {.name = kafka_kind.type,
          .title = "Kafka",
          .description = "A Kafka cluster.",
          .params = database_params(kafka_kind, "1", own),
          .actions = {action},
          .check = check_kafka};
}

}  // namespace meshmq::rule
