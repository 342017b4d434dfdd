#include "broker/streams/stream_address.hpp"

#include <gtest/gtest.h>

namespace meshmq::broker {

TEST(StreamAddress, AnAtSignInTheFilterIsNoOffset) {
  EXPECT_FALSE(parse_stream_address("$s/log"));
  const StreamAddress plain = parse_stream_address("$stream/log/a@b/#").value();
  EXPECT_EQ(plain.name, "log");
  EXPECT_FALSE(plain.offset);
  EXPECT_EQ(plain.filter, "a@b/#");
  EXPECT_EQ(parse_stream_address("$stream/log@-1h/a")->offset, "-1h");
}

TEST(StreamAddress, Offsets) {
  EXPECT_EQ(parse_stream_offset("earliest", 5000), 0U);
  EXPECT_EQ(parse_stream_offset("latest", 5000), stream_end);
  EXPECT_EQ(parse_stream_offset("17", 5000), 17U);
  EXPECT_EQ(parse_stream_offset("-2s", 5000), 3'000'000U);
  EXPECT_EQ(parse_stream_offset("-7d", 5000), 0U);
  for (const char* bad :
       {"", "-", "--1h", "-5", "1h", "+1", "soon", "9223372036854775807", "99999999999999999999"})
    EXPECT_FALSE(parse_stream_offset(bad, 5000)) << bad;
}

TEST(StreamAddress, AFilterMustStayWithinTheStream) {
  EXPECT_EQ(filter_within_stream("a/#", std::nullopt, ""), "a/#");
  EXPECT_EQ(filter_within_stream("a/#", std::nullopt, "a/"), "a/#");
  EXPECT_EQ(filter_within_stream("a/#", "+", "a/ann/"), "a/ann/+");
  EXPECT_FALSE(filter_within_stream("a/#", std::nullopt, "a/ann/"));
  for (const char* bad : {"", "#", "a/#", "+/b", "b/c", "a/b#"})
    EXPECT_FALSE(filter_within_stream("a/+", bad, "")) << bad;
  EXPECT_FALSE(filter_within_stream("#", "$SYS/#", ""));
}

}  // namespace meshmq::broker
