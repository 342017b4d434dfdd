// A LaneTriage between a lane that parks keys, and a destination that fails in arbitrary ways.

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <random>
#include <set>

#include "node/integration/lane_triage.hpp"

namespace meshmq::node {
namespace {

struct RefusalScene {
  using enum rule::Outcome;
  using Ids = std::set<std::uint64_t>;
  struct Key {
    std::deque<mqtt::MessagePtr> waiting{};
    broker::Attempts attempts{};
    TimePoint due{};
    bool is_parked = false;
    Ids open{};  ///< neither written nor set aside
  };

  static mqtt::MessagePtr record_of(const std::string& client, std::uint64_t id) {
    std::string payload;
    rule::RecordWriter(payload, "rule", "post", "").add("field");
    return mqtt::Message::make({.topic = "lane",
                                .payload = payload,
                                .publisher = client,
                                .qos = mqtt::QoS::at_least_once,
                                .id = id});
  }
  Key& key_of(const mqtt::MessagePtr& record) { return keys[rule::order_of(*record)]; }

  /// Ids count from 1.
  void queue(const std::string& client, std::size_t count = 1) {
    for (; count != 0; --count) {
      const mqtt::MessagePtr record = record_of(client, ++last_id);
      key_of(record).waiting.push_back(record);
      key_of(record).open.insert(last_id);
    }
  }

  void run(int seconds) {
    for (const TimePoint end = now + std::chrono::seconds(seconds); now < end; now += Duration(100)) {
      for (; !slow.empty() && slow.front().first <= now; slow.pop_front()) finish(slow.front().second);
      triage.set_aside_skipped();
      const bool asks = triage.ask_for_more();
      commit();
      if (asks) lend();
      commit();
      const std::optional<SinkWrite> write = triage.next(now);
      if (write) begin(*write);
    }
  }

  void lend() {
    broker::LentRecords lent;
    for (auto& [id, key] : keys) {
      if (key.due > now || (key.is_parked && !triage.wants_retries())) continue;
      key.is_parked = key.attempts.deliveries != 0;
      for (int left = key.is_parked ? 1 : 10; left > 0 && !key.waiting.empty();
           --left, key.waiting.pop_front()) {
        lent.records.push_back(key.waiting.front());
        lent.attempts.push_back(std::exchange(key.attempts, {}));
      }
      if (key.is_parked) key.due = TimePoint::max();
    }
    triage.add(std::move(lent), parks);
  }

  void commit() {
    const auto resume = [](Key& key) {
      if (key.due == TimePoint::max()) key.due = {};
    };
    const LaneTriage::Settled settled = triage.take_settled();
    for (const mqtt::MessagePtr& record : settled.written) resume(key_of(record));
    for (const SetAside& one : settled.set_aside) {
      dead.insert(one.record->id());
      key_of(one.record).open.erase(one.record->id());
      resume(key_of(one.record));
    }
    for (const broker::ParkRequest& request : settled.parked) {
      ++parks;
      Key& key = keys[request.key];
      key.waiting.insert(key.waiting.begin(), request.records.begin(), request.records.end());
      if (!request.records.empty()) key.attempts = request.attempts;
      key.is_parked = true;
      request.resumes ? resume(key) : void(key.due = request.delay ? now + *request.delay : TimePoint::max());
    }
  }

  void begin(const SinkWrite& write) {
    sizes.push_back(write.records.size());
    if (!write.may_detach || !is_slow()) return finish(write);
    slow.emplace_back(now + delay, write);
    triage.settle(write.serial, {.running = std::vector(write.records.size(), true)}, now);
  }

  void finish(const SinkWrite& write) {
    std::vector<std::uint64_t> ids;
    for (const mqtt::MessagePtr& record : write.records) ids.push_back(record->id());
    // Only an operator's skip may change a kept batch.
    if (write.batch_failures != UINT32_MAX) {
      EXPECT_EQ(kept.erase(ids) != 0, write.is_repetition);
    }
    const bool is_lost = ids.size() > 1 && !write.was_parked && loses_request();
    if (is_lost) kept.insert(ids);
    const rule::BatchResult lost{.outcomes = {retry}, .kept_together = std::vector(ids.size(), true)};
    triage.settle(write.serial, is_lost ? lost : offer(write), now);
    commit();
  }

  rule::Outcome answer(const mqtt::MessagePtr& record) const {
    return errors.contains(record->id()) ? errors.at(record->id()) : written;
  }

