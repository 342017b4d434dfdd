#include "broker/testing/journal_fixture.hpp"

namespace meshmq::broker::testing {
namespace {

class DeferredCommits : public Journal {
 protected:
  DeferredCommits() {
    Config config;
    config.occasional_after = Duration(50);
    crash(config);
    h->now.mono = std::chrono::ceil<std::chrono::seconds>(h->now.mono);
  }

  SessionJournal& journal() { return h->broker.journal(); }
  void comes_occasionally() {
    h->delivers({.topic = "t", .qos = mqtt::QoS::at_least_once, .occasional = true});
  }
  std::string next_batch() {
    if (!journal().batch_is_due(h->now)) return "none";
    return journal().take_batch(h->now).deferrable ? "deferrable" : "urgent";
  }
  std::string batch_after_tick() {
    h->now.mono += Duration(200);
    journal().tick(h->now);
    return next_batch();
  }
  void deliver_to(TestClient& client, int count) {
    for (int i = 0; i < count; ++i) {
      comes(std::to_string(++last_id), 1);
      client.acks(mqtt::PacketType::puback, last_id);
    }
  }
  TestClient& prompt_reader() {
    TestClient& client = reader("a");
    deliver_to(client, 1);
    write();
    return client;
  }

  mqtt::PacketId last_id = 0;
};

TEST_F(DeferredCommits, OnlyALaterQos1MessageAfterASilenceIsOccasional) {
  reader("a");
  TestClient& publisher = h->connect({.client_id = "p"});
  const auto publish_after = [&](int ms, int qos) {
    h->now.mono += Duration(ms);
    publisher.publishes("t", "x", qos);
    std::string batch = next_batch();
    journal().confirm(journal().written() + 1);
    return batch;
  };
  EXPECT_EQ(publish_after(100, 1), "urgent");
  EXPECT_EQ(publish_after(50, 1), "deferrable");
  EXPECT_EQ(publish_after(49, 1), "urgent");
  EXPECT_EQ(publish_after(100, 2), "urgent");
}

TEST_F(DeferredCommits, BatchesFollowEachOtherUpToALimit) {
  reader("a");
  for (BatchNumber i = 0; i < SessionJournal::deferred_batches_max; ++i) {
    comes_occasionally();
    ASSERT_EQ(next_batch(), "deferrable");
  }
  comes_occasionally();
  EXPECT_EQ(next_batch(), "urgent");
  comes_occasionally();
  EXPECT_EQ(next_batch(), "none");
}

TEST_F(DeferredCommits, ThePublisherWaitsForTheCommitAndOtherWaitersEndTheDelay) {
  reader("a");
  journal().begin_message();
  comes_occasionally();
  bool committed = false;
  journal().wait_for_message([&](Now) { committed = true; });
  EXPECT_EQ(next_batch(), "deferrable");
  journal().wait([](Now) {});
  EXPECT_EQ(next_batch(), "urgent");
  h->run();
  EXPECT_FALSE(committed);
  journal().confirm(journal().written() + 1);
  h->run();
  EXPECT_TRUE(committed);
}

TEST_F(DeferredCommits, TheWindowOfUnwrittenMessagesWaitsForASecond) {
  TestClient& a = prompt_reader();
  for (int tick = 1; tick <= 5; ++tick) {
    deliver_to(a, 2);
    EXPECT_EQ(batch_after_tick(), tick < 5 ? "none" : "deferrable");
  }
}

TEST_F(DeferredCommits, OrForHalfOfTheIdsThatARestartSkips) {
  deliver_to(prompt_reader(), JournalReplay::skipped_ids / 2);
  EXPECT_EQ(batch_after_tick(), "deferrable");
}

TEST_F(DeferredCommits, AMessageThatIsWrittenForAnotherReaderEndsThatWait) {
  TestClient& a = prompt_reader();
  reader("slow");
  deliver_to(a, 1);
  journal().confirm(journal().take_batch(h->now).number);
  EXPECT_EQ(batch_after_tick(), "deferrable");
}

TEST_F(DeferredCommits, SubscribingAgainWritesOnlyChangedOptions) {
  TestClient& a = reader("a");
  for (const char* filter : {"plain", "$share/g/t", "$queue/t"}) {
    a.subscribes(filter, 1);
    write();
    EXPECT_TRUE(a.ignores().subscribes(filter, 1).receives().starts_with("SUBACK")) << filter;
    EXPECT_FALSE(journal().batch_is_due(h->now)) << filter;
    a.subscribes(filter, 2);
    EXPECT_TRUE(journal().batch_is_due(h->now)) << filter;
  }
}

}  // namespace
}  // namespace meshmq::broker::testing
