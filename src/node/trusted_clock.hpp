#pragma once
// Decides whether the system clock can be trusted, and what the node's time is while it cannot.

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/log.hpp"
#include "base/node_time.hpp"
#include "base/time.hpp"

namespace meshmq::node {

/// What a node knows about the time besides its own clocks.
struct ClockEvidence {
  /// How far a running member's clocks are ahead of this node's time.
  struct Peer {
    WallMillis time = 0;    ///< its node time
    WallMillis system = 0;  ///< its system clock
  };
  std::vector<Peer> peers{};
  std::size_t members = 1;    ///< including this node and the stopped ones
  std::uint64_t cluster = 0;  ///< the ID, which a join changes
  bool is_restored = true;    ///< the stored sessions are loaded
  bool serves = true;         ///< clients may connect
};

/// Retention and expiry delete data for good, so one wrong reading of the system clock must not reach them.
/// The core therefore runs on node time.
///
/// Invariant: node time advances with the monotonic clock, and moves by more than clock_tolerance only in a
/// TimeStep that review() returns. It steps
/// - to a time that the system clocks of a majority of the members show,
/// - at a start, from the last time of the previous run to the earliest time that a peer confirms, or to the
///   system clock if it has to serve alone,
/// - at a join, to the time of the cluster.
///
/// Example: one of three clocks jumps a month ahead. Node time ignores that, and an alarm is raised. If a
/// second clock does the same, all nodes step, and their data keep their remaining lifetime.
///
/// Pure. Thread rule: one owner.
class TrustedClock {
 public:
  /// A clock drifts by less than this between two reviews.
  static constexpr WallMillis jump_min = 5000;
  /// After a jump, the system clock must be steady for this long before node time follows it.
  static constexpr Duration steady_time = std::chrono::seconds(10);
  /// A step this soon after a start sets the clock for the first time, so it is downtime for stored data.
  static constexpr Duration first_setting_time = std::chrono::minutes(5);
  /// A clock that stays behind the previous run, or that no peer comes to confirm, is then trusted.
  static constexpr Duration setting_wait = std::chrono::minutes(15);
  /// A member that has to serve alone counts a longer downtime only once it is confirmed.
  static constexpr WallMillis unconfirmed_downtime_max = 1'800'000;
  /// A delayed frame makes its sender look behind, by less than `delay_max` and not for `delay_time`.
  static constexpr WallMillis delay_max = 600'000;
  static constexpr Duration delay_time = std::chrono::seconds(30);
  /// 2020-01-01. A clock that shows an earlier date has not been set.
  static constexpr WallMillis earliest_date = 1'577'836'800'000;
  /// Beyond this number, the oldest period is forgotten, and its messages count the step as elapsed time.
  static constexpr std::size_t periods_max = 100;

  /// `image` is the last image() of the previous run, or empty. `system` is a reading of the machine's
  /// clocks, here and below.
  TrustedClock(std::string_view image, Now system, Logger log);

  /// Call with every tick, and after every event while awaits_peers().
  std::optional<TimeStep> review(const ClockEvidence& evidence, Now system);

  const TimeBase& base() const { return base_; }
  const NodeTime& time() const { return time_; }
  /// The node has started after a long downtime or with a clock that is ahead, and cannot tell which.
  bool awaits_peers() const { return is_unconfirmed_ && !is_behind_; }
  /// The text of the alarm; empty while the system clock is not in doubt.
  std::string doubt() const;
  /// To be stored regularly. An outdated image only makes data expire later.
  std::string image(Now system) const;

 private:
  /// The last time of the previous run, if the image is valid.
  std::optional<WallMillis> restore(std::string_view image);
  bool follows_system() const { return base_.tolerance >= 0; }
  WallMillis continued(Now system) const { return system.mono.time_since_epoch().count() + base_.offset; }
  void watch_system(Now system);
  void watch_members(const ClockEvidence& evidence, Now system);
  /// These return how far node time is to move, if at all. `own`: how far the system clock is ahead of it.
  std::optional<WallMillis> decide(const ClockEvidence& evidence, WallMillis own, Now system);
  std::optional<WallMillis> time_of_majority(const ClockEvidence& evidence, WallMillis own, Now system) const;
  bool may_follow_system(const ClockEvidence& evidence, WallMillis own, Now system) const;
  /// Whether data from before the start have stamps that are right, however wrong node time is.
  bool trusts_stored_stamps(Now system) const;
  bool defers_downtime() const { return time_.downtime.skipped != 0; }
  std::optional<WallMillis> confirm_downtime(ClockEvidence evidence, WallMillis own, Now system) const;
  /// Makes the step that `by` calls for, if any, and begins or ends NodeTime::downtime.
  std::optional<TimeStep> take(WallMillis by, bool is_guess, Now system);
  TimeStep step(WallMillis by, Now system);
  void add_period(const TimeStep& step);

  Logger log_;
  TimeBase base_;
  NodeTime time_;
  TimePoint started_;
  WallMillis started_at_ = 0;  ///< in node time
  /// As in TimeStep, while trusts_stored_stamps().
  WallMillis stamps_from_ = 0;
  WallMillis rows_from_ = 0;

  WallMillis system_offset_;  ///< the system clock minus monotonic time
  std::optional<TimePoint> jumped_at_;
  std::optional<TimePoint> apart_since_;  ///< a running member has had another node time since then
  std::optional<std::uint64_t> cluster_;

  bool is_alone_ = true;
  bool has_joined_ = false;      ///< and has not compared its time with the cluster's yet
  bool is_unconfirmed_ = false;  ///< node time continues that of the previous run, without the downtime
  bool is_behind_ = false;       ///< the system clock has shown an earlier time than that since the start
  bool is_backed_ = true;        ///< some member's system clock shows node time
  bool has_stamps_ = false;      ///< clients or peers may have brought data since the start
  bool has_converted_ = false;   ///< times of peers were converted, so old stamps may be wrong too
};

}  // namespace meshmq::node
