#include "exhook/subchannel.hpp"

#include <algorithm>
#include <utility>

namespace meshmq::exhook {

namespace {

/// Short, because clients may be refused meanwhile.
constexpr Duration load_interval_max = std::chrono::seconds(1);

}  // namespace

void Subchannel::load_if_due(Now now) {
  if (needs_load_ && provider_call_ == 0 && load_at_ <= now.mono) load(Version::v2, now);
}

void Subchannel::load(Version version, Now now) {
  const Duration timeout = context_.settings.timeout;
  needs_load_ = is_responding_ = false;
  tried_version_ = version;
  provider_call_ = ++context_.last_id;
  load_deadline_ = now.mono + timeout;
  context_.channel.call(index_, provider_call_, path_of(version, "OnProviderLoaded"),
                        context_.requests.provider_loaded(version, now), timeout);
}

bool Subchannel::loaded(const Result<std::string_view>& response, Now now) {
  provider_call_ = 0;
  const bool was_unload = load_deadline_ == TimePoint::max();
  if (was_unload) return false;
  if (!response && response.error().code == Errc::unsupported && tried_version_ != Version::v1) {
    load(tried_version_ == Version::v2 ? Version::v3 : Version::v1, now);
    return false;
  }
  auto hooks = response.and_then(decode_loaded);
  if (!hooks) {
    load_failed(hooks.error(), now);
    return false;
  }
  state_ = State::ready;
  version_ = tried_version_;
  timeouts_ = 0;
  attempts_left_ = load_attempts_max;
  // A busy proxy may send GOAWAY many times a second.
  load_at_ = now.mono + load_interval_max;
  hooks_ = *std::move(hooks);
  return true;
}

void Subchannel::load_failed(const Error& error, Now now) {
  const Duration interval = context_.settings.auto_reconnect;
  const bool was_interrupted = error.code == Errc::refused || error.code == Errc::unreachable;
  needs_load_ = true;
  if (hooks_ && error.code == Errc::limit_exceeded) {
    // The server sheds load. If it counted as down, messages would bypass it.
    if (!is_down()) state_ = State::ready;
    load_at_ = now.mono + load_interval_max;
    return;
  }
  if (is_responding_ && (was_interrupted || error.code == Errc::timed_out)) return;
  if (was_interrupted && --attempts_left_ > 0) return;
  state_ = State::down;
  error_ = "OnProviderLoaded failed: " + error.message;
  attempts_left_ = 0;
  load_at_ = now.mono + (interval == Duration(0) ? load_interval_max : std::min(interval, load_interval_max));
  context_.channel.renew(index_);
}

void Subchannel::observe(const Result<std::string_view>& response) {
  timeouts_ = !response && response.error().code == Errc::timed_out ? timeouts_ + 1 : 0;
  if (response || response.error().code == Errc::limit_exceeded) is_responding_ = true;
  if (!takes(false)) return;
  if (response) {
    state_ = State::ready;
  } else if (response.error().code == Errc::unreachable) {
    state_ = State::suspect;
    needs_load_ = true;
  } else if (timeouts_ >= timeouts_max) {
    context_.channel.renew(index_);
    disconnected(false);
  }
}

void Subchannel::disconnected(bool graceful) {
  needs_load_ = true;
  if (graceful || is_down()) return;
  state_ = State::connecting;
  load_at_ = {};
}

void Subchannel::unload() {
  provider_call_ = 0;
  if (!takes(false)) return;
  state_ = State::connecting;
  provider_call_ = ++context_.last_id;
  load_deadline_ = TimePoint::max();
  context_.channel.call(index_, provider_call_, path_of(version_, "OnProviderUnloaded"),
                        context_.requests.provider_unloaded(), context_.settings.timeout);
}

}  // namespace meshmq::exhook
