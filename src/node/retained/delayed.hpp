#pragma once
// Delayed publishes (EMQ X's `$delayed/<when>/<topic>`) of the whole cluster.

#include <cstddef>
#include <functional>
#include <list>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/log.hpp"
#include "base/time.hpp"
#include "mqtt/message.hpp"
#include "node/contract/config.hpp"
#include "node/tables/lww_rows.hpp"

namespace meshmq::node {

/// A message that is not due yet.
struct DelayedMessage {
  std::string id;  ///< 16 hexadecimal digits
  std::string node;
  WallMillis due = 0;
  mqtt::MessagePtr message;
};

/// A message's due time is by the clock of the node that accepted it.
struct TakersClocks {
  /// How far this node's clock is ahead of that one's.
  std::function<WallMillis(const std::string& node)> ahead_of = [](const std::string&) { return 0; };
  /// How far this node's clock is behind the fastest one.
  std::function<WallMillis()> behind = [] { return 0; };
};

/// Every node has all delayed messages, so that they outlive the node that accepted them. That node publishes
/// them; while it is unreachable, the first running node does. In a partition each side therefore publishes
/// its own copy, and each subscriber gets the message once. If a node fails while publishing, the message may
/// be published again. Thread rule: one owner.
class Delayed {
 public:
  /// How long past its due time a message is left to the node that accepted it.
  static constexpr Duration grace = std::chrono::seconds(3);
  /// After a start, a node waits this long for the others' rows: they may have published already.
  static constexpr Duration meeting_time = std::chrono::seconds(5);
  static constexpr Duration drain_time = std::chrono::seconds(1);

  /// Writes a row of rows() cluster-wide; an empty value deletes it.
  using Write = std::function<void(std::string_view key, std::string_view value, Now now)>;

  /// `config` must outlive it.
  Delayed(const Config& config, Write write, Logger log, Now started, TakersClocks clocks = {});

  LwwRows& rows() { return rows_; }

  /// Returns false if the table is full. An `admitted` message is stored even then.
  bool add(const mqtt::MessagePtr& message, WallMillis due, Now now, bool admitted = false);
  bool is_full() const { return config_.delayed_max != 0 && size() >= config_.delayed_max; }
  /// Publishes the messages that are due. `running_nodes` is sorted and includes this node; `alone`: there
  /// are no other members. Call at least every second.
  /// `outdated`: the rows may lack recent deletions, so whatever a peer may have published has to wait.
  using Publish = std::function<void(const mqtt::MessagePtr&, const std::string& key)>;
  void tick(const std::vector<std::string>& running_nodes, bool alone, const Publish& publish, Now now,
            bool outdated = false);
  /// Answer to Publish. The row is erased only if the message is `committed`; otherwise it is tried again.
  void published(const std::string& key, bool committed, Now now);
  /// Before this node stops or leaves: publishes nothing more until resume(). To be polled. True: no message
  /// is both published and still stored, which would make another node repeat it, or `drain_time` is over.
  bool suspend(Now now);
  void resume() { suspended_at_.reset(); }
  /// A member that runs behind a broken link or may be about to start, so its rows here may be outdated. Its
  /// messages are left to it.
  std::function<bool(const std::string& node)> is_expected_back = [](const std::string&) { return false; };
  /// A cheap test of whether tick() may have work.
  bool any_due(Now now) const;

  /// Messages that this node accepted since TimeStep::rows_from keep their remaining delay.
  /// Nothing is published until continue_clock_step() has returned true.
  void clock_stepped(const TimeStep& step);
  bool continue_clock_step(Budget& budget, Now now);

  /// Sorted by due time.
  Cursor<DelayedMessage> scan() const;
  std::vector<DelayedMessage> list() const { return all_rows(scan()); }
  /// False: there is none with this id.
  bool erase(std::string_view id, Now now);
  std::size_t size() const { return rows_.size(); }

 private:
  /// Keys that a clock step has taken out of `waiting_`. Some may have been deleted since.
  struct Unadjusted {
    WallMillis by = 0;
    std::set<std::string> keys;
  };
  void adjust(const std::string& key, WallMillis by, Now now);

  const Config& config_;
  const Write write_;
  Logger log_;
  LwwRows rows_;
  std::set<std::string> waiting_;     ///< keys of live rows: time, then id
  std::set<std::string> publishing_;  ///< of those: submitted, not yet committed
  std::set<std::string> refused_;     ///< of those: not tried again before retry_at_
  std::list<Unadjusted> unadjusted_;
  TimePoint retry_at_{};
  std::optional<TimePoint> suspended_at_;
  const TimePoint started_;
  const TakersClocks clocks_;
};

}  // namespace meshmq::node
