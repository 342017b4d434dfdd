// Messages that do not arrive in a PUBLISH: from the API and Erlang calls, wills, and delayed messages.

#include <utility>

#include "broker/channel/publish/hooking.hpp"
#include "broker/channel/publish/publishing.hpp"
#include "broker/contract/messages/publisher_attributes.hpp"
#include "broker/contract/ports/running_processes.hpp"

namespace meshmq::broker {

/// In a cluster, a will's id names the process that had its connection: see RunningProcesses.
void Publishing::identify(mqtt::MessageParts& parts, Origin origin) {
  const std::uint64_t id = world_.next_message_id();
  if (parts.will == mqtt::WillKind::presumed && (origin == Origin::will || origin == Origin::delayed)) {
    parts.id = (parts.id & process_tag_mask) | (id & ~process_tag_mask);
    return;
  }
  const std::uint64_t process = world_.delivery.running().self;
  parts.will = origin == Origin::will ? mqtt::WillKind::observed : mqtt::WillKind::none;
  parts.sequenced = origin != Origin::will || process == 0;
  parts.id =
      parts.sequenced ? id : process | (++wills_published_ * world_.config.worker_count + world_.self.value);
}

void Publishing::submit(mqtt::MessageParts parts, Origin origin, Completion done, Now now) {
  if (hooking_ == nullptr || !hooking_->holds(parts, origin, done, now))
    submit_now(parts, origin, std::move(done), {}, nullptr, now);
}

void Publishing::submit_now(mqtt::MessageParts parts, Origin origin, Completion done, KeptId kept,
                            const FormerClient* former, Now now) {
  const bool deferred = origin == Origin::will || origin == Origin::delayed;
  const topic::Attributes attributes = deferred ? take_publisher_attributes(parts) : topic::Attributes();
  PublishTarget target{parts.topic};
  if (!checks_.take_delay(target, now)) {
    world_.log.info("message of client '{}' dropped: '{}' is not a valid delayed topic, or is reserved",
                    parts.publisher, parts.topic);
    if (!has_caller(origin)) discard(Discard::invalid_topic);
    return done(PublishRefusal::invalid_delay);
  }
  const bool acknowledged = parts.qos != mqtt::QoS::at_most_once;
  // A will cannot be sent again, and there is only one for each connection.
  if (acknowledged && origin != Origin::will) {
    const PublishRefusal why = storage_refusal(target, parts, nullptr, origin == Origin::delayed);
    if (why != PublishRefusal::none) {
      count_store_refusal(why);
      return done(why);
    }
  }
  parts.topic = target.topic;
  // Also a delayed message that a crash publishes again gets a new id. Under its old one a node would take it
  // for a duplicate, although a session that has moved there since may lack it.
  identify(parts, origin);
  if (kept.id != 0) {
    parts.id = kept.id;
    parts.sequenced = kept.sequenced;
  }
  const mqtt::MessagePtr message = mqtt::Message::make(parts);
  if (origin == Origin::delayed && world_.delivery.running().refute(*message)) {
    discard(Discard::refuted_will);
    return done(PublishRefusal::none);
  }
  const PublishToken token = acknowledged ? tokens_.next() : PublishToken();
  const Session* publisher = origin == Origin::will ? world_.sessions.find(parts.publisher) : nullptr;
  if (enter(message, target.due, token, {.publisher = publisher, .attributes = &attributes, .former = former},
            now)
          .settled)
    return done(PublishRefusal::none);
  if (origin == Origin::api) world_.log.mark(marks::api_awaits_commit);
  if (origin == Origin::delayed) world_.log.mark(marks::delayed_awaits_commit);
  tokens_.add({});
  submitted_.emplace(token, Submitted{origin, std::move(done)});
  if (origin == Origin::will) record_until_settled({0, message, target.due}, token);
}

/// The will leaves its session's row in the same batch, so after a crash it is routed again from this record.
void Publishing::record_until_settled(InboundQos2Record record, PublishToken token) {
  if (!world_.journal.begun() ||
      !world_.config.in_any_zone([](const Config& zone) { return zone.durable_sessions; }))
    return;
  record.row = world_.journal.write(RowKind::qos2_record, qos2_record_value(record));
  unsettled_[token] = std::move(record);
}

bool Publishing::is_beyond_refusal(PublishToken token) const {
  const auto found = submitted_.find(token);
  return unsettled_.contains(token) || (found != submitted_.end() && found->second.origin == Origin::delayed);
}

void Publishing::complete(PublishToken token, PublishRefusal why) {
  const auto found = submitted_.extract(token);
  if (!found) return;
  // These two mean that the message was routed but not retained. Sending it again would only duplicate it.
  const bool routed = why == PublishRefusal::disk || why == PublishRefusal::memory;
  found.mapped().done(routed && !has_caller(found.mapped().origin) ? PublishRefusal::none : why);
}

}  // namespace meshmq::broker
