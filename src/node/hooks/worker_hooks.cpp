#include "node/hooks/worker_hooks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <utility>

#include "broker/channel/publish/hooking.hpp"
#include "topic/system_topic.hpp"

namespace meshmq::node {

namespace {

broker::HookAnswer::Action hook_action(exhook::Outcome::Verdict verdict) {
  using enum exhook::Outcome::Verdict;
  if (verdict == failed || verdict == provoked) return broker::HookAnswer::Action::refuse;
  return verdict == deny ? broker::HookAnswer::Action::drop : broker::HookAnswer::Action::publish;
}

}  // namespace

void WorkerHooks::attach(exhook::BrokerInfo broker, Send send) {
  requests_.emplace(std::move(broker));
  send_ = std::move(send);
}

/// Until a server that fails closed has loaded, the dispatcher gets everything. A client that it accepts may
/// arrive here before the new status does.
void WorkerHooks::set_status(exhook::Status status) {
  status_ = std::move(status);
  mqtt::EventMask wanted = 0;
  for (int bit = 0; bit < std::numeric_limits<mqtt::EventMask>::digits; ++bit) {
    const auto kind = static_cast<mqtt::EventKind>(bit);
    const std::optional<exhook::Hook> hook = exhook::hook_of(kind);
    for (const exhook::ServerStatus& server : status_) {
      if (hook && (server.fails_closed_unloaded() || server.hooks.contains(*hook)))
        wanted |= mqtt::mask_of(kind);
    }
  }
  worker_.broker.hooking().set(*this, wanted, worker_.config.rules.pass_hooks);
}

bool WorkerHooks::is_wanted(exhook::Hook hook, std::string_view topic) const {
  return !topic::is_system(topic) && std::ranges::any_of(status_, [&](const exhook::ServerStatus& server) {
    return server.fails_closed_unloaded() || server.handles(hook, topic);
  });
}

void WorkerHooks::notify(const mqtt::Event& event) {
  const exhook::Hook hook = *exhook::hook_of(event.kind);
  if (event.message != nullptr && !is_wanted(hook, event.message->topic())) return;
  if (event_bytes_ >= exhook::event_bytes_max(hook)) {
    ++batch_.dropped[hook];
    return;
  }
  event_bytes_ += batch_.jobs.emplace_back(requests_->event(hook, event)).footprint();
}

void WorkerHooks::ask(std::uint64_t token, const mqtt::EventClient& publisher, mqtt::MessagePtr message,
                      bool is_will) {
  exhook::Job& job = batch_.jobs.emplace_back(exhook::Requests::publish(publisher, std::move(message)));
  job.token = token;
  job.is_will = is_will;
}

void WorkerHooks::flush() {
  batch_.from = worker_.self.value;
  send_(std::exchange(batch_, {}));
}

void WorkerHooks::take(exhook::Reply reply, Now now) {
  event_bytes_ -= reply.event_bytes;
  for (exhook::Outcome& outcome : reply.outcomes) {
    worker_.broker.hooking().answered(
        outcome.token, {hook_action(outcome.verdict), std::move(outcome.message), std::move(outcome.why)},
        now);
  }
}

bool WorkerHooks::settled() const {
  return !worker_.broker.hooking().holds_submitted();
}

broker::HookExplanation WorkerHooks::explain(std::string_view topic) const {
  broker::HookExplanation result;
  if (topic::is_system(topic)) return result;
  for (const exhook::ServerStatus& server : status_) {
    if (server.version && !server.handles(exhook::Hook::message_publish, topic)) continue;
    result.ok = server.up || !server.settings.refuse_on_failure;
    result.text +=
        fmt::format("{}hook server {} {}", result.text.empty() ? "" : "; ", server.settings.name,
                    server.up   ? "gets the message first, and may change or drop it"
                    : result.ok ? "is down and is skipped (exhook.publish_failed_action)"
                                : "is down, so the message is refused (exhook.publish_failed_action)");
    if (!result.ok) break;
  }
  return result;
}

}  // namespace meshmq::node
