#pragma once
// What became of the logins that needed a password check; admin/monitor/counter_rows.hpp describes each.

#include <cstdint>

namespace meshmq::node {

struct PasswordCounters {
  std::uint64_t matched = 0;
  std::uint64_t mismatched = 0;
  std::uint64_t reused = 0;
  std::uint64_t dropped = 0;
  std::uint64_t refused = 0;
  std::uint64_t cache_hits = 0;
  std::uint64_t cache_full = 0;
};

}  // namespace meshmq::node
