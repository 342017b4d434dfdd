#include "sinks/http_pacing.hpp"

#include <gtest/gtest.h>

namespace meshmq::sinks {
namespace {

TEST(RetryAfter, IsSecondsOrADate) {
  EXPECT_EQ(retry_after("30", 0).count(), 30'000);
  EXPECT_EQ(retry_after("Thu, 01 Jan 1970 00:01:00 GMT", 15'000).count(), 45'000);
  for (const char* header : {"", "-1", "soon", "3s", "Thu, 01 Jan 1970 00:00:01 GMT"})
    EXPECT_EQ(retry_after(header, 15'000).count(), 0) << header;
}

TEST(RequestSize, ShrinksAfterATimeoutAndRecovers) {
  RequestSize size(Duration(5000));
  size.note(160'000, Duration(10), false);
  EXPECT_EQ(size.limit(), RequestSize::bytes_max);
  size.note(160'000, Duration(5000), false);
  EXPECT_EQ(size.limit(), 20'000U);
  for (int i = 0; i < 10; ++i) size.note(size.limit(), Duration(10), true);
  EXPECT_EQ(size.limit(), RequestSize::bytes_max);
}

}  // namespace
}  // namespace meshmq::sinks
