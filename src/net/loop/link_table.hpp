#pragma once
// The open forwarding links of one worker.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <unordered_map>

#include "base/time.hpp"
#include "net/io/poller.hpp"
#include "net/loop/forward_transport.hpp"
#include "node/worker.hpp"

namespace meshmq::net {

/// What the links need of their loop.
class LinkHost {
 public:
  /// The time of this turn; begins the turn if it has not begun.
  virtual Now turn() = 0;
  virtual node::Worker& worker() = 0;

 protected:
  ~LinkHost() = default;
};

/// Gives each link its id, hands its events to the worker, and destroys it when it is down and no call of its
/// own is under way. Thread rule: its worker.
class LinkTable {
 public:
  /// `link_bytes_max`: node::Config's; below half of it the worker is told that a link has drained.
  LinkTable(Poller& poller, LinkHost& host, std::size_t link_bytes_max);

  /// The id is valid at once; events begin in a later turn.
  node::LinkId add(std::unique_ptr<ForwardLink> link);
  /// Returns 0 for a link that is gone.
  std::size_t send(node::LinkId id, Gathered frame);
  void close(node::LinkId id);
  void begin_turn() { turn_read_ = 0; }
  /// Whether this iteration has read its share of input.
  bool turn_is_full() const { return turn_read_ >= turn_read_max; }
  bool has_read() const { return turn_read_ > 0; }
  void clear() { links_.clear(); }
  std::size_t size() const { return links_.size(); }

 private:
  struct Entry {
    node::LinkId id;
    std::unique_ptr<ForwardLink> link;
    Readiness watched{};
    bool pressed = false;  ///< more than the limit was waiting
    bool closed = false;   ///< the worker has not been notified yet
  };

  static constexpr std::size_t turn_read_max = 256 * 1024;

  Entry* find(node::LinkId id);
  void on_ready(node::LinkId id, Readiness ready);
  void tick(node::LinkId id);
  /// Watches for what the link needs now, or closes a broken one.
  void follow(Entry& entry);

  Poller& poller_;
  Poller::Watcher watcher_;
  LinkHost& host_;
  const std::size_t pressure_bytes_;
  std::unordered_map<node::LinkId, Entry> links_;
  std::uint32_t last_id_ = 0;
  std::size_t turn_read_ = 0;
};

}  // namespace meshmq::net
