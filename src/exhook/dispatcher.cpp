#include "exhook/dispatcher.hpp"

#include <fmt/format.h>
#include <algorithm>

namespace meshmq::exhook {

namespace {

using Verdict = Outcome::Verdict;

/// Fewer bytes of events are not worth waking their sender.
constexpr std::size_t credit_bytes_min = 1 << 20;

// These apply one server's response, and return whether it is final.

bool apply_failure(const ServerSettings& server, const Error& error, Hook hook, Outcome& outcome) {
  const bool provoked = error.code == Errc::limit_exceeded;
  const bool is_final = hook == Hook::message_publish
                            ? server.refuse_on_failure || (provoked && server.deny_on_failure)
                            : server.deny_on_failure;
  outcome.is_provisional = true;
  if (!is_final) return false;
  outcome.verdict = provoked ? Verdict::provoked : Verdict::failed;
  outcome.why = fmt::format("server {}: {}", server.name, error.message);
  return true;
}

bool apply_result(const ServerSettings& server, const ReturnedValue& value, Job& job, Outcome& outcome) {
  if (!value.result) return false;
  job.result = *value.result;
  outcome.verdict = job.result ? Verdict::allow : Verdict::deny;
  outcome.why = job.result ? std::string() : "denied by server " + server.name;
  return value.is_final;
}

bool apply_message(const ServerSettings& server, const ReturnedValue& value, Job& job, Outcome& outcome) {
  if (!value.message) return false;
  const ReturnedMessage& returned = *value.message;
  if (!returned.allow_publish || !returned.is_valid) {
    outcome.verdict = Verdict::deny;
    outcome.why = fmt::format("server {} returned {}", server.name,
                              returned.allow_publish ? "an invalid topic or QoS" : "allow_publish = false");
    return true;
  }
  mqtt::MessageParts parts = job.message->parts();
  parts.topic = returned.topic;
  parts.payload = returned.payload;
  parts.qos = returned.qos;
  job.message = mqtt::Message::make(parts);
  return value.is_final;
}

bool apply_response(const ServerStatus& server, const Result<ReturnedValue>& value, Job& job,
                    Outcome& outcome) {
  if (server.version == Version::v2 && server.hooks.contains(job.hook)) outcome.forbids_anonymous = true;
  if (!value) return apply_failure(server.settings, value.error(), job.hook, outcome);
  return job.hook == Hook::message_publish ? apply_message(server.settings, *value, job, outcome)
                                           : apply_result(server.settings, *value, job, outcome);
}

bool is_wanted(const ServerStatus& server, const Job& job) {
  if (server.version) return server.handles(job.hook, job.message ? job.message->topic() : "");
  return job.hook == Hook::message_publish ? server.settings.refuse_on_failure
                                           : server.settings.deny_on_failure;
}

}  // namespace

HookServer& Dispatcher::add(ServerSettings settings, Channel& channel) {
  Order order = *order_;
  order.push_back(&prepare(std::move(settings), channel));
  set_order(std::move(order));
  return servers_.back();
}

void Dispatcher::set_order(Order order) {
  order_ = std::make_shared<const Order>(std::move(order));
  std::erase_if(orders_, [](const auto& one) { return one.expired(); });
  orders_.push_back(order_);
}

bool Dispatcher::uses(const HookServer& server) const {
  return std::ranges::any_of(orders_, [&](const auto& one) {
    const auto order = one.lock();
    return order && std::ranges::count(*order, &server) > 0;
  });
}

void Dispatcher::remove(const HookServer& server) {
  servers_.remove_if([gone = &server](const HookServer& one) { return &one == gone; });
}

void Dispatcher::submit(Batch batch, Now now) {
  for (Job& job : batch.jobs) {
    if (is_event(job.hook)) {
      replies_[batch.from].event_bytes += job.footprint();
      broadcast(job, now);
    } else {
      advance(std::make_shared<Walk>(Walk{batch.from, std::move(job), order_}), now);
    }
  }
  for (const auto& [hook, count] : batch.dropped) {
    for (HookServer* server : *order_) {
      if (server->status().hooks.contains(hook)) server->count_dropped(hook, count, now);
    }
  }
}

void Dispatcher::broadcast(const Job& event, Now now) {
  for (HookServer* server : *order_) {
    if (server->status().handles(event.hook, event.topic))
      server->submit({event.hook, event.order_key, event.request, event.v1_fields}, now);
  }
}

void Dispatcher::advance(const std::shared_ptr<Walk>& walk, Now now) {
  const Job& job = walk->job;
  while (walk->next < walk->order->size()) {
    HookServer& server = *(*walk->order)[walk->next++];
    if (!server.status().version) walk->outcome.is_provisional = true;
    if (!is_wanted(server.status(), job)) continue;
    if (job.is_garbled) {
      walk->outcome = {.verdict = Verdict::provoked, .why = "the client's name or password is not UTF-8"};
      break;
    }
    set_v1_result(server.status(), *walk);
    auto done = [this, walk, &server](const Result<ReturnedValue>& value, Now at) {
      const bool is_final = apply_response(server.status(), value, walk->job, walk->outcome);
      if (!value && walk->job.message && (!is_final || walk->job.is_will)) server.count_unchecked(at);
      is_final ? finish(*walk) : advance(walk, at);
    };
    return server.submit(
        {job.hook, job.order_key, requests_.complete(job), {}, std::move(done), job.overtakes_at}, now);
  }
  finish(*walk);
}

/// A server that returns the result it was given would accept more clients, so this is an option.
void Dispatcher::set_v1_result(const ServerStatus& server, Walk& walk) {
  if (!walk.job.allows_anonymous || walk.outcome.verdict != Verdict::undecided) return;
  const bool is_v1 = server.version == Version::v1;
  walk.job.result = is_v1 && server.settings.v1_anonymous_result;
  if (!is_v1 || walk.job.result || std::exchange(warned_of_v1_result_, true)) return;
  log_.warning(
      "hook server {}: the `result` of client.authenticate is false, while EMQ X 4.3 sends allow_anonymous. "
      "If the server relies on that, set exhook.v1_anonymous_result = on",
      server.settings.name);
}

void Dispatcher::finish(Walk& walk) {
  walk.outcome.hook = walk.job.hook;
  walk.outcome.token = walk.job.token;
  walk.outcome.message = std::move(walk.job.message);
  replies_[walk.from].outcomes.push_back(std::move(walk.outcome));
}

void Dispatcher::tick(Now now) {
  for (HookServer& server : servers_) server.tick(now);
}

std::vector<std::pair<Requester, Reply>> Dispatcher::take_replies() {
  std::vector<std::pair<Requester, Reply>> due;
  for (auto& [to, reply] : replies_) {
    if (!reply.outcomes.empty() || reply.event_bytes >= credit_bytes_min)
      due.emplace_back(to, std::exchange(reply, {}));
  }
  return due;
}

bool Dispatcher::take_changed() {
  std::uint64_t changes = 0;
  for (const HookServer* server : *order_) changes += server->status().changes;
  return std::exchange(changes_, changes) != changes;
}

Status Dispatcher::status() const {
  Status all;
  for (const HookServer* server : *order_) all.push_back(server->status());
  return all;
}

}  // namespace meshmq::exhook
