#pragma once
// One position in the pool of a hook server: loading, and the health of its connection.

#include <optional>
#include <string>
#include <string_view>

#include "exhook/channel.hpp"
#include "exhook/requests.hpp"
#include "exhook/responses.hpp"

namespace meshmq::exhook {

/// Each new connection gets OnProviderLoaded, because it may lead to another replica or to a restarted
/// server. That call is also the health check. Thread rule: one owner.
class Subchannel {
 public:
  /// After so many timeouts without a response between them, the connection is replaced.
  static constexpr int timeouts_max = 5;
  /// Behind a proxy, a load may have met the one replica that is restarting.
  static constexpr int load_attempts_max = 3;

  struct Context {
    const ServerSettings& settings;
    const Requests& requests;
    Channel& channel;
    CallId& last_id;
  };

  Subchannel(const Context& context, PoolIndex index) : context_(context), index_(index) {}

  void load_if_due(Now now);
  /// Takes the response to provider_call(). Returns whether the server has loaded.
  bool loaded(const Result<std::string_view>& response, Now now);
  /// Takes the response to any other call.
  void observe(const Result<std::string_view>& response);
  /// After a `graceful` end, by GOAWAY, calls do not wait for the next load.
  void disconnected(bool graceful);
  void unload();

  /// OnProviderLoaded or OnProviderUnloaded; 0: neither is running.
  CallId provider_call() const { return provider_call_; }
  bool is_late(TimePoint now) const { return provider_call_ != 0 && load_deadline_ <= now; }
  bool takes(bool events) const { return state_ == State::ready || (state_ == State::suspect && !events); }
  bool is_down() const { return state_ == State::down; }
  /// Why it is down.
  const std::string& error() const { return error_; }
  Version version() const { return version_; }
  /// Of the last load, if any. An outage does not change them.
  const std::optional<Registration>& hooks() const { return hooks_; }
  bool has(Hook hook) const { return hooks_ && hooks_->contains(hook); }

 private:
  enum class State : std::uint8_t {
    connecting,
    ready,
    suspect,  ///< a call has found the server unavailable, so events wait: they cannot be repeated
    down,
  };

  void load(Version version, Now now);
  void load_failed(const Error& error, Now now);

  const Context context_;
  const PoolIndex index_;
  State state_ = State::connecting;
  std::string error_;
  Version version_ = Version::v2;
  std::optional<Registration> hooks_;
  int timeouts_ = 0;

  CallId provider_call_ = 0;
  Version tried_version_ = Version::v2;
  bool needs_load_ = true;
  bool is_responding_ = false;  ///< to other calls, since the load began
  int attempts_left_ = 0;
  TimePoint load_at_{};
  TimePoint load_deadline_{};
};

}  // namespace meshmq::exhook
