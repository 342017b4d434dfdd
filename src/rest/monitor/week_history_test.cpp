#include "rest/monitor/week_history.hpp"

#include <gtest/gtest.h>

namespace meshmq::rest {
namespace {

class WeekHistoryTest : public testing::Test {
 protected:
  static constexpr std::int64_t start = 3000 * WeekHistory::slots;

  void record(std::int64_t minute, std::uint32_t value) {
    history_.record({.connections = value, .bytes_sent = static_cast<float>(value)},
                    (start + minute) * WeekHistory::minute_ms);
  }
  std::optional<RatePoint> at(std::int64_t minute) const { return history_.points(start + minute, 1, 1)[0]; }
  /// Returns the number of damaged records.
  std::size_t restart() {
    for (const auto& [offset, bytes] : history_.take_unsaved()) file_.replace(offset, bytes.size(), bytes);
    history_ = {};
    return history_.load(file_);
  }

  WeekHistory history_;
  std::string file_ = std::string(WeekHistory::file_bytes, '\0');
};

TEST_F(WeekHistoryTest, AnIntervalHasMeanRatesAndTheLastSizes) {
  record(0, 10);
  record(0, 20);
  EXPECT_EQ(restart(), 0U);
  record(0, 30);
  record(4, 4);
  const auto points = history_.points(start, 5, 2);
  EXPECT_FLOAT_EQ(points.at(0).value().bytes_sent, 16);
  EXPECT_EQ(points.at(0).value().connections, 4U);
  EXPECT_FALSE(points.at(1));
}

TEST_F(WeekHistoryTest, KeepsExactlySevenDays) {
  for (std::uint32_t minute = 0; minute <= WeekHistory::slots; ++minute) record(minute, minute);
  EXPECT_EQ(restart(), 0U);
  EXPECT_EQ(file_.size(), WeekHistory::file_bytes);
  EXPECT_FALSE(at(0));
  EXPECT_EQ(at(1).value().connections, 1U);
  EXPECT_FLOAT_EQ(at(WeekHistory::slots).value().bytes_sent, 10080);
  EXPECT_FALSE(at(WeekHistory::slots + 1));
}

TEST_F(WeekHistoryTest, AWrongClockDoesNotEraseIt) {
  record(0, 1);
  record(1'000'000, 2);
  record(-1'000'000, 3);
  record(1, 4);
  EXPECT_EQ(at(0).value().connections, 1U);
  EXPECT_EQ(at(1).value().connections, 4U);
}

TEST_F(WeekHistoryTest, DamageCostsOnlyItsRecordsAndIsReportedOnce) {
  for (const int minute : {0, 1, 2}) record(minute, 7);
  restart();
  file_[10] ^= 1;
  file_.resize(3 * WeekHistory::record_bytes - 1);
  EXPECT_EQ(restart(), 2U);
  EXPECT_FALSE(at(0) || at(2));
  EXPECT_EQ(restart(), 0U);
  EXPECT_EQ(at(1).value().connections, 7U);
}

}  // namespace
}  // namespace meshmq::rest
