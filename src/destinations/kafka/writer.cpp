// Connects a sink to the driver of Kafka.

#include "destinations/kafka/kind.hpp"
#include "sinks/database_destination.hpp"

namespace meshmq::sinks {

Result<DestinationPtr> make_kafka_destination(const Setup& setup) {
  db::Options options = database_options(setup.config, rule::kafka_kind);
  options.properties = {{"client.id", setup.host->node()},
                        {"compression.type", std::string(setup.config["compression"].text())},
                        {"message.max.bytes", std::to_string(setup.config["max_message_bytes"].integer())}};
  const std::string_view mechanism = setup.config["sasl_mechanism"].text();
  if (mechanism != "none")
    options.properties.emplace_back(
        "sasl.mechanism",
        mechanism == "plain" ? "PLAIN" : "SCRAM-SHA-" + std::string(mechanism.substr(mechanism.size() - 3)));
  return make_database(setup, rule::kafka_kind, std::move(options));
}

}  // namespace meshmq::sinks
