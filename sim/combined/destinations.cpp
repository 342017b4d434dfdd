#include "sim/combined/destinations.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include "base/assert.hpp"
#include "node/integration/integration.hpp"
#include "sim/device.hpp"

namespace meshmq::sim {

namespace {

/// One field of every format is the original payload.
MessageId message_in(const rule::Record& record) {
  for (const auto& field : record.fields) {
    MessageId message = 0;
    if (field) std::from_chars(field->data(), field->data() + field->size(), message);
    if (field == Device::payload_of(message)) return message;
  }
  MESHMQ_ASSERT(false, "a record has its message's payload");
  return 0;
}

rule::BatchResult offer_all(const Destinations::Listener& listener, const std::string& resource,
                            const node::SinkWrite& batch) {
  rule::BatchResult result;
  rule::Record record;
  for (const mqtt::MessagePtr& message : batch.records) {
    const bool is_record = record.decode(*message);
    MESHMQ_ASSERT(is_record, "a lane holds records only");
    const bool is_misdirected = std::ranges::count(record.fields, "/wrong") != 0;
    const rule::Outcome outcome =
        is_misdirected ? rule::Outcome::failed : listener.offered(resource, record.key, message_in(record));
    if (outcome == rule::Outcome::retry) break;
    if (outcome != rule::Outcome::written) result.rejections.push_back({result.outcomes.size(), "rejected"});
    const bool skips = !batch.skippable.empty() && batch.skippable[result.outcomes.size()];
    result.outcomes.push_back(outcome);
    if (outcome == rule::Outcome::failed && !skips) break;
  }
  return result;
}

}  // namespace

rule::Definitions definitions_of(const Plan& plan, bool corrected) {
  rule::Definitions all;
  const auto add_rule = [&](const std::string& id, std::string_view filter, rule::Action action) {
    all.rules.push_back(
        {id, "SELECT * FROM \"" + std::string(filter) + "\"", rule::Dialect::v4, {std::move(action)}});
  };
  // A rejected record must reach this fallback's subscriber instead.
  const rule::Action fallback{"instead", "republish", R"({"target_topic":"rejected","target_qos":1})"};
  if (plan.sink) {
    all.resources.push_back({"sink", "web_hook", R"({"url":"http://127.0.0.1","lanes":2,"batch_size":5})"});
    add_rule("store", "t/#",
             {"post", "data_to_webserver", R"({"$resource":"sink","body":"${payload}"})", {fallback}});
  }
  if (plan.mistakes) {
    all.resources.push_back(
        {"faulty", "web_hook", R"({"url":"http://127.0.0.1","lanes":2,"batch_size":20})"});
    const std::string path = corrected ? "/right" : "/wrong";
    add_rule("mistaken", "t/#",
             {"post", "data_to_webserver",
              R"({"$resource":"faulty","body":"${payload}","path":")" + path + "\"}"});
  }
  if (plan.bridge) {
    all.resources.push_back({"bridge", "bridge_mqtt", R"({"address":"127.0.0.1:1883"})"});
    add_rule("forward", "t/#",
             {"send", "data_to_mqtt_broker", R"({"$resource":"bridge","payload_tmpl":"${payload}"})"});
  }
  const char* const copy = plan.delaying ? R"({"target_topic":"$delayed/1/copy","target_qos":1})"
                                         : R"({"target_topic":"copy","target_qos":1})";
  if (plan.republishing) add_rule("copy", "t/1", {"again", "republish", copy});
  return all;
}

void Destinations::write(node::SinkWriteId id, const std::string& resource, node::SinkWrite work) {
  scheduler_.after(listener_.delay(),
                   [process = process_, listener = listener_, id, resource, batch = std::move(work)] {
                     const std::shared_ptr<Process> alive = process.lock();
                     if (!alive) return;
                     const rule::BatchResult result = offer_all(listener, resource, batch);
                     alive->with_control([id, result](node::Control& control, Now now) {
                       control.integration().written(id, result, now);
                     });
                   });
}

}  // namespace meshmq::sim
