#pragma once
// One listening socket on one worker's loop.

#include <sys/socket.h>

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "base/log.hpp"
#include "base/time.hpp"
#include "net/connection/listener_ledger.hpp"
#include "net/io/unique_fd.hpp"
#include "net/listeners/listener.hpp"
#include "net/loop/newcomer_share.hpp"
#include "net/loop/worker_loop.hpp"

namespace meshmq::net {

/// A bucket that fills with `rate` tokens a second and holds one second's worth. Thread rule: any; a lock per
/// accepted connection is nothing beside the connection itself.
class AcceptRate {
 public:
  /// A `rate` of 0 means no limit.
  explicit AcceptRate(std::uint32_t rate) : rate_(rate), millitokens_(capacity()) {}

  bool take(TimePoint now) {
    const std::lock_guard lock(mutex_);
    if (rate_ == 0) return true;
    const std::int64_t passed = std::clamp<std::int64_t>((now - last_).count(), 0, 1000);
    last_ = std::max(last_, now);
    millitokens_ = std::min(capacity(), millitokens_ + passed * rate_);
    if (millitokens_ < 1000) return false;
    millitokens_ -= 1000;
    return true;
  }
  void give_back() {
    const std::lock_guard lock(mutex_);
    millitokens_ = std::min(capacity(), millitokens_ + 1000);
  }
  /// How long to wait after take() has returned false.
  Duration pause() {
    const std::lock_guard lock(mutex_);
    return Duration(std::clamp<std::int64_t>(1000 / std::max(rate_, 1U), 5, 1000));
  }
  /// Changes the rate.
  void set(std::uint32_t rate) {
    const std::lock_guard lock(mutex_);
    rate_ = rate;
    millitokens_ = std::min(capacity(), millitokens_);
  }

 private:
  std::int64_t capacity() const { return std::int64_t{rate_} * 1000; }

  std::mutex mutex_;
  std::uint32_t rate_;
  std::int64_t millitokens_;
  TimePoint last_{};
};

/// What the acceptors of one listener have in common.
struct ListenerShared {
  explicit ListenerShared(ListenerOptions listener_options, Logger logger)
      : options(std::move(listener_options)),
        log(logger),
        connections_max(options.connections_max),
        rate(options.accepts_per_s_max) {
    ledger->name = options.name;
    ledger->send_timeout = options.send_timeout;
    ledger->handshake_timeout = options.handshake_timeout;
    ledger->zone = options.zone;
  }

  /// The options at the start; the two limits below may have changed since.
  const ListenerOptions options;
  Logger log;
  std::atomic<std::size_t> connections_max;
  AcceptRate rate;
  ListenerLedgerPtr ledger = ListenerLedgerPtr::adopt(new ListenerLedger);
};

/// Accepts a bounded number of clients per turn and gives them to its own worker. Out of descriptors for
/// clients or of memory, or over the rate: it pauses, the clients wait in the backlog. Over
/// `max_connections`: they are closed at once. Thread rule: its worker's; shared with the alarms that are
/// under way.
class Acceptor : public std::enable_shared_from_this<Acceptor> {
 public:
  Acceptor(WorkerLoop& loop, UniqueFd fd, std::shared_ptr<ListenerShared> shared);

  void start();
  void stop();

 private:
  enum class Outcome : std::uint8_t { accepted, empty, failed, over_rate, no_descriptors };

  void wait();
  void pause(Duration duration);
  void on_ready();
  Outcome accept_one(Now now);
  bool allowed(const sockaddr_storage& address, const std::string& peername);
  void admit(UniqueFd fd, std::string peername);
  /// Whether a client may have the next descriptor.
  bool has_descriptor(Now now);
  void report_failure(int error, Now now);
  bool may_log(Now now);

  static constexpr Duration failure_pause{200};

  WorkerLoop& loop_;
  UniqueFd fd_;
  std::shared_ptr<ListenerShared> shared_;
  std::optional<Poller::Watcher> watcher_;  ///< from start() to stop()
  Readiness watched_;
  bool scarce_ = false;  ///< the last descriptor available to clients is in use
  NewcomerShare share_;
  TimePoint log_next_{};
};

}  // namespace meshmq::net