  /// `retry` and `overloaded` refuse the whole write, without naming a record.
  rule::BatchResult offer(const SinkWrite& write) {
    rule::BatchResult result{.outcomes = {too_large}, .refusal = rule::BatchResult::Rejection{0, "refused"}};
    if (write.records.size() > size_max) return result;
    for (const mqtt::MessagePtr& record : write.records) {
      result.outcomes[0] = answer(record);
      if (result.outcomes[0] == retry || result.outcomes[0] == overloaded) return result;
    }
    result = {};
    for (std::size_t i = 0; i < write.records.size(); ++i) {
      const rule::Outcome outcome = result.outcomes.emplace_back(answer(write.records[i]));
      outcome == written ? store(write.records[i]) : result.rejections.push_back({i, "failed"});
      const bool skips = outcome == failed && !write.skippable.empty() && write.skippable[i];
      if (outcome != written && outcome != rejected && !skips) break;
    }
    return result;
  }

  void store(const mqtt::MessagePtr& record) {
    Ids& open = key_of(record).open;
    const auto first_good =
        std::ranges::find_if(open, [this](std::uint64_t id) { return !errors.contains(id); });
    EXPECT_EQ(first_good == open.end() ? 0 : *first_good, record->id()) << "repeated, or out of order";
    open.erase(record->id());
    ++arrived;
  }

  BlockingReply ask(BlockingRequest::Action action, std::optional<std::string> client = {}) {
    BlockingReply reply;
    triage.handle({action, std::move(client)}, reply);
    return reply;
  }

  std::map<std::uint64_t, rule::Outcome> errors;
  std::size_t size_max = SIZE_MAX;
  rule::Outcome too_large = retry;
  std::function<bool()> is_slow = [] { return false; };
  std::function<bool()> loses_request = [] { return false; };
  Duration delay{2000};

