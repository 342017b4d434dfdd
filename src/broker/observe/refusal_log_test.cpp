#include "broker/observe/refusal_log.hpp"

#include <gtest/gtest.h>

namespace meshmq::broker {
namespace {

class RefusalLogTest : public ::testing::Test, public LogSink {
 protected:
  bool enabled(LogLevel) const override { return true; }
  void write(LogLevel, std::string_view text, const LogContext&) override { logged.emplace_back(text); }
  void advance(int seconds) {
    now = {now.mono + std::chrono::seconds(seconds), now.wall + WallMillis{seconds} * 1000};
    refusals.tick(now);
  }
  void deny(const std::string& client, const std::string& topic, std::uint64_t inputs = 0) {
    refusals.add({RefusalKind::publish, client, {}, "h:1", topic}, inputs, [&] {
      ++searches;
      return fmt::format("rule {}", inputs);
    });
  }

  RefusalLog refusals{Logger(this)};
  std::vector<std::string> logged;
  std::uint32_t searches = 0;
  Now now{};
};

TEST_F(RefusalLogTest, RepeatsShareARecordALineAndASearch) {
  for (int i = 0; i < 1000; ++i) deny("a", "t");
  EXPECT_EQ(logged, std::vector<std::string>{"client 'a' (h:1) cannot publish to 't': rule 0"});
  EXPECT_EQ(searches, 1U);
  advance(60);
  deny("a", "t");
  const auto records = refusals.list("a");
  ASSERT_EQ(records.size(), 1U);
  EXPECT_EQ(records[0].count, 1001U);
  EXPECT_EQ(records[0].last_at - records[0].first_at, 60'000);
  EXPECT_EQ(logged.size(), 2U);
}

TEST_F(RefusalLogTest, ChangedRulesAreSearchedAtOnce) {
  deny("a", "t", 1);
  deny("a", "t", 2);
  EXPECT_EQ(refusals.list("a").at(0).reason, "rule 2");
}

TEST_F(RefusalLogTest, AClientWithManyTopicsLeavesRoomForOthers) {
  for (int i = 0; i < 1000; ++i) deny("noisy", std::to_string(i));
  EXPECT_EQ(searches, RefusalLog::new_records_per_client_second + 1);
  EXPECT_EQ(logged.size(), RefusalLog::lines_per_client_minute);
  EXPECT_EQ(refusals.list("noisy").size(), RefusalLog::records_per_client);
  deny("quiet", "t");
  EXPECT_EQ(refusals.list("quiet").size(), 1U);
  advance(1);
  EXPECT_TRUE(logged.back().starts_with("983 refusals")) << logged.back();
}

TEST_F(RefusalLogTest, ManyClientsDisplaceOnlyTheOldestOfTheirKind) {
  refusals.add({RefusalKind::connect, "locked-out"}, "wrong password");
  for (std::size_t i = 0; i <= RefusalLog::records_max; ++i) {
    advance(1);
    deny(std::to_string(i), "t");
  }
  EXPECT_TRUE(refusals.list("0").empty());
  EXPECT_EQ(refusals.list("1").size(), 1U);
  EXPECT_EQ(refusals.list("locked-out").size(), 1U);
  EXPECT_EQ(refusals.list({}).size(), refusals_listed_max);
}

TEST_F(RefusalLogTest, AFloodOfClientsCostsFewSearchesAndHidesNoFailedLogin) {
  for (int i = 0; i < 1000; ++i) deny(std::to_string(i), "t");
  EXPECT_EQ(searches, RefusalLog::new_records_per_second);
  logged.clear();
  for (int i = 0; i < 1000; ++i) refusals.add({RefusalKind::connect, std::to_string(i)}, "wrong password");
  EXPECT_EQ(logged.size(), 1000U);
}

TEST_F(RefusalLogTest, ALongIdIsShortenedAndFoundInBothForms) {
  const std::string text(60'000, 'x');
  refusals.add({RefusalKind::publish, text, text, "h:1", text}, text);
  const RefusalRecord record = refusals.list(text).at(0);
  EXPECT_LT((record.client_id + record.username + record.topic + record.reason).size(), 1280U);
  EXPECT_EQ(refusals.list(record.client_id).size(), 1U);
}

}  // namespace
}  // namespace meshmq::broker
