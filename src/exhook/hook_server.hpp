#pragma once
// The client of one hook server, without I/O: loading, timeouts and limits.

#include <cstddef>
#include <map>
#include <string>
#include <string_view>

#include "exhook/call_meter.hpp"
#include "exhook/call_queue.hpp"
#include "exhook/requests.hpp"

namespace meshmq::exhook {

/// Each new connection begins with OnProviderLoaded, because the server may have restarted with other hooks.
/// That call is also the health check: from its failure to its success, calls fail at once and events are
/// buffered. Thread rule: one owner.
class HookServer {
 public:
  static constexpr std::size_t running_max = 1024;
  /// Events leave the other places to the calls that clients wait for.
  static constexpr std::size_t running_events_max = 128;
  /// After so many timeouts without a response between them, the connection is replaced.
  static constexpr int timeouts_max = 5;

  HookServer(ServerSettings settings, const Requests& requests, Channel& channel, Logger log);
  HookServer(const HookServer&) = delete;
  HookServer& operator=(const HookServer&) = delete;

  /// `call.done` is called exactly once, possibly before this returns. It must not use this server.
  void submit(Call call, Now now);
  void count_dropped(Hook hook, std::uint64_t count, Now now) { meter_.dropped(hook, count, now.mono); }
  void responded(CallId id, const Result<std::string_view>& response, Now now);
  /// The connection has ended, or accepts no more calls.
  void disconnected();
  void tick(Now now);
  /// Sends OnProviderUnloaded, and nothing after it.
  void unload();

  /// Whether it makes no sense to wait for more responses.
  bool is_idle() const;
  const ServerStatus& status() const { return status_; }

 private:
  enum class State : std::uint8_t { disconnected, loading, loaded, unloading, stopped };

  void load(Version version, Now now);
  void handle_loaded(const Result<std::string_view>& response, Now now);
  void handle_load_failure(const std::string& why, Now now);
  void reject(const Call& call, Now now);
  void send_queued(Now now);
  void finish(const Call& call, const Result<std::string_view>& response, Now now);
  void expire(Now now);

  const Requests& requests_;
  Channel& channel_;
  const Logger log_;
  ServerStatus status_;
  CallMeter meter_{status_, log_};
  CallQueue queue_;
  std::map<CallId, Call> running_;
  std::size_t running_events_ = 0;
  CallId last_id_ = 0;
  int timeouts_ = 0;

  State state_ = State::disconnected;
  CallId provider_call_ = 0;  ///< OnProviderLoaded or OnProviderUnloaded; 0: none is running
  Version tried_version_ = Version::v2;
  TimePoint load_deadline_{};
  TimePoint load_at_{};
};

}  // namespace meshmq::exhook
