#include "server/process/heap_trimmer.hpp"

#include <gtest/gtest.h>

namespace meshmq::server {
namespace {

TEST(HeapTrimmer, RepeatsRarelyWhatIsCostlyAndBringsNothing) {
  EXPECT_EQ(pause_after_trim(Duration(0), 0), Duration(3'000));
  EXPECT_EQ(pause_after_trim(Duration(20), 4096), Duration(20'000));
  EXPECT_EQ(pause_after_trim(Duration(500), 0), Duration(60'000));
  EXPECT_EQ(pause_after_trim(Duration(500), 100'000'000), Duration(3'000));
}

}  // namespace
}  // namespace meshmq::server
