#include "exhook/hook_server.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

namespace meshmq::exhook {

namespace {

/// Short, because clients are refused meanwhile.
constexpr Duration load_interval_max = std::chrono::seconds(1);
constexpr int call_attempts_max = 3;

tl::unexpected<Error> no_response(const ServerSettings& settings) {
  return fail(Errc::timed_out,
              fmt::format("no response within {} ms (exhook.request_timeout)", settings.timeout.count()));
}

}  // namespace

HookServer::HookServer(ServerSettings settings, const Requests& requests, Channel& channel, Logger log)
    : requests_(requests), channel_(channel), log_(log), status_{.settings = std::move(settings)} {}

// ---------------------------------------------------------------- loading

void HookServer::load(Version version, Now now) {
  state_ = State::loading;
  tried_version_ = version;
  provider_call_ = ++last_id_;
  load_deadline_ = now.mono + status_.settings.timeout;
  channel_.call(provider_call_, path_of(version, "OnProviderLoaded"), requests_.provider_loaded(version, now),
                status_.settings.timeout);
}

void HookServer::handle_loaded(const Result<std::string_view>& response, Now now) {
  provider_call_ = 0;
  if (state_ == State::unloading) {
    state_ = State::stopped;
    return;
  }
  if (!response && response.error().code == Errc::unsupported && tried_version_ != Version::v1)
    return load(tried_version_ == Version::v2 ? Version::v3 : Version::v1, now);
  auto hooks = response.and_then(decode_loaded);
  if (!hooks) return handle_load_failure(hooks.error().message, now);
  if (!std::exchange(status_.up, true)) {
    meter_.recovered();
    log_.log(LogLevel::notice, "Loaded the hook server {}: version {}, {} hooks", status_.settings.name,
             static_cast<int>(tried_version_), hooks->size());
  }
  state_ = State::loaded;
  timeouts_ = 0;
  ++status_.changes;
  status_.version = tried_version_;
  status_.hooks = *std::move(hooks);
  status_.trouble = meter_.trouble(now.mono);
  for (const auto& entry : status_.hooks) status_.counters.try_emplace(entry.first);
  send_queued(now);
}

void HookServer::handle_load_failure(const std::string& why, Now now) {
  const Duration interval = status_.settings.auto_reconnect;
  const bool retries = interval != Duration(0);
  state_ = retries || status_.version ? State::disconnected : State::stopped;
  load_at_ = now.mono + (retries ? std::min(interval, load_interval_max) : load_interval_max);
  if (std::exchange(status_.up, false)) ++status_.changes;
  status_.trouble = "OnProviderLoaded failed: " + why;
  if (state_ == State::stopped) status_.trouble += "; not retried (exhook.auto_reconnect)";
  channel_.renew();
  while (const auto call = queue_.pop_expired(TimePoint::max())) reject(*call, now);
}

void HookServer::disconnected() {
  if (state_ == State::loaded) state_ = State::disconnected;
}

void HookServer::unload() {
  provider_call_ = 0;
  if (std::exchange(state_, State::stopped) != State::loaded) return;
  state_ = State::unloading;
  provider_call_ = ++last_id_;
  channel_.call(provider_call_, path_of(*status_.version, "OnProviderUnloaded"),
                requests_.provider_unloaded(), status_.settings.timeout);
}

bool HookServer::is_idle() const {
  if (state_ == State::unloading) return false;
  return state_ == State::stopped || !status_.up || (queue_.empty() && running_.empty());
}

// ---------------------------------------------------------------- calls

void HookServer::submit(Call call, Now now) {
  if (is_event(call.hook)) {
    if (queue_.event_bytes() >= event_bytes_max(call.hook)) return meter_.dropped(call.hook, 1, now.mono);
  } else if (!status_.up && status_.is_known()) {
    return reject(call, now);
  }
  call.id = ++last_id_;
  call.deadline = now.mono + status_.settings.timeout;
  queue_.push(std::move(call));
  send_queued(now);
}

/// An earlier call of the same client may still run on a closing connection, and must not be overtaken.
void HookServer::reject(const Call& call, Now now) {
  const auto down = fail(Errc::unreachable, status_.trouble);
  const auto earlier = std::ranges::find_if(running_, [&](const auto& one) {
    return one.second.done && !call.order_key.empty() && one.second.order_key == call.order_key;
  });
  if (earlier != running_.end()) {
    channel_.cancel(earlier->first);
    responded(earlier->first, down, now);
  }
  finish(call, down, now);
}

void HookServer::send_queued(Now now) {
  while (state_ == State::loaded && running_.size() < running_max) {
    std::optional<Call> call = queue_.pop(running_events_ >= running_events_max);
    if (!call) return;
    // The server has been loaded since the call was queued.
    if (!status_.hooks.contains(call->hook)) {
      queue_.release(call->order_key);
      if (call->done) call->done(ReturnedValue(), now);
      continue;
    }
    if (is_event(call->hook)) {
      call->deadline = now.mono + status_.settings.timeout;
      ++running_events_;
    }
    if (status_.version == Version::v1) call->request += call->v1_fields;
    const CallId id = call->id;
    channel_.call(id, path_of(*status_.version, call->hook), call->request,
                  std::max(call->deadline - now.mono, Duration(1)));
    running_.emplace(id, *std::move(call));
  }
}

void HookServer::responded(CallId id, const Result<std::string_view>& response, Now now) {
  if (id == provider_call_) return handle_loaded(response, now);
  const auto found = running_.extract(id);
  if (!found) return;
  Call& call = found.mapped();
  if (is_event(call.hook)) --running_events_;
  queue_.release(call.order_key);
  timeouts_ = !response && response.error().code == Errc::timed_out ? timeouts_ + 1 : 0;
  if (timeouts_ >= timeouts_max && state_ == State::loaded) {
    channel_.renew();
    disconnected();
  }
  if (!response && response.error().code == Errc::refused && ++call.attempts < call_attempts_max) {
    queue_.push(std::move(call));
  } else {
    finish(call, response, now);
  }
  send_queued(now);
}

void HookServer::finish(const Call& call, const Result<std::string_view>& response, Now now) {
  const Result<ReturnedValue> value = response && is_event(call.hook) ? Result<ReturnedValue>(ReturnedValue())
                                                                      : response.and_then(decode_value);
  if (!value) {
    meter_.failed(call.hook, value.error().message, now.mono);
  } else if (value->message && value->message->allow_publish && !value->message->is_valid) {
    meter_.failed(call.hook, "the returned message has an invalid topic or QoS", now.mono);
  } else {
    meter_.succeeded(call.hook);
  }
  if (call.done) call.done(value, now);
}

void HookServer::expire(Now now) {
  // Queued calls are taken first, or they would be sent as the running ones make room.
  std::vector<Call> unsent;
  while (auto call = queue_.pop_expired(now.mono)) unsent.push_back(*std::move(call));
  std::vector<CallId> late;
  for (const auto& [id, call] : running_) {
    if (call.deadline <= now.mono) late.push_back(id);
  }
  if (state_ == State::loading && load_deadline_ <= now.mono) late.push_back(provider_call_);
  for (const CallId id : late) {
    channel_.cancel(id);
    responded(id, no_response(status_.settings), now);
  }
  for (const Call& call : unsent) finish(call, no_response(status_.settings), now);
}

void HookServer::tick(Now now) {
  expire(now);
  if (state_ == State::disconnected && load_at_ <= now.mono) load(Version::v2, now);
  meter_.tick(now.mono);
  if (status_.up) status_.trouble = meter_.trouble(now.mono);
}

}  // namespace meshmq::exhook
