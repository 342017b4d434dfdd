#include "exhook/hook_server.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "base/hash.hpp"

namespace meshmq::exhook {

namespace {

/// Further ones wait for a tick, or a peer that refuses everything would cause a busy loop.
constexpr int prompt_retries_max = 3;

tl::unexpected<Error> no_response(const ServerSettings& settings) {
  return fail(Errc::timed_out,
              fmt::format("no response within {} ms (exhook.request_timeout)", settings.timeout.count()));
}

/// gRPC libraries also use RESOURCE_EXHAUSTED for a message that is too large. Only the text differs.
bool is_load_shedding(const Error& error) {
  const auto mentions = [&](const char* word) { return error.message.find(word) != std::string::npos; };
  return error.code == Errc::limit_exceeded && error.message.starts_with("gRPC status") &&
         !mentions("large") && !mentions("size");
}

CongestionWindow::End end_of(const Result<std::string_view>& response) {
  using End = CongestionWindow::End;
  if (response || response.error().code == Errc::io) return End::answered;
  if (response.error().code == Errc::timed_out) return End::timed_out;
  return is_load_shedding(response.error()) ? End::shed : End::other;
}

void add_hooks(Registration& all, const Registration& more) {
  for (const auto& [hook, filters] : more) {
    std::vector<std::string>& known = all.try_emplace(hook, filters).first->second;
    if (filters.empty()) known.clear();
    if (known.empty() || known == filters) continue;
    known.insert(known.end(), filters.begin(), filters.end());
    std::ranges::sort(known);
    known.erase(std::unique(known.begin(), known.end()), known.end());
  }
}

}  // namespace

HookServer::HookServer(ServerSettings settings, const Requests& requests, Channel& channel, Logger log)
    : channel_(channel), log_(log), status_{.settings = std::move(settings)} {
  for (PoolIndex index = 0; index < status_.settings.pool_size; ++index)
    pool_.emplace_back(Subchannel::Context{status_.settings, requests, channel, last_id_}, index);
}

// ---------------------------------------------------------------- loading

void HookServer::handle_loaded(Subchannel& subchannel, const Result<std::string_view>& response, Now now) {
  if (subchannel.loaded(response, now)) {
    Registration hooks;
    for (const Subchannel& one : pool_) {
      if (one.hooks()) add_hooks(hooks, *one.hooks());
    }
    if (!status_.up || status_.hooks != hooks) ++status_.changes;
    if (!std::exchange(status_.up, true)) {
      meter_.recovered();
      log_.log(LogLevel::notice, "Loaded the hook server {}: version {}, {} hooks", status_.settings.name,
               static_cast<int>(subchannel.version()), hooks.size());
    }
    status_.version = subchannel.version();
    warn_of_lost_hooks(hooks);
    status_.hooks = std::move(hooks);
    for (const auto& entry : status_.hooks) status_.counters.try_emplace(entry.first);
  }
  update_health(now);
}

void HookServer::warn_of_lost_hooks(const Registration& remaining) const {
  for (const auto& entry : status_.hooks) {
    if (remaining.contains(entry.first)) continue;
    log_.log(LogLevel::warning,
             "The hook {} of the server {} is no longer called: no connected replica registers it",
             name_of(entry.first), status_.settings.name);
  }
}

void HookServer::update_health(Now now) {
  const auto down = static_cast<std::size_t>(std::ranges::count_if(pool_, &Subchannel::is_down));
  if (down == pool_.size()) {
    if (std::exchange(status_.up, false)) ++status_.changes;
    status_.trouble = pool_.front().error();
    if (status_.version || status_.settings.auto_reconnect != Duration(0)) return;
    stopped_ = true;
    status_.trouble += "; not retried (exhook.auto_reconnect)";
  } else if (status_.up) {
    status_.trouble = meter_.trouble(now.mono);
    if (down == 0 || !status_.trouble.empty()) return;
    status_.trouble = fmt::format("{} of {} connections are down: {}", down, pool_.size(),
                                  std::ranges::find_if(pool_, &Subchannel::is_down)->error());
  }
}

void HookServer::unload() {
  stopped_ = true;
  for (Subchannel& subchannel : pool_) subchannel.unload();
}

bool HookServer::is_idle() const {
  if (!stopped_) return !status_.up || queue_.empty();
  return std::ranges::all_of(pool_, [](const Subchannel& one) { return one.provider_call() == 0; });
}

// ---------------------------------------------------------------- sending

void HookServer::submit(Call call, Now now) {
  if (is_event(call.hook)) {
    if (queue_.event_bytes() >= event_bytes_max(call.hook)) return meter_.dropped(call.hook, 1, now.mono);
  } else if (call.hook == Hook::message_publish) {
    call.overtakes_at = now.mono + status_.settings.timeout;
  } else if (is_down()) {
    return finish(call, fail(Errc::unreachable, status_.trouble), now);
  }
  call.id = ++last_id_;
  call.waiting_since = now.mono;
  if (pool_.size() > 1)
    call.home = static_cast<PoolIndex>((call.order_key.empty() ? call.id : hash_bytes(call.order_key)) %
                                       pool_.size());
  queue_.push(std::move(call));
  queue_.overtake(now.mono, now.mono);
  send_queued(now);
}

std::optional<PoolIndex> HookServer::route(PoolIndex home, bool events, std::optional<Hook> hook) const {
  for (std::size_t tried = 0, index = home; tried < pool_.size();
       ++tried, index = (index + 1) % pool_.size()) {
    if (pool_[index].takes(events) && (!hook || pool_[index].has(*hook)))
      return static_cast<PoolIndex>(index);
  }
  return std::nullopt;
}

CongestionWindow* HookServer::window_of(CallClass kind) {
  if (kind == CallClass::message) return &client_window_;
  return kind == CallClass::unordered_message ? &api_window_ : nullptr;
}

void HookServer::send_queued(Now now) {
  if (is_down()) return reject_queued(now);
  const CallQueue::HasRoom has_room = [this](CallClass kind, PoolIndex home) {
    if (const CongestionWindow* window = window_of(kind); window != nullptr && !window->has_room())
      return false;
    const auto index = route(home, kind >= CallClass::awaited_event);
    return index && limits_.has_room(kind, *index, channel_.stream_limit(*index));
  };
  while (Call* call = queue_.pop(has_room)) {
    const PoolIndex index = *route(call->home, is_event(call->hook));
    pool_[index].has(call->hook) ? send(*call, index, now) : redirect(*call, now);
  }
}

void HookServer::redirect(Call& call, Now now) {
  const auto may_return = [&](const Subchannel& one) { return one.has(call.hook) && !one.is_down(); };
  if (const auto index = route(call.home, is_event(call.hook), call.hook)) {
    call.home = *index;
    queue_.put_back(call);
  } else if (std::ranges::any_of(pool_, may_return)) {
    backing_off_.push_back(&call);
  } else if (status_.hooks.contains(call.hook)) {
    finish(queue_.finish(call.id), fail(Errc::unreachable, "all replicas with this hook are down"), now);
  } else if (const Call unwanted = queue_.finish(call.id); unwanted.done) {
    // The server has dropped the hook since the call was queued.
    unwanted.done(ReturnedValue(), now);
  }
}

void HookServer::send(Call& call, PoolIndex index, Now now) {
  call.sent_on = index;
  call.sent_at = now.mono;
  call.probed_at.reset();
  limits_.began(call);
  if (CongestionWindow* window = window_of(call.kind)) call.ticket = window->began(now.mono);
  running_.emplace(call.id, &call);
  const Version version = pool_[call.sent_on].version();
  const std::string amended =
      version == Version::v1 && !call.v1_fields.empty() ? call.request + call.v1_fields : std::string();
  channel_.call(call.sent_on, call.id, path_of(version, call.hook), amended.empty() ? call.request : amended,
                status_.settings.timeout);
}

/// Messages fail through the queue: an earlier one of their client may still run on a closing connection.
void HookServer::reject_queued(Now now) {
  queue_.overtake(TimePoint::max(), now.mono);
  while (const Call* call =
             queue_.pop([](CallClass kind, PoolIndex) { return kind < CallClass::awaited_event; }))
    finish(queue_.finish(call->id), fail(Errc::unreachable, status_.trouble), now);
}

// ---------------------------------------------------------------- responses

void HookServer::responded(CallId id, const Result<std::string_view>& response, Now now) {
  if (const auto found = running_.extract(id)) {
    Call& call = *found.mapped();
    // Some servers and proxies reset a call at its deadline.
    const bool timed_out = !response && response.error().code == Errc::unreachable &&
                           call.sent_at > closed_at_ &&
                           now.mono - call.sent_at >= status_.settings.timeout * 9 / 10;
    timed_out ? end_attempt(call, no_response(status_.settings), now) : end_attempt(call, response, now);
  } else if (const auto loading = std::ranges::find(pool_, id, &Subchannel::provider_call);
             loading != pool_.end()) {
    handle_loaded(*loading, response, now);
  }
  send_queued(now);
}

void HookServer::end_attempt(Call& call, const Result<std::string_view>& response, Now now) {
  limits_.ended(call);
  using End = CongestionWindow::End;
  const End end = end_of(response);
  CongestionWindow* window = window_of(call.kind);
  const bool was_excess = window != nullptr && window->ended(call.ticket, end, now.mono);
  HookTimes& times = times_[call.hook];
  if (was_excess && ++call.interruptions < attempts_max) {
    // The server is busy with calls that will time out, so its silence must not fail those that wait.
    responded_at_ = times.responded_at = now.mono;
    return queue_.put_back(call);
  }
  pool_[call.sent_on].observe(response);
  if (end == End::answered || end == End::shed) responded_at_ = times.responded_at = now.mono;
  if (end == End::timed_out) times.timed_out_at = now.mono;
  if (response) times.succeeded_on = call.sent_on;
  if (response || !retry(call, response.error(), now)) finish(queue_.finish(call.id), response, now);
}

bool HookServer::retry(Call& call, const Error& error, Now now) {
  if (error.code == Errc::refused) {
    ++call.refusals <= prompt_retries_max ? queue_.put_back(call) : backing_off_.push_back(&call);
    return true;
  }
  if (error.code != Errc::unreachable && !is_load_shedding(error)) return false;
  // Events are sent at most once.
  if (is_event(call.hook) || ++call.interruptions >= attempts_max) return false;
  // The neighbor may lead to the same replica, so a subchannel that has just worked comes first.
  call.home = times_[call.hook].succeeded_on;
  if (call.interruptions > 1 || call.home == call.sent_on)
    call.home = static_cast<PoolIndex>((call.sent_on + 1U) % pool_.size());
  // An access call gets no more time, because request_failed_action must apply before auth.timeout does.
  if (call.kind != CallClass::access) call.waiting_since = now.mono;
  backing_off_.push_back(&call);
  return true;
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

// ---------------------------------------------------------------- time

void HookServer::expire_queued(Now now) {
  const TimePoint limit = now.mono - status_.settings.timeout;
  for (const Hook hook : {Hook::client_authenticate, Hook::client_authorize, Hook::message_publish}) {
    const HookTimes times = times_[hook];
    const bool hangs = times.responded_at <= limit && times.timed_out_at > limit;
    if (responded_at_ > limit && !hangs) continue;
    for (const CallId id : queue_.pop_waiting(hook, limit))
      finish(queue_.finish(id), no_response(status_.settings), now);
  }
}

/// A ping at half of the timeout tells a dead connection from a slow handler by the time that it ends.
void HookServer::watch_running(Now now) {
  const Duration timeout = status_.settings.timeout;
  // An access call gets no more time, so it must leave a dead connection early to try another.
  const bool fails_over = pool_.size() > 1 && status_.settings.deny_on_failure;
  std::vector<CallId> late;
  for (const auto& [id, call] : running_) {
    const Duration age = now.mono - call->sent_at;
    const bool is_due = age >= timeout || (fails_over && call->kind == CallClass::access);
    if (is_due && call->probed_at && now.mono - *call->probed_at >= timeout / 4 &&
        channel_.close_if_silent(id)) {
      closed_at_ = now.mono;
    } else if (age >= timeout) {
      late.push_back(id);
    } else if (age >= timeout / 2 && !call->probed_at) {
      call->probed_at = now.mono;
      channel_.probe(id);
    }
  }
  for (const Subchannel& subchannel : pool_) {
    if (subchannel.is_late(now.mono)) late.push_back(subchannel.provider_call());
  }
  for (const CallId id : late) {
    channel_.cancel(id);
    responded(id, no_response(status_.settings), now);
  }
}

void HookServer::tick(Now now) {
  for (const Call* call : std::exchange(backing_off_, {})) queue_.put_back(*call);
  queue_.overtake(now.mono, now.mono);
  // Queued calls come first, or they would be sent as the running ones make room.
  expire_queued(now);
  watch_running(now);
  for (Subchannel& subchannel : pool_) {
    if (!stopped_) subchannel.load_if_due(now);
  }
  send_queued(now);
  meter_.tick(now.mono);
  update_health(now);
}

}  // namespace meshmq::exhook
