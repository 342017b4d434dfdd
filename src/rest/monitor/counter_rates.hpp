#pragma once
// The rates that EMQX 5 reports beside a counter.

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "base/time.hpp"

namespace meshmq::rest {

/// Thread rule: one owner.
class CounterRates {
 public:
  /// Per second.
  struct Rates {
    double current = 0;  ///< between the last two samples
    double peak = 0;
    double average = 0;  ///< moving, over about five minutes
  };

  /// A counter that is new or has fallen has started at 0. One that is missing is forgotten.
  void sample(const std::map<std::string, std::uint64_t>& counters, TimePoint now);
  Rates of(const std::string& name) const;

 private:
  struct Meter {
    Rates rates{};
    std::uint64_t count = 0;
    double window_s = 0;
  };

  std::map<std::string, Meter> meters_;
  std::optional<TimePoint> sampled_at_;
};

}  // namespace meshmq::rest