  SinkPolicy policy{.is_orphan = [](const mqtt::Message&) { return false; }};
  SinkEvidence evidence;
  LaneTriage triage{policy, evidence};
  std::map<broker::OrderingKey, Key> keys;
  std::deque<std::pair<TimePoint, SinkWrite>> slow;
  std::vector<std::size_t> sizes;
  std::set<std::vector<std::uint64_t>> kept;  ///< the batches that must be repeated unchanged
  Ids dead;
  std::size_t arrived = 0;
  std::uint64_t parks = 0;
  std::uint64_t last_id = 0;
  TimePoint now{std::chrono::hours(1)};
};

void run_arbitrary_errors(unsigned seed) {
  using enum rule::Outcome;
  constexpr rule::Outcome kinds[] = {retry, overloaded, rejected, failed, unanswered, unavailable};
  std::mt19937 random(seed);
  RefusalScene scene;
  if (random() % 2 == 0) scene.size_max = 1 + random() % 20;
  scene.too_large = kinds[random() % 2];
  scene.is_slow = [&random, percent = random() % 3 * 20] { return random() % 100 < percent; };
  if (seed > 200) scene.loses_request = [&random] { return random() % 3 == 0; };
  const rule::Outcome of_first_key = kinds[random() % 6];
  for (int i = 0; i < 120; ++i) {
    const auto key = random() % 12;
    scene.queue(std::to_string(key));
    if (key == 0 || random() % 30 == 0)
      scene.errors[scene.last_id] = key == 0 ? of_first_key : kinds[random() % 6];
  }
  const auto is_done = [&](const auto& one) {
    return one.second.open.empty() || scene.errors.contains(*one.second.open.begin());
  };
  for (int second = 0; second < 40 || !std::ranges::all_of(scene.keys, is_done); ++second) {
    ASSERT_LT(second, 600) << "a key waits although its first record would be accepted";
    // Without anything to compare with, a probe may overtake records of its key.
    if (second < 40 || second % 2 == 0) scene.queue("steady");
    scene.run(1);
  }
  for (const std::uint64_t id : scene.dead) EXPECT_TRUE(scene.errors.contains(id)) << id;
  for (int second = 0; scene.arrived + scene.dead.size() != scene.last_id; ++second) {
    ASSERT_LT(second, 600) << "an operator cannot get past a record";
    scene.ask(BlockingRequest::Action::skip);
    scene.run(1);
  }
  EXPECT_EQ(scene.ask(BlockingRequest::Action::show).count, 0U);
}

TEST(LastingRefusals, WhatIsAcceptedAloneArrivesOnceAndInOrderUnlessItsKeyIsBlocked) {
  for (unsigned seed = 1; seed <= 300 && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    run_arbitrary_errors(seed);
  }
}

class LastingRefusalsTest : public ::testing::Test, public RefusalScene {};

TEST_F(LastingRefusalsTest, ABatchStaysSmallWhileThatHelpsAndThenGrowsAgain) {
  size_max = 5;
  queue("a", 2000);
  run(20);
  EXPECT_LT(std::ranges::count(sizes, 10U) * 8, std::ranges::count(sizes, 5U));
  size_max = SIZE_MAX;
  run(3);
  EXPECT_EQ(sizes.back(), 10U);
}

TEST_F(LastingRefusalsTest, OtherKeysPassASlowWriteAndItsOwnKeyIsParkedBeyondTheLimit) {
  delay = std::chrono::seconds(20);
  is_slow = [this] { return sizes.size() == 1; };
  queue("a", 2 * DetachedWrites::waiting_max);
  run(1);
  queue("b", 5);
  run(15);
  EXPECT_EQ(arrived, 5U);
  EXPECT_EQ(parks, 1U);
  EXPECT_TRUE(triage.has_running_writes());
  run(20);
  EXPECT_EQ(arrived, last_id);
}

TEST_F(LastingRefusalsTest, OnlyTheKeysOfAKeptBatchWaitForItsRepetition) {
  loses_request = [] { return true; };
  queue("a", 2);
  run(1);
  queue("a");
  queue("b");
  run(5);
  EXPECT_EQ(arrived, 1U);
  loses_request = [] { return false; };
  run(2);
  EXPECT_EQ(arrived, 4U);
  EXPECT_TRUE(kept.empty());
}

TEST_F(LastingRefusalsTest, AKeyThatPausesTheSinkAgainYieldsToABacklogForFourPauses) {
  errors = {{1, unavailable}};
  queue("a");
  run(1);
  errors.clear();
  evidence.note_pause(true, false, std::chrono::seconds(2), now);
  queue("b", 2000);
  run(10);
  EXPECT_EQ(ask(BlockingRequest::Action::show).count, 1U);
  run(1);
  EXPECT_EQ(ask(BlockingRequest::Action::show).count, 0U);
}

TEST_F(LastingRefusalsTest, ADeadLetterDoesNotEndTheRetriesOfOtherKeys) {
  errors = {{1, failed}, {3, failed}};
  queue("a", 2);
  run(30);
  queue("b");
  queue("c");
  run(3);
  errors.clear();
  run(3);
  EXPECT_EQ(dead, Ids{1});
  EXPECT_EQ(arrived, 3U);
}

TEST_F(LastingRefusalsTest, TheOnlyKeyPassesAnUnansweredRecordAfterGiveUpAfter) {
  policy.options.give_up_after = std::chrono::seconds(30);
  errors = {{1, unanswered}};
  queue("a", 3);
  run(29);
  EXPECT_EQ(arrived, 0U);
  run(60);
  EXPECT_EQ(dead, Ids{1});
  EXPECT_EQ(arrived, 2U);
}

TEST_F(LastingRefusalsTest, ARetryEndsTheDelayAndASkipNeedsRoom) {
  errors = {{1, unavailable}, {3, unavailable}};
  for (const char* client : {"a", "b", "c"}) queue(client, 2);
  run(9);
  errors.erase(1);
  EXPECT_EQ(ask(BlockingRequest::Action::retry, "a").count, 1U);
  run(1);
  EXPECT_EQ(arrived, 4U);
  triage.set_refused_actions({{rule::action_key(*record_of("b", 0)), broker::PublishRefusal::queue_full}});
  EXPECT_NE(ask(BlockingRequest::Action::skip, "b").refusal, "");
  triage.set_refused_actions({});
  EXPECT_EQ(ask(BlockingRequest::Action::skip, "b").count, 1U);
  run(1);
  EXPECT_EQ(dead, Ids{3});
  EXPECT_EQ(arrived, 5U);
}

TEST(BlockingRecords, BeyondTheLimitRecordsAreKnownWithoutTheirTexts) {
  BlockingRecords blocking;
  const std::string text(BlockingRecords::description_bytes_max, 'x');
  for (std::uint64_t id = 1; id <= 300; ++id)
    blocking.note(*RefusalScene::record_of(std::to_string(id), id), {0, "failed", text});
  const auto all = blocking.select({});
  ASSERT_EQ(all.size(), 300U);
  EXPECT_EQ(all.front()->shown.description, text);
  EXPECT_EQ(all.back()->shown.description, "");
}

}  // namespace
}  // namespace meshmq::node
