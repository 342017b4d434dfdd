// PUBLISH at QoS 2 from a durable session. Packet id and message are on disk before the message is routed.
// After a crash it is routed again under the same id, by which those who have it already know it.

#include <utility>

#include "broker/channel/publishing.hpp"

namespace meshmq::broker {

void Publishing::begin_intake(Channel& channel, mqtt::PacketId packet_id, JournalIntake intake) {
  const PublishToken token = tokens_.next();
  acknowledge(channel, {packet_id, mqtt::PacketType::pubrec, mqtt::ReasonCode::success, false});
  if (world_.journal.stuck() && channel.version == mqtt::Version::v5) return overdue(token);
  tokens_.set_aside(token);
  const RowNumber row = world_.journal.write(RowKind::intake, intake_value(intake));
  intake.row = row;
  world_.journal.change_window(*channel.session, Urgency::urgent);
  channel.session->journal->intakes.push_back(row);
  unrouted_[row] = {std::move(intake), token, channel.conn, packet_id};
  world_.journal.wait([this, row](Now now) { intake_written(row, now); });
}

void Publishing::cancel_intakes(Session& session) {
  for (const RowNumber row : std::exchange(session.journal->intakes, {})) {
    const auto cancelled = unrouted_.extract(row);
    session.awaiting_rel.erase(cancelled.mapped().packet_id);
    (void)tokens_.take(cancelled.mapped().token);
    world_.journal.cancel_intake(session, row);
  }
}

void Publishing::intake_written(RowNumber row, Now now) {
  const auto found = unrouted_.extract(row);
  if (!found) return;
  const UnroutedIntake& written = found.mapped();
  Channel& channel = *world_.channels.find(written.conn);
  std::erase(channel.session->journal->intakes, row);
  const RouteResult result = route_intake(written.intake, written.token, now);
  if (!result.matched)
    channel.acks.find(tokens_.find(written.token)->number)->reason =
        mqtt::ReasonCode::no_matching_subscribers;
  pause_if_congested(channel, result);
  if (result.settled) settled(written.token);
  resume_reading(channel);
}

void Publishing::inherit_intake(const JournalIntake& intake) {
  RowNumber& row = inherited_[intake.message->id()];
  if (row == 0) row = world_.journal.write(RowKind::intake, intake_value(intake));
}

void Publishing::resume_intake(JournalIntake intake, Now now) {
  if (intake.row == 0) {
    inherit_intake(intake);
    intake.row = inherited_.extract(intake.message->id()).mapped();
  }
  const PublishToken token = tokens_.next();
  tokens_.add({});
  if (route_intake(intake, token, now).settled) settled(token);
}

RouteResult Publishing::route_intake(const JournalIntake& intake, PublishToken token, Now now) {
  unsettled_[token] = intake;
  // Sessions that have moved tell by its time where a message was routed to.
  mqtt::MessageParts parts = intake.message->parts();
  parts.created_at = now.wall;
  const mqtt::MessagePtr message = mqtt::Message::make(parts);
  return intake.due ? delay(message, *intake.due, token) : publish(message, token, now);
}

void Publishing::end_intake(PublishToken token, Session* publisher) {
  const auto ended = unsettled_.extract(token);
  if (!ended) return;
  world_.journal.erase(RowKind::intake, ended.mapped().row);
  // A retained message that has had its PUBREC must not be routed again, over a newer one.
  if (publisher != nullptr && ended.mapped().message->retain())
    world_.journal.change_window(*publisher, Urgency::awaited);
}

}  // namespace meshmq::broker
