#pragma once
// Connections whose input does not wake the worker.

#include <functional>
#include <memory>

#include "base/time.hpp"
#include "net/connection/ack_rate.hpp"
#include "net/io/poller.hpp"

namespace meshmq::net {

/// A QoS 1 message wakes a worker twice, and unless the subscriber's session is durable, nothing waits for
/// the second time: its PUBACK. Subscribers that send nothing else are watched in a separate set. While it is
/// active, that set is polled when the worker is awake anyway. Otherwise it wakes the worker like any
/// descriptor.
/// Thread rule: its worker.
class DeferredAcks {
 public:
  /// An event-loop iteration polls the set after this time.
  static constexpr Duration usual{3};
  /// A timer polls the set after this time if there is no iteration.
  static constexpr Duration longest{15};

  /// `on_ready` receives the connections that poll() finds. `on_due` must call poll().
  DeferredAcks(Poller& poller, Poller::Handler on_ready, std::function<void()> on_due);

  /// Counts a read that brought nothing but acknowledgements.
  void note_read(TimePoint now);
  bool active() const { return active_; }
  bool due(TimePoint now) const { return active_ && now >= polled_at_ + usual; }
  /// Reports Poller::events_max connections at most, and returns their number.
  std::size_t poll(TimePoint now);
  /// Exists once the set has been active.
  Poller::Watcher& watcher() { return set_->watcher; }

 private:
  struct Set {
    explicit Set(Poller::Handler on_ready) : watcher(poller, std::move(on_ready)) {}

    Poller poller;
    Poller::Watcher watcher;
    Readiness watched{};  ///< by the worker's poller
  };

  bool set_waking(bool wakes);
  void set_timer();

  Poller& poller_;
  Poller::Handler on_ready_;
  std::function<void()> on_due_;
  Poller::Watcher set_watcher_;
  std::unique_ptr<Set> set_;
  AckRate rate_;
  TimePoint polled_at_{};
  bool active_ = false;
};

}  // namespace meshmq::net
