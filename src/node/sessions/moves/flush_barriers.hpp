#pragma once
// Detects that all messages which were matched with older routes have arrived.

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "base/log.hpp"
#include "base/time.hpp"
#include "cluster/cluster.hpp"
#include "node/contract/config.hpp"
#include "node/contract/control_part.hpp"
#include "node/contract/messages.hpp"
#include "node/contract/ports.hpp"

namespace meshmq::node {

/// In a round, every worker of every running node sends a barrier along the path of messages. Requests made
/// meanwhile share the next round, which begins when this one has passed or is overdue. An overdue round may
/// still pass, or never (a node hangs): callers have their own time-outs. Wire form: docs/wire/forward-v1.md.
/// Pure. Thread rule: one owner (the control thread).
class FlushBarriers final : public ControlPart {
 public:
  /// The minimum between the starts of two rounds; the clock's resolution.
  static constexpr Duration interval{1};
  static constexpr Duration barrier_timeout{200};

  FlushBarriers(const Config& config, ControlPorts& ports, cluster::Cluster& cluster, Logger log)
      : config_(config), ports_(ports), cluster_(cluster), log_(log) {}

  /// Called with a completed round, which also covers earlier ones.
  std::function<void(std::uint64_t round)> on_passed;

  /// Returns the round that covers everything sent before now.
  std::uint64_t ask() {
    asked_ = true;
    return last_ + 1;
  }
  bool has_passed(std::uint64_t round) const { return round <= passed_; }
  Duration timeout() const { return config_.replay_wait; }
  /// A FlushWait has ended before this round passed.
  void note_timeout(std::uint64_t round);
  /// See SessionMovesPorts::barrier_is_overdue().
  void announce_overdue();
  Logger log() const { return log_; }
  std::uint64_t timeouts() const { return timeouts_; }
  void handle(const FlushBarrierPassed& m, Now now);
  void handle(const FlushBarrierWanted&, Now) { ask(); }
  void peer(const PeerEvent& event, Now now) override;
  void write_rows(Now now) override;
  /// Another node asks.
  FrameOwner frames() const override { return FrameOwner::flush_barriers; }
  void frame(const std::string& node, std::string_view bytes, Now now) override;

 private:
  void begin(Now now);
  void end_if_passed();

  const Config& config_;
  ControlPorts& ports_;
  cluster::Cluster& cluster_;
  const Logger log_;
  std::uint64_t timeouts_ = 0;
  bool asked_ = false;
  std::uint64_t last_ = 0;
  std::uint64_t passed_ = 0;
  TimePoint begun_{};
  /// By round and node: the local workers that still miss one of its barriers.
  std::map<std::uint64_t, std::map<std::string, std::uint16_t, std::less<>>> waiting_;
};

/// [cluster.replay_wait] Waits, for a limited time, until everything that running nodes have buffered for
/// this one has arrived.
class FlushWait {
 public:
  explicit FlushWait(FlushBarriers& barriers) : barriers_(barriers) {}

  /// To be polled. The first call begins a wait, and so does the one after it has returned true.
  bool is_over(Now now);

 private:
  FlushBarriers& barriers_;
  std::uint64_t round_ = 0;
  TimePoint since_{};
};

}  // namespace meshmq::node
