// Rules, sinks and bridges in the combined mode. A sink is one more subscription in the ledger.

#include <fmt/format.h>

#include "node/integration/integration.hpp"
#include "node/queues/queue_control.hpp"
#include "sim/combined/combined.hpp"
#include "sim/combined/hook_servers.hpp"

namespace meshmq::sim {

void Combined::configure_rules(const std::shared_ptr<Process>& process) {
  if (plan_.hooks)
    attach_hook_server(scheduler, random_, process, [this] { return !over_ && outcome_.faults != 0; });
  const rule::Definitions definitions = definitions_of(plan_);
  if (definitions.rules.empty()) return;
  const Destinations::Listener listener{[this](const std::string& resource, std::string_view key,
                                               MessageId message) { return offered(resource, key, message); },
                                        [this] { return up_to(random_.percent(95) ? 20_ms : 1_s); }};
  Destinations& port =
      *(destinations_[process->name()] = std::make_unique<Destinations>(scheduler, process, listener));
  process->with_control([&](node::Control& control, Now now) {
    control.integration().set_sink_port(port);
    control.integration().set_configured(definitions, now);
  });
  if (plan_.mistakes) keep_correcting(process);
}

/// The operator corrects the rule, and replays dead letters at any moment. So the ledger can expect every
/// acknowledged record at the destination in the end, and none on the disks.
void Combined::keep_correcting(const std::weak_ptr<Process>& process) {
  scheduler.after(100_ms + up_to(2_s), [this, process] {
    const std::shared_ptr<Process> alive = process.lock();
    if (!alive) return;
    alive->with_control([definitions = definitions_of(plan_, true)](node::Control& control, Now now) {
      control.integration().set_configured(definitions, now);
      const broker::BacklogRequest replay{broker::BacklogAction::requeue,
                                          control.integration().dead_letters("faulty")};
      if (replay.backlog.requeued)
        control.queues().ask({}, replay, std::make_shared<broker::BacklogReply>(), now);
    });
    keep_correcting(process);
  });
}

/// Bad records stay bad for longer than the faults last, and than the sink's patience.
rule::Outcome Combined::offered_to_faulty(MessageId message) {
  if (!over_) poisoned_until_ = scheduler.now_us() + 8_s;
  if (scheduler.now_us() < poisoned_until_) {
    if (message % 7 == 0 || message % 200 > 160) return rule::Outcome::rejected;
    if (message % 53 == 0) return rule::Outcome::failed;
  }
  if (verbose_) note(fmt::format("faulty receives {}", message));
  ++outcome_.delivered;
  (void)ledger_.receive(message, faulty_sink_);
  return rule::Outcome::written;
}

rule::Outcome Combined::offered(const std::string& resource, std::string_view key, MessageId message) {
  if (resource == "faulty") return offered_to_faulty(message);
  if (!over_ && random_.percent(1)) take_sinks_down(up_to(5_s));
  if (scheduler.now_us() < sinks_down_until_) return rule::Outcome::retry;
  const bool is_bridge = resource == "bridge";
  if (!is_bridge && message % 23 == 0) return rule::Outcome::rejected;
  if (verbose_) note(fmt::format("{} receives {}", resource, message));
  ++outcome_.delivered;
  const Publication& publication = ledger_.entries()[message].publication;
  if (is_bridge && publication.through_bridge && publication.delay_s == 0)
    violated(fmt::format("the bridge sends {} back", message));
  const bool first = ledger_.receive(message, is_bridge ? bridge_ : sink_);
  // The order of one client's messages is defined within one QoS, and its will is not among them.
  const bool is_ordered = publication.qos == mqtt::QoS::at_least_once && publication.delay_s == 0 &&
                          key.starts_with('d') && outcome_.faults == 0 && !plan_.wandering;
  if (first && is_ordered && std::exchange(last_written_[resource + std::string(key)], message) > message)
    violated(fmt::format("{} receives {} out of order", resource, message));
  return rule::Outcome::written;
}

void Combined::take_sinks_down(Micros time) {
  note("the sinks are down");
  sinks_down_until_ = std::max(sinks_down_until_, scheduler.now_us() + time);
}

/// The remote broker publishes, through the node that runs the bridge.
void Combined::receive_from_bridge(MessageId message, const mqtt::MessagePtr& made) {
  for (const auto& [node, port] : destinations_) {
    const auto process = serving(node);
    if (process == nullptr || !port->is_open("bridge")) continue;
    const auto done = [this, message, qos = made->qos()](bool committed) {
      if (committed && qos != mqtt::QoS::at_most_once) ledger_.acknowledge(message, scheduler.now_us());
    };
    return process->with_control([=](node::Control& control, Now now) {
      control.integration().receive("bridge", {}, made, done, now);
    });
  }
}

}  // namespace meshmq::sim
