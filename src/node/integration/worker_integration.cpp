#include "node/integration/worker_integration.hpp"

#include <utility>
#include <variant>

#include "broker/channel/publish/publishing.hpp"
#include "broker/contract/messages/topic_check.hpp"
#include "broker/lanes.hpp"
#include "node/contract/hand_out.hpp"
#include "node/integration/event_client.hpp"
#include "node/integration/worker_lanes.hpp"
#include "node/integration/worker_rules.hpp"
#include "topic/filter.hpp"

namespace meshmq::node {

struct WorkerIntegration::Parts {
  Parts(const WorkerContext& context, const Now& now, std::uint64_t seed)
      : worker(context),
        rules(context.config, now, context.log, seed, context.ports.entropy()),
        lanes(context, rules) {}

  void handle(const RulesChanged& m, Now) {
    rules.change(m);
    worker.broker.observation().set_rules(&rules, rules.wanted_events());
  }
  void handle(const BirthsChanged& m, Now) {
    const mqtt::EventMask before = rules.wanted_events();
    rules.births().change(m);
    if (rules.wanted_events() != before) worker.broker.observation().set_rules(&rules, rules.wanted_events());
  }
  void handle(const BirthsStored&, Now) { rules.births().known().confirm_batch(); }
  void handle(const AlarmChanged& m, Now) {
    worker.broker.observation().events.raise({.kind = m.kind, .name = m.name, .text = m.text});
  }
  void handle(const Received& m, Now now);
  void handle(const RemoteClientEvent& m, Now now);

  const WorkerContext worker;
  WorkerRules rules;
  WorkerLanes lanes;
  ReceivedDone received;
};

void WorkerIntegration::Parts::handle(const Received& m, Now now) {
  const std::string_view fault = broker::internal_topic_fault(worker.config.broker, m.message->topic());
  if (m.source.empty() && !fault.empty()) {
    worker.log.warning(
        "bridge {}: message on '{:.200}' dropped: {}{}", m.resource, m.message->topic(), fault,
        topic::is_valid_name(m.message->topic()) ? "; mqtt.check_internal_topics = false accepts it" : "");
    worker.broker.publishing().discard(broker::Discard::invalid_topic);
    // A refusal would be retried forever, and hold up the messages after it.
    received.committed.emplace_back(m.token, true);
    return;
  }
  broker::Publishing& publishing = worker.broker.publishing();
  const std::string publisher = "$bridge/" + m.resource;
  mqtt::MessageParts parts = m.message->parts();
  parts.publisher = publisher;
  parts.created_at = now.wall;
  parts.id = publishing.next_message_id();
  parts.sequenced = true;
  const mqtt::MessagePtr message = mqtt::Message::make(parts);
  broker::RuleOutputs outputs;
  if (m.source.empty()) outputs.push_back(message);
  const auto kind = m.source.empty() ? mqtt::EventKind::message_publish : mqtt::EventKind::source_message;
  // A source feeds rules only, and they may well answer through the same resource.
  const std::string_view from = m.source.empty() ? std::string_view(m.resource) : std::string_view();
  (void)rules.evaluate({.kind = kind,
                        .client = {.client_id = publisher},
                        .message = message.get(),
                        .qos = parts.qos,
                        .name = m.source},
                       from, outputs);
  const auto done = [this, token = m.token](broker::PublishRefusal refusal) {
    received.committed.emplace_back(token, refusal == broker::PublishRefusal::none);
  };
  publishing.submit(outputs, parts.qos != mqtt::QoS::at_most_once, done, now);
}

void WorkerIntegration::Parts::handle(const RemoteClientEvent& m, Now now) {
  broker::RuleOutputs outputs;
  if (const auto client = decode_event_client(m.client_id, m.description))
    (void)rules.evaluate({.kind = m.kind, .client = *client, .reason = "node_down"}, {}, outputs);
  const auto done = [this, token = m.token](broker::PublishRefusal) {
    received.committed.emplace_back(token, true);
  };
  // As for any event, a full sink drops its own record and no other.
  broker::Publishing& publishing = worker.broker.publishing();
  publishing.submit(
      outputs, true,
      [&publishing, outputs, done, now](broker::PublishRefusal refusal) {
        refusal == broker::PublishRefusal::sink_backlog ? publishing.submit(outputs, false, done, now)
                                                        : done(refusal);
      },
      now);
}

WorkerIntegration::WorkerIntegration(const WorkerContext& worker, const Now& now, std::uint64_t seed)
    : worker_(worker), now_(now), seed_(seed) {}
WorkerIntegration::~WorkerIntegration() = default;

WorkerIntegration::Parts& WorkerIntegration::parts() {
  if (!parts_) parts_ = std::make_unique<Parts>(worker_, now_, seed_);
  return *parts_;
}

void WorkerIntegration::handle(const ToWorkerIntegration& m, Now now) {
  Parts& p = parts();
  std::visit([&](const auto& command) { hand_out(command, now, std::tie(p, p.lanes)); }, m.command->what);
}

void WorkerIntegration::handle(const ShutDown&, Now) {
  if (parts_) parts_->lanes.stop();
}

void WorkerIntegration::send_batches(Now now) {
  parts_->lanes.end_of_turn(now);
  if (PresenceChanged& presence = parts_->rules.presence(); presence.cleared || !presence.clients.empty()) {
    presence.worker = worker_.self;
    report(worker_.ports, {std::exchange(presence, {})});
  }
  if (auto births = parts_->rules.births().known().take_batch(); !births.empty())
    report(worker_.ports, {BirthsSeen{worker_.self, std::move(births)}});
  if (!parts_->received.committed.empty()) report(worker_.ports, {std::exchange(parts_->received, {})});
}

void WorkerIntegration::tick(Now now) {
  if (!parts_ && !worker_.broker.lanes().take_changed()) return;
  parts().lanes.tick(now);
  RulesCounted counted = parts_->rules.take_counts();
  if (!counted.rules.empty() || !counted.dropped.empty()) report(worker_.ports, {std::move(counted)});
  WorkerBirths& births = parts_->rules.births();
  for (const mqtt::MessagePtr& request : births.take_rebirth_requests(now))
    worker_.broker.publishing().submit(
        request->parts(), broker::Origin::rule, [](broker::PublishRefusal) {}, now);
  if (SparkplugCounted seen = births.take_counts(); seen.increments != SparkplugCounters())
    report(worker_.ports, {std::move(seen)});
}

bool WorkerIntegration::has_rule_for(std::string_view topic) {
  return parts_ && parts_->rules.matches(topic);
}

}  // namespace meshmq::node
