#pragma once
// Divides the room in a node's store among its streams.

#include <algorithm>
#include <cstdint>
#include <numeric>
#include <vector>

namespace meshmq::node {

/// The size that no stream may exceed, so that all together grow by `room` at most, which may be negative.
/// The largest ones give way first.
inline std::uint64_t space_per_stream(std::vector<std::uint64_t> sizes, std::int64_t room) {
  const std::int64_t total =
      room + static_cast<std::int64_t>(std::accumulate(sizes.begin(), sizes.end(), std::uint64_t{0}));
  auto left = static_cast<std::uint64_t>(std::max<std::int64_t>(total, 0));
  std::ranges::sort(sizes, std::greater());
  for (; sizes.size() > 1 && sizes.back() <= left / sizes.size(); sizes.pop_back()) left -= sizes.back();
  return left / std::max<std::size_t>(sizes.size(), 1);
}

}  // namespace meshmq::node
