#pragma once
// What one worker waits for: descriptors, alarms, and other threads.

#include <sys/epoll.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <vector>

#include "base/time.hpp"
#include "net/io/unique_fd.hpp"

namespace meshmq::net {

/// What a descriptor is watched for, or ready for. A broken one is ready for both.
struct Readiness {
  bool read : 1 = false;
  bool write : 1 = false;

  friend bool operator==(const Readiness&, const Readiness&) = default;
};

/// A level-triggered epoll set: a descriptor is registered once, not for each read. Events left over from an
/// iteration are handled first in the next, so none starves. A handler may therefore be called for a
/// descriptor that is no longer ready, or for a tag that is gone.
/// Thread rule: one thread at a time; wake() from any.
class Poller {
 public:
  using Handler = std::function<void(std::uint32_t tag, Readiness ready)>;

  /// One handler and its descriptors, which it tells apart by tags.
  class Watcher {
   public:
    Watcher(Poller& poller, Handler handler);
    ~Watcher() { poller_.watchers_[index_] = nullptr; }
    Watcher(const Watcher&) = delete;
    Watcher& operator=(const Watcher&) = delete;

    /// Makes `watched`, which the caller keeps for each descriptor, equal to `wanted`. Returns false and sets
    /// errno if the kernel refuses. Closing the last descriptor of a socket ends its watch too.
    bool watch(int fd, std::uint32_t tag, Readiness& watched, Readiness wanted);

   private:
    friend class Poller;
    Poller& poller_;
    Handler handler_;
    std::size_t index_;
  };

  enum class Sleep : bool { no, yes };
  /// The most events that one collect() takes.
  static constexpr std::size_t events_max = 256;

  Poller();
  /// The errno that has made this poller useless, or 0.
  int error() const { return error_; }
  /// Readable while something is ready here: another poller can watch this one.
  int descriptor() const { return epoll_.get(); }

  /// Asks the kernel for events, unless some are left.
  void collect(Sleep sleep);
  bool has_events() const { return next_ < count_; }
  void handle_next();
  /// Ends the sleep of collect(), now or the next time.
  void wake();

  /// Calls `alarm` once, from handle_next().
  void at(TimePoint time, std::function<void()> alarm);
  void after(Duration wait, std::function<void()> alarm);
  /// Calls `alarm` at the clock's next multiple of `interval`: alarms of all workers share one wake.
  void on_beat(Duration interval, std::function<void()> alarm);

 private:
  enum OwnTag : std::uint32_t { bell_tag, timer_tag };

  void set_timer();
  void sound_alarms();

  UniqueFd epoll_;
  UniqueFd bell_;
  UniqueFd timer_;  ///< a timeout of epoll_wait would program the hardware's timer at every sleep
  int error_ = 0;
  std::vector<Watcher*> watchers_;
  Watcher own_;
  std::multimap<TimePoint, std::function<void()>> alarms_;
  std::size_t next_ = 0;
  std::size_t count_ = 0;
  std::array<epoll_event, events_max> events_{};
};

}  // namespace meshmq::net
