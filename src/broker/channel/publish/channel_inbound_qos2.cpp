// QoS 2 PUBLISH from a durable session. The packet id and message are on disk before the message is routed.
// After a crash it is routed again with the same id, by which receivers detect the duplicate.

#include <utility>

#include "broker/channel/publish/publishing.hpp"
#include "broker/session/older_nodes.hpp"

namespace meshmq::broker {

void Publishing::begin_inbound_qos2(Channel& channel, mqtt::PacketId packet_id,
                                    InboundQos2Record qos2_record) {
  const PublishToken token = tokens_.next();
  acknowledge(channel, {packet_id, mqtt::PacketType::pubrec, mqtt::ReasonCode::success, false});
  if (world_.journal.stuck() && channel.version == mqtt::Version::v5) return overdue(token);
  tokens_.set_aside(token);
  const RowNumber row = world_.journal.write(RowKind::qos2_record, qos2_record_value(qos2_record));
  qos2_record.row = row;
  world_.journal.change_window(*channel.session, Urgency::urgent);
  channel.session->journal->qos2_records.push_back(row);
  unrouted_[row] = {std::move(qos2_record), token, channel.conn, packet_id};
  world_.journal.wait([this, row](Now now) { qos2_record_written(row, now); });
}

void Publishing::cancel_inbound_qos2(Session& session) {
  for (const RowNumber row : std::exchange(session.journal->qos2_records, {})) {
    const auto cancelled = unrouted_.extract(row);
    session.awaiting_rel.erase(cancelled.mapped().packet_id);
    (void)tokens_.take(cancelled.mapped().token);
    world_.journal.cancel_qos2_record(session, row);
  }
}

void Publishing::qos2_record_written(RowNumber row, Now now) {
  const auto found = unrouted_.extract(row);
  if (!found) return;
  const UnroutedQos2& written = found.mapped();
  Channel& channel = *world_.channels.find(written.conn);
  std::erase(channel.session->journal->qos2_records, row);
  const RouteResult result = route_inbound_qos2(written.qos2_record, written.token, false, now);
  if (!result.matched)
    channel.acks.find(tokens_.find(written.token)->number)->reason =
        mqtt::ReasonCode::no_matching_subscribers;
  pause_if_congested(channel, result);
  if (result.settled) settled(written.token);
  resume_reading(channel);
}

void Publishing::inherit_inbound_qos2(const InboundQos2Record& qos2_record) {
  RowNumber& row = inherited_[qos2_record.message->id()];
  if (row == 0) row = world_.journal.write(RowKind::qos2_record, qos2_record_value(qos2_record));
}

void Publishing::resume_inbound_qos2(InboundQos2Record qos2_record, Now now) {
  if (qos2_record.row == 0) {
    inherit_inbound_qos2(qos2_record);
    qos2_record.row = inherited_.extract(qos2_record.message->id()).mapped();
  }
  const PublishToken token = tokens_.next();
  tokens_.add({});
  if (route_inbound_qos2(qos2_record, token, true, now).settled) settled(token);
}

RouteResult Publishing::route_inbound_qos2(const InboundQos2Record& qos2_record, PublishToken token,
                                           bool resumed, Now now) {
  unsettled_[token] = qos2_record;
  mqtt::MessageParts parts = older_nodes_.for_late_routing(*qos2_record.message, now);
  // It is stored now, after the retained messages that have overtaken it.
  if (parts.retain) parts.created_at = now.wall;
  parts.sequenced = !resumed;
  const mqtt::MessagePtr message = mqtt::Message::make(parts);
  return enter(message, qos2_record.due, token, {world_.sessions.find(message->publisher())}, now);
}

void Publishing::end_inbound_qos2(PublishToken token, Session* publisher) {
  const auto ended = unsettled_.extract(token);
  if (!ended) return;
  world_.journal.erase(RowKind::qos2_record, ended.mapped().row);
  // A retained message that has had its PUBREC must not be routed again and overwrite a newer one.
  if (publisher != nullptr && ended.mapped().message->retain())
    world_.journal.change_window(*publisher, Urgency::awaited);
}

}  // namespace meshmq::broker
