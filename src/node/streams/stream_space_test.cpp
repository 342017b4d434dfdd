#include "node/streams/stream_space.hpp"

#include <gtest/gtest.h>

#include "node/sessions/store/free_space.hpp"

namespace meshmq::node {

TEST(StreamSpace, TheLargestStreamsGiveWayFirst) {
  EXPECT_EQ(space_per_stream({10, 100}, 50), 150U);
  EXPECT_EQ(space_per_stream({10, 100, 80}, -10), 90U);
  EXPECT_EQ(space_per_stream({10, 100, 80}, -100), 40U);
  EXPECT_EQ(space_per_stream({10, 100}, -200), 0U);
}

TEST(StreamSpace, StreamsAreTrimmedBeforePublishersAreRefused) {
  for (std::uint64_t bytes = 0; bytes <= FreeSpace::plenty; bytes += FreeSpace::megabyte) {
    const FreeSpace space{bytes, false};
    EXPECT_LE(space.needed_for(space.backlog_max_with_streams()) / 4 * 5, bytes);
  }
  EXPECT_EQ(FreeSpace().backlog_max_with_streams(), UINT64_MAX);
}

}  // namespace meshmq::node
