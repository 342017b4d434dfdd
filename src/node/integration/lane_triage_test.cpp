#include "node/integration/lane_triage.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <numeric>

namespace meshmq::node {
namespace {

/// The test plays the lane, and a destination that stops at the first failure, as a database does.
class LaneTriageTest : public ::testing::Test {
 protected:
  using Ids = std::vector<std::uint64_t>;
  using enum rule::Outcome;

  static Ids range(std::uint64_t first, std::uint64_t last) {
    Ids ids(last - first + 1);
    std::iota(ids.begin(), ids.end(), first);
    return ids;
  }

  /// Ids count from 1.
  void queue(int count, const std::string& client = "a", std::string_view action = "post",
             std::string_view columns = "") {
    std::string payload;
    rule::RecordWriter(payload, "rule", action, columns).add("field");
    for (int i = 0; i < count; ++i)
      lane_.push_back(mqtt::Message::make({.topic = "lane",
                                           .payload = payload,
                                           .publisher = client,
                                           .qos = mqtt::QoS::at_least_once,
                                           .id = ++last_id_}));
  }

  void answer_up_to(std::uint64_t last, rule::Outcome outcome) {
    answer = [=](std::uint64_t id) { return id <= last ? outcome : written; };
  }

  void run(int seconds) {
    for (const TimePoint end = now_ + std::chrono::seconds(seconds); now_ < end; now_ += Duration(250)) {
      while (step()) continue;
    }
  }

  SinkPolicy policy{.is_orphan = [](const mqtt::Message&) { return false; }};
  SinkEvidence evidence;
  LaneTriage triage{policy, evidence};
  std::function<rule::Outcome(std::uint64_t)> answer;
  Ids arrived;
  Ids dead;
  std::size_t attempts = 0;
  std::vector<broker::ParkRequest> parked;

  void unpark(broker::Attempts history) { triage.add({parked.back().records, {history}}, parked.size()); }

 private:
  bool step() {
    if (!lane_.empty() && triage.ask_for_more()) {
      for (std::size_t i = 0; i < policy.options.batch_size && !lane_.empty(); ++i, lane_.pop_front())
        triage.add({{lane_.front()}}, parked.size());
    }
    const std::optional<SinkWrite> write = triage.next(now_);
    if (write) triage.settle(write->serial, offer(*write), now_);
    const LaneTriage::Settled settled = triage.take_settled();
    for (const mqtt::MessagePtr& record : settled.written) arrived.push_back(record->id());
    for (const SetAside& one : settled.set_aside) dead.push_back(one.record->id());
    parked.insert(parked.end(), settled.parked.begin(), settled.parked.end());
    return write.has_value();
  }

  rule::BatchResult offer(const SinkWrite& write) {
    rule::BatchResult result;
    for (std::size_t i = 0; i < write.records.size(); ++i) {
      ++attempts;
      const rule::Outcome outcome = result.outcomes.emplace_back(answer(write.records[i]->id()));
      const bool skips = outcome == failed && !write.skippable.empty() && write.skippable[i];
      if (outcome != written && outcome != rejected && !skips) break;
    }
    return result;
  }

