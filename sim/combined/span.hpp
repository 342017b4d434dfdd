#pragma once
// An interval of virtual time.

#include <cstdint>

#include "sim/scheduler.hpp"

namespace meshmq::sim {

struct Span {
  static constexpr Micros open = INT64_MAX / 2;

  Micros begin = 0;
  Micros end = open;

  bool overlaps(Span other) const { return begin <= other.end && other.begin <= end; }
  bool contains(Micros time) const { return overlaps({time, time}); }
  Span widened(Micros before, Micros after) const { return {begin - before, end + after}; }
};

}  // namespace meshmq::sim
