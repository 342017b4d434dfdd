// The settings and records of Kafka.

#include <algorithm>
#include <utility>
#include <vector>

#include "destinations/kafka/kind.hpp"

namespace meshmq::rule {

namespace {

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
  return words_format(kafka_kind, std::move(words));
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

emqx5::Type kafka_connector_type() {
  return {"kafka_producer",
          "bridge_kafka",
          "data_to_kafka",
          emqx5::with_tls({{"bootstrap_hosts", "servers"},
                           {"authentication.mechanism", "sasl_mechanism"},
                           {"authentication.username", "username"},
                           {"authentication.password", "password"}},
                          "ssl"),
          {{"topic", "topic"},
           {"message.key", "key"},
           {"message.value", "payload_tmpl"},
           {"message.timestamp", "timestamp"}}};
}

}  // namespace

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
          .check = check_kafka,
          .connectors = {kafka_connector_type()}};
}

}  // namespace meshmq::rule