  std::deque<mqtt::MessagePtr> lane_;
  std::uint64_t last_id_ = 0;
  TimePoint now_{std::chrono::hours(1)};
};

TEST_F(LaneTriageTest, SetsAsideFewRejectedRecordsWithoutAnotherAttempt) {
  answer = [](std::uint64_t id) { return id % 2 == 0 ? rejected : written; };
  queue(4);
  run(2);
  EXPECT_EQ(arrived, (Ids{1, 3}));
  EXPECT_EQ(dead, (Ids{2, 4}));
  EXPECT_EQ(attempts, 4U);
  EXPECT_FALSE(triage.is_failing());
}

TEST_F(LaneTriageTest, KeepsTheBacklogAndItsOrderWhileEverythingFails) {
  for (const rule::Outcome outcome : {retry, rejected, failed, overloaded}) {
    const std::size_t before = arrived.size();
    answer_up_to(UINT64_MAX, outcome);
    queue(600);
    run(5);
    attempts = 0;
    run(60);
    EXPECT_LE(attempts, 2 * 60U);
    EXPECT_TRUE(triage.is_failing());
    answer_up_to(0, outcome);
    run(2);
    EXPECT_EQ(arrived, range(1, before + 600));
    EXPECT_FALSE(triage.is_failing());
  }
}

TEST_F(LaneTriageTest, OtherClientsPassAFailingRecordAndItsOwnClientWaits) {
  answer_up_to(1, failed);
  queue(3);
  queue(1000, "b");
  run(2);
  EXPECT_EQ(arrived, range(4, 1003));
  EXPECT_FALSE(triage.is_failing());
  arrived.clear();
  run(12);
  EXPECT_EQ(dead, Ids{});
  run(4);
  EXPECT_EQ(dead, Ids{1});
  EXPECT_EQ(arrived, (Ids{2, 3}));
}

TEST_F(LaneTriageTest, ABriefFailureOfOneRecordCostsNothing) {
  answer_up_to(1, failed);
  queue(2);
  queue(1, "b");
  run(3);
  answer_up_to(0, failed);
  run(2);
  EXPECT_EQ(arrived, (Ids{3, 1, 2}));
}

TEST_F(LaneTriageTest, TheOnlyClientGetsPastItsFailingRecordsInOrder) {
  answer = [](std::uint64_t id) { return id % 10 == 1 ? failed : written; };
  queue(1000);
  run(23);
  EXPECT_EQ(dead.size(), 100U);
  EXPECT_EQ(arrived.size(), 900U);
  EXPECT_TRUE(std::ranges::is_sorted(arrived));
}

TEST_F(LaneTriageTest, ABrokenActionDoesNotHoldUpAnother) {
  answer = [](std::uint64_t id) { return id % 2 == 1 ? failed : written; };
  for (int client = 0; client < 400; ++client) {
    queue(1, std::to_string(client), "broken");
    queue(1, std::to_string(client));
  }
  run(29);
  EXPECT_EQ(dead, Ids{});
  run(16);
  EXPECT_EQ(dead.size(), 400U);
  EXPECT_EQ(arrived.size(), 400U);
}

TEST_F(LaneTriageTest, FindsTheGoodRecordsBehindALongRunOfBadOnes) {
  answer_up_to(1500, rejected);
  queue(1600);
  run(20);
  EXPECT_EQ(dead.size(), 1500U);
  EXPECT_EQ(arrived.size(), 100U);
}

TEST_F(LaneTriageTest, RejectionsOfEverythingEndAsDeadLettersAfterRejectAfter) {
  policy.options.reject_after = std::chrono::seconds(30);
  answer_up_to(100, rejected);
  queue(100);
  run(29);
  EXPECT_EQ(dead, Ids{});
  run(3);
  EXPECT_EQ(dead, range(1, 100));
}

TEST_F(LaneTriageTest, OtherFailuresOutlastRejectAfterUnlessTheActionIsGone) {
  policy.options.reject_after = std::chrono::seconds(30);
  answer_up_to(100, failed);
  queue(100);
  run(60);
  EXPECT_EQ(dead, Ids{});
  policy.is_orphan = [](const mqtt::Message&) { return true; };
  run(3);
  EXPECT_EQ(dead, range(1, 100));
}

TEST_F(LaneTriageTest, AnOutageOfOneKeyParksItUntilItHasLastedADay) {
  answer_up_to(1, unavailable);
  queue(3);
  queue(2, "b");
  run(1);
  EXPECT_EQ(arrived, (Ids{4, 5}));
  EXPECT_EQ(parked.at(0).records.size(), 3U);
  run(24 * 3600 - 10);
  queue(1, "b");
  run(1);
  unpark({.deliveries = 99});
  run(10);
  EXPECT_EQ(parked.at(1).delay, KeyRetries::delay_max);
  EXPECT_FALSE(triage.is_failing());
  unpark(parked.at(1).attempts);
  run(40);
  EXPECT_EQ(dead, Ids{1});
  EXPECT_EQ(arrived, (Ids{4, 5, 6, 2, 3}));
}

TEST_F(LaneTriageTest, AfterGiveUpAfterTheNextRecordOfTheOnlyKeyDecides) {
  policy.options.give_up_after = std::chrono::seconds(30);
  answer_up_to(3, unavailable);
  queue(1);
  run(31);
  unpark(parked.at(0).attempts);
  run(1);
  EXPECT_TRUE(parked.at(1).resumes);
  queue(2);
  run(600);
  EXPECT_EQ(dead, Ids{}) << "an outage of everything proves nothing";
  answer_up_to(1, unavailable);
  run(90);
  EXPECT_EQ(dead, Ids{1});
  EXPECT_EQ(arrived.size(), 2U);
}

TEST_F(LaneTriageTest, EachRecordOfAKeyHasItsOwnGiveUpAfter) {
  policy.default_give_up_after = std::chrono::seconds(30);
  answer_up_to(1, unavailable);
  queue(2);
  run(31);
  answer = [](std::uint64_t id) { return id == 2 ? unavailable : written; };
  unpark(parked.at(0).attempts);
  run(1);
  EXPECT_EQ(parked.at(1).records.at(0)->id(), 2U);
}

TEST_F(LaneTriageTest, ABatchInTransitLosesTheRecordsThatTheWorkerParks) {
  answer_up_to(1, unanswered);
  queue(2);
  run(1);
  triage.add({{parked.at(0).records.at(1)}}, 0);
  run(2);
  EXPECT_EQ(arrived, Ids{});
}

TEST_F(LaneTriageTest, BeyondTheRecordsForComparisonAFailingClientIsParked) {
  answer_up_to(LaneTriage::records_max, failed);
  queue(LaneTriage::records_max);
  queue(1, "b");
  run(4);
  EXPECT_EQ(arrived, Ids{LaneTriage::records_max + 1});
  EXPECT_EQ(parked.at(0).shown.name, "a");
}

TEST_F(LaneTriageTest, FallbacksDoNotWait) {
  answer_up_to(100, rejected);
  queue(100, "a", "post", "{}");
  run(1);
  EXPECT_EQ(dead, range(1, 100));
}

TEST_F(LaneTriageTest, ASuccessAtTheStartOfAnOutageProvesNothing) {
  answer = [](std::uint64_t id) { return id == 2 ? written : failed; };
  for (const char* client : {"a", "b", "c"}) queue(1, client);
  run(60);
  EXPECT_EQ(dead, Ids{});
  EXPECT_TRUE(triage.is_failing());
}

TEST_F(LaneTriageTest, WithoutRoomForDeadLettersARecordWaitsForItsCorrection) {
  policy.dead_letters_full = true;
  queue(1);
  queue(5, "b");
  answer_up_to(1, rejected);
  run(600);
  EXPECT_EQ(arrived, range(2, 6));
  answer_up_to(0, rejected);
  unpark(parked.at(0).attempts);
  run(2);
  EXPECT_EQ(arrived.back(), 1U);
  EXPECT_TRUE(dead.empty());
}

}  // namespace
}  // namespace meshmq::node
