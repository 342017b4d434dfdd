#include "node/forwarding/publish_waits.hpp"

#include "broker/channel/publishing.hpp"

namespace meshmq::node {

void PublishWaits::reconfigured() {
  confirmations_.set_wait(worker_.config.forward_ack_wait);
  journals_.set_wait(worker_.config.forward_ack_wait);
}

void PublishWaits::conclude(Token token) {
  if (confirmations_.waits(token) || journals_.waits(token)) return;
  worker_.broker.publishing().settled(broker::PublishToken(token));
}

void PublishWaits::confirm(Token token) {
  if (confirmations_.confirm(token)) conclude(token);
}

void PublishWaits::retained(const Retained& m, Now now) {
  unretained_.erase(m.token);
  if (m.refusal == broker::PublishRefusal::none) return confirm(m.token);
  worker_.broker.publish_refused(broker::PublishToken(m.token), m.refusal, now);
}

void PublishWaits::wait_for_handoff(Token token, Now now) {
  journals_.wait_for(token, 1, now);
  worker_.broker.journal().wait([this, token](Now) { committed(token); });
}

void PublishWaits::committed(Token token) {
  if (journals_.confirm(token)) conclude(token);
}

void PublishWaits::give_up(Token token, Now now) {
  // Where the journal is late as well, its rule holds: MQTT 3 is not answered.
  if (unretained_.erase(token) != 0 && !journals_.waits(token))
    return worker_.broker.publish_refused(broker::PublishToken(token), broker::PublishRefusal::disk, now);
  if (handoff_.save_overdue(now)) wait_for_handoff(token, now);
  conclude(token);
}

void PublishWaits::tick(Now now) {
  for (const Token token : confirmations_.expire(now)) give_up(token, now);
  for (const Token token : journals_.overdue(now))
    worker_.broker.publishing().overdue(broker::PublishToken(token));
}

}  // namespace meshmq::node
