#pragma once
// Node time: the wall time in Now. It is the system clock's unless node::TrustedClock doubts that clock.

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "base/time.hpp"

namespace meshmq {

/// Clocks that differ by no more than this show the same time, and a smaller jump needs no confirmation.
inline constexpr WallMillis clock_tolerance = 60'000;
/// A lower bound that every time satisfies.
inline constexpr WallMillis any_time = INT64_MIN;

/// Derives node time from a reading of the machine's clocks. Every thread applies it to every reading, so a
/// jump of the system clock reaches no event, even before the control thread has noticed it.
struct TimeBase {
  WallMillis offset = 0;  ///< node time minus monotonic time
  /// The system clock is used while it is this close to the time that `offset` gives; negative: never.
  WallMillis tolerance = INT64_MAX;

  Now at(Now system) const {
    const WallMillis continued = system.mono.time_since_epoch().count() + offset;
    const WallMillis distance = system.wall < continued ? continued - system.wall : system.wall - continued;
    return {system.mono, distance <= tolerance ? system.wall : continued};
  }
};

/// A jump of node time. What was stamped by the wrong time keeps its remaining lifetime. What was stored
/// before that counts the jump as downtime.
struct TimeStep {
  WallMillis by = 0;
  /// The stamps that the wrong time has given to messages and sessions.
  WallMillis from = any_time;
  WallMillis until = INT64_MAX;
  /// The same for rows of shared tables, by their hybrid logical clock, which never goes back.
  WallMillis rows_from = any_time;
  WallMillis offset = 0;  ///< TimeBase::offset after the step
  /// The peers need this long to report which sessions have continued without this node.
  Duration session_grace{};
  bool defers_downtime = false;  ///< see NodeTime::downtime
  bool is_small = false;         ///< within clock_tolerance, and in effect already

  /// Removes the rows that keep their remaining lifetime from a std::set, and returns them.
  template <class Set, class WrittenAt>
  Set take_moved(Set& rows, WrittenAt written_at) const {
    if (rows_from == any_time) return std::exchange(rows, {});
    Set moved;
    for (auto it = rows.begin(); it != rows.end();) {
      const auto row = it++;
      if (written_at(*row) >= rows_from) moved.insert(moved.end(), rows.extract(row));
    }
    return moved;
  }
};

/// What the checks of lifetimes need to know besides the time. Messages are immutable and may be on disk, so
/// a step does not rewrite their stamps: their age is corrected when it is needed.
struct NodeTime {
  /// Stamps from `from` to `until` were followed by steps that add up to `skipped`.
  struct Period {
    WallMillis from = 0;
    WallMillis until = 0;
    WallMillis skipped = 0;
  };
  std::vector<Period> periods{};  ///< oldest first; they may overlap
  /// The downtime that the clock shows, while no peer has confirmed it. It adds to the periods.
  Period downtime{};
  WallMillis system_ahead = 0;  ///< the system clock minus node time

  /// The part of the time since `stamp` that has not really passed.
  WallMillis skipped_since(WallMillis stamp) const {
    WallMillis most = 0;
    for (const Period& period : periods) {
      if (period.from <= stamp && stamp <= period.until) most = std::max(most, period.skipped);
    }
    return most + (stamp <= downtime.until ? downtime.skipped : 0);
  }
  /// The time against which the lifetime of something stamped at `stamp` is checked.
  WallMillis now_for(WallMillis stamp, WallMillis now) const { return now - skipped_since(stamp); }
  /// For deadlines whose stamps are unknown, but not before `earliest`: those up to the result have passed.
  WallMillis now_for_all_since(WallMillis earliest, WallMillis now) const {
    WallMillis result = now;
    for (const Period& period : periods) {
      if (earliest <= period.until + period.skipped)
        result = std::min(result, std::max(now - period.skipped, period.from));
    }
    return result - downtime.skipped;
  }
  /// Credentials expire by the later of both clocks, so that a doubt never extends them.
  WallMillis now_for_credentials(WallMillis now) const { return now + std::max<WallMillis>(system_ahead, 0); }
};

/// What the workers must know about a new TimeBase: before it takes effect, or after that if it goes back.
/// The other order would make their messages look expired for a moment.
struct TimeChange {
  NodeTime time{};
  std::optional<TimeStep> step{};

  bool goes_back() const { return step && step->by < 0; }
};

}  // namespace meshmq
