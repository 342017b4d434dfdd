#pragma once
// A node's rates over the last seven days, and their stored form (docs/wire/history-v1.md).

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.hpp"
#include "rest/monitor/rate_history.hpp"

namespace meshmq::rest {

/// A ring with a slot for each minute of the week. Nothing expires by age, so a clock that is wrong for a
/// while costs only the slots that were written meanwhile. Pure. Thread rule: one owner.
class WeekHistory {
 public:
  static constexpr std::int64_t minute_ms = 60'000;
  static constexpr std::int64_t slots = std::int64_t{7} * 24 * 60;
  static constexpr std::size_t record_bytes = 52;
  static constexpr std::size_t file_bytes = slots * record_bytes;
  /// Encoded records by their offset in the file.
  using Records = std::map<std::size_t, std::string>;

  void record(const RatePoint& point, WallMillis at);
  /// `count` intervals of `minutes` each, from `first_minute` since 1970: the mean rates and the last sizes
  /// of each, or nothing if it has no samples.
  std::vector<std::optional<RatePoint>> points(std::int64_t first_minute, std::int64_t minutes,
                                               std::int64_t count) const;

  /// The records that have changed since the last call.
  Records take_unsaved();
  /// Returns the number of damaged records. They are skipped, and the next save clears them.
  std::size_t load(std::string_view file);

 private:
  struct Slot {
    std::int64_t minute = 0;
    std::uint32_t samples = 0;
    RatePoint point{};

    void add(const RatePoint& later, std::uint32_t weight);
    std::string encode() const;
    static std::optional<Slot> decode(std::string_view bytes);
  };
  std::map<std::int64_t, Slot> ring_;
  std::set<std::int64_t> unsaved_;
};

}  // namespace meshmq::rest
