// Clients of the combined mode that renew their subscription, and add and remove a second one.

#include <fmt/format.h>

#include "sim/combined/combined.hpp"

namespace meshmq::sim {

/// The filters do not overlap, because MQTT allows a copy of a message for each subscription.
void Combined::add_second_subscription(Client& client) {
  const ClientPlan& plan = client.plan;
  if (plan.role != ClientPlan::Role::persistent || plan.small_queue ||
      (plan.filter != "t/0" && plan.filter != "t/1"))
    return;
  client.device->settings.resubscribes = true;
  client.second.filter = plan.filter == "t/0" ? "t/1" : "t/0";
  client.second.subscription =
      ledger_.subscription(client.device->id() + " (second filter)", client.second.filter, false);
}

void Combined::change_subscriptions(Client& client) {
  SecondSubscription& second = client.second;
  if (second.subscription == 0 || !client.device->can_change_subscriptions() || !variation_.percent(4))
    return;
  if (variation_.percent(30)) return client.device->subscribe(client.plan.filter, [] {});
  second.wanted = !second.wanted;
  second.change = {scheduler.now_us()};
  note(fmt::format("{} {} {}", client.device->id(), second.wanted ? "subscribes to" : "unsubscribes from",
                   second.filter));
  second.held = second.wanted ? Span{Span::open} : Span{second.held.begin, scheduler.now_us()};
  const auto confirmed = [this, &second] {
    second.change.end = scheduler.now_us();
    if (second.wanted) second.held.begin = second.change.end;
  };
  if (second.wanted) return client.device->subscribe(second.filter, confirmed);
  ledger_.cancel(second.subscription);
  client.device->unsubscribe(second.filter, confirmed);
}

/// With keep_serving, a subscription that is made during a partition misses what the other side accepts.
bool Combined::is_in_force(const SecondSubscription& second) const {
  if (!second.wanted || second.change.end == Span::open) return false;
  const auto was_made_in = [&](const Outage& outage) {
    // A link that breaks again before its nodes have met has not carried the subscription.
    const auto leads_to_it = [&](const Outage& earlier) {
      return !outage.peer.empty() && earlier.affects(outage.node) && earlier.affects(outage.peer) &&
             earlier.span.contains(outage.span.begin);
    };
    return outage.span.overlaps(second.change) || history_.any(Outage::partition, second.change, leads_to_it);
  };
  return plan_.config.pauses_minority() ||
         !history_.any(Outage::partition | Outage::disk_stall, {scheduler.now_us()}, was_made_in);
}

void Combined::check_unsubscribed(const Client& client, MessageId message) {
  const SecondSubscription& second = client.second;
  const Ledger::Entry& entry = ledger_.entries()[message];
  if (second.wanted || entry.published_at <= second.change.end || entry.publication.publisher.empty()) return;
  if (excuses_.for_undone_change(client.device->id(), {second.change.begin, scheduler.now_us()}).empty())
    violated(fmt::format("{} receives {} after its UNSUBACK", client.device->id(), message));
}

}  // namespace meshmq::sim
