#pragma once
// The client of one hook server, without I/O: sending, timeouts and retries.

#include <map>
#include <string_view>
#include <vector>

#include "exhook/call_limits.hpp"
#include "exhook/call_meter.hpp"
#include "exhook/call_queue.hpp"
#include "exhook/congestion_window.hpp"
#include "exhook/subchannel.hpp"

namespace meshmq::exhook {

/// A call's timeout begins when it is sent. Until then it fails only if the server, or its handler of that
/// hook, is silent. While all subchannels are down, calls fail at once and events are buffered. Thread rule:
/// one owner.
class HookServer {
 public:
  /// Of a call that the server may have seen.
  static constexpr int attempts_max = 5;

  HookServer(ServerSettings settings, const Requests& requests, Channel& channel, Logger log);
  HookServer(const HookServer&) = delete;
  HookServer& operator=(const HookServer&) = delete;

  /// `call.done` is called exactly once, possibly before this returns. It must not submit to this server.
  void submit(Call call, Now now);
  void count_dropped(Hook hook, std::uint64_t count, Now now) { meter_.dropped(hook, count, now.mono); }
  void count_unchecked(Now now) { meter_.unchecked(now.mono); }
  void responded(CallId id, const Result<std::string_view>& response, Now now);
  /// The connection has ended, or accepts no more calls. `graceful`: by GOAWAY.
  void disconnected(PoolIndex index, bool graceful) { pool_[index].disconnected(graceful); }
  void tick(Now now);
  /// Sends OnProviderUnloaded, and nothing after it.
  void unload();

  /// Whether it makes no sense to wait for more responses.
  bool is_idle() const;
  const ServerStatus& status() const { return status_; }

 private:
  struct HookTimes {
    TimePoint responded_at{};
    TimePoint timed_out_at{};
    PoolIndex succeeded_on = 0;
  };

  void handle_loaded(Subchannel& subchannel, const Result<std::string_view>& response, Now now);
  void warn_of_lost_hooks(const Registration& remaining) const;
  void update_health(Now now);
  bool is_down() const { return !status_.up && status_.is_known(); }
  /// The next subchannel from `home` on that takes such calls now, and has `hook` if one is given.
  std::optional<PoolIndex> route(PoolIndex home, bool events, std::optional<Hook> hook = {}) const;
  /// Takes a popped call whose subchannel lacks its hook.
  void redirect(Call& call, Now now);
  /// Null unless the class is one of messages.
  CongestionWindow* window_of(CallClass kind);
  void send_queued(Now now);
  void send(Call& call, PoolIndex index, Now now);
  void reject_queued(Now now);
  void end_attempt(Call& call, const Result<std::string_view>& response, Now now);
  /// False: the error is final.
  bool retry(Call& call, const Error& error, Now now);
  void finish(const Call& call, const Result<std::string_view>& response, Now now);
  void expire_queued(Now now);
  void watch_running(Now now);

  Channel& channel_;
  const Logger log_;
  ServerStatus status_;
  CallMeter meter_{status_, log_};
  CallLimits limits_{status_.settings};
  CongestionWindow client_window_{status_.settings.timeout};
  CongestionWindow api_window_{status_.settings.timeout};
  CallQueue queue_;
  std::vector<Subchannel> pool_;
  std::map<CallId, Call*> running_;
  std::vector<Call*> backing_off_;  ///< until the next tick
  CallId last_id_ = 0;
  std::map<Hook, HookTimes> times_;
  TimePoint responded_at_{};
  TimePoint closed_at_{};  ///< a silent connection
  bool stopped_ = false;
};

}  // namespace meshmq::exhook
