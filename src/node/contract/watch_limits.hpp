#pragma once
// Limits of traces and per-topic metrics.

#include <cstddef>

#include "base/time.hpp"

namespace meshmq::node {

struct WatchLimits {
  std::size_t traces_max = 30;                     ///< trace.max_traces
  Duration duration = std::chrono::minutes(10);    ///< trace.duration: the default
  Duration duration_max = std::chrono::hours(24);  ///< trace.max_duration
  std::size_t topics_max = 512;                    ///< module.topic_metrics.max_topics

  friend bool operator==(const WatchLimits&, const WatchLimits&) = default;
};

}  // namespace meshmq::node
