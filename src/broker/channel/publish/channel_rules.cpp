// The outputs of rules. They share the token of the message that caused them, so its acknowledgement waits
// until they are committed too.

#include <algorithm>
#include <utility>

#include "broker/channel/publish/hooking.hpp"
#include "broker/channel/publish/publishing.hpp"
#include "broker/contract/queues/lane_name.hpp"
#include "broker/session/older_nodes.hpp"
#include "topic/delayed_topic.hpp"

namespace meshmq::broker {

namespace {

/// Of the records that wait in memory for their lanes to exist.
constexpr std::size_t held_bytes_max = 32 * 1024 * 1024;

mqtt::Event publish_event(const mqtt::Message& message, const mqtt::EventClient& publisher) {
  return {.client = publisher, .message = &message, .qos = message.qos()};
}

void add_result(RouteResult& sum, const RouteResult& one) {
  sum.settled = sum.settled && one.settled;
  sum.congested = sum.congested || one.congested;
  if (sum.bottleneck == 0) sum.bottleneck = one.bottleneck;
}

}  // namespace

mqtt::EventClient Publishing::Entry::client(const mqtt::Message& message) const {
  mqtt::EventClient result = publisher != nullptr ? event_client(*publisher) : mqtt::EventClient();
  result.client_id = message.publisher();
  if (attributes != nullptr) result.attributes = *attributes;
  if (former != nullptr) {
    result.username = former->username;
    result.peername = former->peername;
  }
  return result;
}

void Publishing::apply_rules(const mqtt::Message& message, const Entry& entry, PublishToken token,
                             RouteResult& result, Now now) {
  Events& events = world_.observation.events;
  // The publisher's own earlier events come first in its lanes.
  if (events.has_outputs()) emit_events(now);
  RulePort& rules = events.rules();
  rules.inflated_bytes = 0;
  if (rules.evaluate(publish_event(message, entry.client(message)), outputs_)) result.matched = true;
  if (rules.inflated_bytes != 0 && entry.publisher != nullptr) [[unlikely]]
    pacing_.charge_inflated(*entry.publisher, message.payload().size(), rules.inflated_bytes, now);
  if (outputs_.empty()) return;
  add_result(result, emit(outputs_, token, now, message.will() != mqtt::WillKind::none));
  outputs_.clear();
}

void Publishing::emit_events(Now now) {
  (void)emit(world_.observation.events.take_outputs(), {}, now);
}

void Publishing::submit(const RuleOutputs& outputs, bool acknowledged, Completion done, Now now) {
  if (const PublishRefusal why = acknowledged ? storage_refusal(outputs) : PublishRefusal::none;
      why != PublishRefusal::none)
    return done(why);
  const PublishToken token = acknowledged ? tokens_.next() : PublishToken();
  if (emit(outputs, token, now).settled) return done(PublishRefusal::none);
  tokens_.add({});
  submitted_.emplace(token, Submitted{Origin::rule, std::move(done)});
}

RouteResult Publishing::emit(const RuleOutputs& outputs, PublishToken token, Now now, bool of_will) {
  RouteResult sum;
  for (const mqtt::MessagePtr& output : outputs) {
    const PublishToken own = output->qos() == mqtt::QoS::at_most_once ? PublishToken() : token;
    if (is_lane(output->topic())) {
      add_result(sum, enqueue_record(output, own, now));
    } else {
      const auto held = hooking_ != nullptr ? hooking_->hold_output(output, own, of_will, now) : std::nullopt;
      add_result(sum, held ? *held : republish(output, own, !of_will, now));
    }
  }
  return sum;
}

RouteResult Publishing::republish(const mqtt::MessagePtr& message, PublishToken token, bool admitted,
                                  Now now) {
  PublishTarget target{message->topic()};
  if (!checks_.take_delay(target, now)) {
    world_.log.warning("message of '{}' dropped: '{}' is not a valid delayed topic, or is reserved",
                       message->publisher(), message->topic());
    count_discard(world_.metrics, Discard::invalid_topic);
    return {};
  }
  if (!target.due) return enter(message, {}, token, {.seen_by_rules = true}, now);
  mqtt::MessageParts parts = message->parts();
  parts.topic = target.topic;
  return enter(mqtt::Message::make(parts), target.due, token,
               {.admitted = admitted && token != PublishToken()}, now);
}

// ---------------------------------------------------------------- records

RouteResult Publishing::enqueue_record(const mqtt::MessagePtr& record, PublishToken token, Now now) {
  const std::string_view lane = record->topic();
  if (token == PublishToken() && lane_refusal(lane) != PublishRefusal::none) {
    world_.observation.events.rules().dropped(*record);
    return {};
  }
  if (!held_.contains(lane) && world_.node.router.has_route(lane))
    return distribute(record, token, false, now);
  // The sink is new, or its lane is being created again.
  held_[std::string(lane)].push_back({record, token});
  held_bytes_ += record->footprint();
  if (token != PublishToken()) world_.node.router.hold(token);
  return {.settled = token == PublishToken()};
}

void Publishing::release_held(Now now) {
  for (auto it = held_.begin(); it != held_.end();) {
    if (!world_.node.router.has_route(it->first)) {
      ++it;
      continue;
    }
    const std::vector<HeldRecord> records = std::move(it->second);
    it = held_.erase(it);
    for (const auto& [record, token] : records) {
      held_bytes_ -= record->footprint();
      (void)distribute(mqtt::Message::make(older_nodes_.for_late_routing(*record, now)), token, false, now);
      if (token != PublishToken()) world_.node.router.release(token);
    }
  }
}

// ---------------------------------------------------------------- refusals

PublishRefusal Publishing::lane_refusal(std::string_view lane) const {
  const bool is_full = full_queues_ && full_queues_->find(lane) != nullptr;
  if (is_full || (held_bytes_ >= held_bytes_max && held_.contains(lane))) return PublishRefusal::sink_backlog;
  return storage_refusal(PublishTarget{lane});
}

PublishRefusal Publishing::storage_refusal(const RuleOutputs& outputs, bool was_delayed) const {
  bool has_place = was_delayed && delayed_refusal_ == PublishRefusal::delayed_full;
  for (const mqtt::MessagePtr& output : outputs) {
    if (output->qos() == mqtt::QoS::at_most_once) continue;
    const std::string_view topic = output->topic();
    if (delayed_refusal_ != PublishRefusal::none && world_.config.delayed && topic::is_delayed(topic) &&
        !std::exchange(has_place, false))
      return delayed_refusal_;
    const PublishRefusal why = is_lane(topic) ? lane_refusal(topic) : storage_refusal(PublishTarget{topic});
    if (why != PublishRefusal::none) return why;
  }
  return PublishRefusal::none;
}

/// The rules are evaluated in advance, so that only those publishers are refused who feed a full sink.
PublishRefusal Publishing::storage_refusal(const PublishTarget& target, mqtt::MessageParts parts,
                                           const Session* publisher, bool was_delayed) const {
  const PublishRefusal why = storage_refusal(target);
  const Events& events = world_.observation.events;
  if (why != PublishRefusal::none || target.due || !events.wants(mqtt::EventKind::message_publish))
    return why;
  if (!may_refuse() || !events.rules().matches(target.topic)) return why;
  parts.topic = target.topic;
  RuleOutputs outputs;
  const mqtt::MessagePtr message = mqtt::Message::make(parts);
  events.rules().predict(publish_event(*message, Entry{publisher}.client(*message)), outputs);
  return storage_refusal(outputs, was_delayed);
}

}  // namespace meshmq::broker
