#include "broker/queues/queues.hpp"

#include <gtest/gtest.h>

#include "broker/lanes.hpp"
#include "broker/testing/journal_fixture.hpp"

namespace meshmq::broker::testing {
namespace {

class DeclaredQueues : public Journal {
 protected:
  using Action = BacklogAction;

  BacklogReply ask(Action action, const std::string& name) {
    const DeclaredQueue* queue = catalog->find(name);
    BacklogReply reply;
    h->broker.queues().backlogs().ask(
        {action, queue ? backlog_of_queue(*queue) : backlog_of_client(name), 100},
        [&](BacklogReply answer) { reply = std::move(answer); }, h->now);
    return reply;
  }
  void declare(const QueueFields& fields = {}) {
    auto made = std::make_shared<QueueCatalog>();
    made->add(*with_fields({.name = "jobs", .filter = "t"}, fields), "id");
    made->add(*with_fields({.name = "more", .filter = "u"}, fields), "other");
    catalog = made;
    h->broker.queues().set_catalog(catalog, true);
    for (const auto& [name, queue] : catalog->all()) h->broker.lanes().open(queue.lane, h->now);
    write();
  }
  /// One message for each letter.
  void fill(std::string_view payloads, int qos = 1) {
    for (const char& payload : payloads) comes({&payload, 1}, qos);
    write();
  }
  TestClient& consumer(std::string_view id, std::uint16_t window = 10,
                       std::string_view filter = "$queue/jobs") {
    mqtt::Connect packet = durable(id);
    packet.receive_maximum = window;
    TestClient& client = h->connect(packet).subscribes(filter, 2);
    write();
    return client;
  }
  /// The payloads that have arrived, each with the values of its user properties.
  std::string got(TestClient& client) {
    write();
    std::string text;
    client.reads([&](const mqtt::Packet& packet) {
      const auto* publish = std::get_if<mqtt::Publish>(&packet);
      if (publish == nullptr) return;
      text += publish->payload;
      for (const auto& property : mqtt::UserProperties(publish->properties))
        text.append(":").append(property.bytes);
      packet_ids[publish->payload.front()] = publish->packet_id;
    });
    return text;
  }
  void ack(TestClient& client, char payload, mqtt::ReasonCode reason = mqtt::ReasonCode::success) {
    client.sends(
        mqtt::Ack{.type = mqtt::PacketType::puback, .packet_id = packet_ids.at(payload), .reason = reason});
  }
  void reject(TestClient& client, char payload) { ack(client, payload, mqtt::ReasonCode::unspecified_error); }
  std::string content(const std::string& name = "jobs") {
    write();
    std::string text;
    for (const PeekedMessage& one : ask(Action::peek, name).messages)
      text.append(one.message->payload()).append(one.dead_reason.empty() ? "" : ":").append(one.dead_reason);
    return text;
  }
  void wait(int ms) {
    for (; ms > 0; ms -= 100) {
      h->advance(Duration(100));
      for (QueuePage& page : h->broker.journal().take_wanted_pages()) read(page);
    }
  }
  void read(QueuePage& page) {
    for (std::size_t i = 0; i < page.rows.size(); ++i) {
      if (const auto row = disk.find(row_key(RowKind::message, page.rows[i])); row != disk.end())
        page.values[i] = row->second;
    }
    h->broker.transfer().page_in(page, h->now);
    h->run();
  }
  QueueStats stats() {
    write();
    return h->broker.queues().stats(catalog->find("jobs")->lane).value();
  }

  QueueCatalogPtr catalog;
  std::map<char, mqtt::PacketId> packet_ids;
};

TEST_F(DeclaredQueues, ABacklogIsSharedAndErasedByAcknowledgements) {
  declare();
  fill("abcd");
  TestClient& first = consumer("first", 2);
  TestClient& second = consumer("second", 1, "$share/jobs/t");
  EXPECT_EQ(got(first), "ab");
  EXPECT_EQ(got(second), "c");
  ack(first, 'b');
  EXPECT_EQ(got(first), "d");
  EXPECT_EQ(content(), "acd");
  EXPECT_EQ(rows(RowKind::message), 3);
}

TEST_F(DeclaredQueues, AfterACrashLeasesAreInTheQueueAndNotInTheSession) {
  declare();
  fill("a", 0);
  fill("bcd", 2);
  TestClient& client = consumer("c", 3);
  got(client);
  ack(client, 'b');
  client.publishes("changes/the/window/row", "", 2);
  write();
  crash();
  declare();
  EXPECT_EQ(ask(Action::peek, "c").count, 0U);
  EXPECT_EQ(got(h->connecting(durable("c"))), "acd");
}

TEST_F(DeclaredQueues, ALaneTakesItsLeasedMessagesAlong) {
  declare();
  fill("abc");
  TestClient& client = consumer("c", 2);
  got(client);
  const auto snapshot = h->broker.transfer().export_snapshot(catalog->find("jobs")->lane, h->now);
  ack(client, 'a');
  arrives(*snapshot);
  declare();
  TestClient& heir = consumer("d");
  EXPECT_EQ(got(heir), "");
  wait(3500);
  EXPECT_EQ(got(heir), "a:2b:2c");
}

TEST_F(DeclaredQueues, AHungConsumerIsDisconnectedAndOnlyThePoisonMessageDies) {
  declare({{"ack_timeout", "1s"}, {"max_deliveries", "1"}});
  fill("ab");
  TestClient& first = consumer("first");
  wait(1000);
  EXPECT_TRUE(first.closed());
  EXPECT_EQ(got(consumer("second")), "a:2");
  wait(1000);
  EXPECT_EQ(content(), "b");
  EXPECT_EQ(got(consumer("auditor", 9, "$queue/jobs.dead")), "a:timeout");
}

TEST_F(DeclaredQueues, ParkedMessagesKeepTheirOrderThroughACrashAndAMove) {
  const QueueFields ordered{{"dispatch_strategy", "hash_topic"}};
  declare(ordered);
  fill("abc");
  for (const bool crashes : {true, false}) {
    TestClient& client = consumer(crashes ? "first" : "second", 1);
    EXPECT_EQ(got(client), "a");
    reject(client, 'a');
    EXPECT_EQ(stats().parked, (ParkedSummary{1, 3, {{"t", "rejected", 1, 3}}}));
    const std::string lane = catalog->find("jobs")->lane;
    while (!crashes && !h->broker.transfer().load_queue(lane)) wait(100);
    crashes ? crash() : arrives(h->broker.transfer().export_snapshot(lane, h->now).value());
    declare(ordered);
  }
  EXPECT_EQ(got(consumer("third")), "abc");
}

TEST_F(DeclaredQueues, LimitsPurgesAndRetentionReachParkedMessages) {
  declare({{"dispatch_strategy", "hash_topic"},
           {"limits.max_shard_message_count", "2"},
           {"overflow", "drop_oldest"},
           {"data_retention_period", "9s"}});
  fill("a");
  TestClient& client = consumer("c", 1);
  got(client);
  reject(client, 'a');
  fill("bc");
  wait(500);
  EXPECT_EQ(got(client), "b");
  reject(client, 'b');
  EXPECT_EQ(ask(Action::purge, "jobs").count, 2U);
  wait(500);
  fill("d");
  wait(500);
  EXPECT_EQ(got(client), "d");
  reject(client, 'd');
  client.unsubscribes("$queue/jobs");
  fill("ef");
  wait(10'000);
  EXPECT_EQ(stats().parked.keys, 0U);
  EXPECT_EQ(rows(RowKind::message), 0);
}

TEST_F(DeclaredQueues, RetentionReachesParkedMessagesBehindAYoungerOneAndIsNeverEarly) {
  declare({{"redispatch_interval", "60s"}, {"data_retention_period", "5s"}});
  TestClient& client = consumer("c");
  for (const char* job : {"a", "b"}) {
    fill(job);
    got(client);
    reject(client, *job);
    wait(800);
  }
  client.unsubscribes("$queue/jobs");
  wait(3800);
  fill("c");
  EXPECT_GE(stats().parked.messages, 1U);
  wait(1000);
  EXPECT_EQ(stats().dropped, 2U);
  EXPECT_EQ(content(), "c");
}

TEST_F(DeclaredQueues, PoisonWhoseWorkersLeaveCleanlyDiesAfterItsAllowance) {
  declare({{"max_deliveries", "2"}});
  fill("x");
  for (int round = 0; round < 12; ++round) {
    TestClient& client = consumer("c" + std::to_string(round));
    wait(500);
    ASSERT_NE(got(client), "");
    client.sends(mqtt::Disconnect{});
  }
  EXPECT_EQ(content("jobs.dead"), "x:disconnected");
}

TEST_F(DeclaredQueues, PoisonDiesWithinItsLimitAndTakesNoJobOfAnotherQueueAlong) {
  declare({{"max_deliveries", "3"}});
  fill("xa");
  h->delivers(
      {.topic = "u", .payload = "b", .qos = mqtt::QoS::at_least_once, .created_at = h->now.wall, .id = 1});
  int crashes = 0;
  for (int round = 0; round < 9; ++round) {
    TestClient& client = consumer("c" + std::to_string(round)).subscribes("$queue/more", 1);
    for (int step = 0; step < 20 && !client.closed(); ++step) {
      wait(200);
      const std::string payloads = got(client);
      if (payloads.find('x') != std::string::npos) {
        ++crashes;
        client.sends(mqtt::Disconnect{.reason = mqtt::ReasonCode::unspecified_error});
      }
      for (const char job : {'a', 'b'}) {
        if (!client.closed() && payloads.find(job) != std::string::npos) ack(client, job);
      }
    }
  }
  EXPECT_EQ(crashes, 4);
  EXPECT_EQ(content("jobs.dead"), "x:disconnected");
  EXPECT_EQ(content() + content("more") + content("more.dead"), "");
}

TEST_F(DeclaredQueues, QueuesTakeTurnsAtABusyConnectionWithoutLeavingLeasesThere) {
  declare();
  fill("abc");
  TestClient& client = consumer("c", 1).subscribes("$queue/more", 1);
  h->delivers(
      {.topic = "u", .payload = "u", .qos = mqtt::QoS::at_least_once, .created_at = h->now.wall, .id = 1});
  for (const char job : {'a', 'u', 'b'}) {
    wait(1000);
    ASSERT_EQ(got(client), std::string(1, job));
    EXPECT_EQ(stats().inflight, job == 'u' ? 0U : 1U);
    ack(client, job);
  }
}

TEST_F(DeclaredQueues, AConnectionThatDoesNotDrainForASuspectGetsOtherJobs) {
  declare({{"max_deliveries", "1"}});
  fill("l");
  TestClient& busy = consumer("busy", 3).unsubscribes("$queue/jobs");
  fill("ab");
  consumer("victim").sends(mqtt::Disconnect{.reason = mqtt::ReasonCode::unspecified_error});
  busy.subscribes("$queue/jobs", 1);
  fill("c");
  wait(1500);
  EXPECT_EQ(got(busy), "lc");
  ack(busy, 'l');
  ack(busy, 'c');
  wait(5000);
  EXPECT_EQ(got(busy), "a:2");
}

TEST_F(DeclaredQueues, TheTimeoutRestartsWithEachMessage) {
  declare({{"ack_timeout", "1s"}});
  fill("abc");
  TestClient& client = consumer("c");
  for (const char payload : got(client)) {
    wait(900);
    ack(client, payload);
  }
  wait(20'000);
  fill("d");
  EXPECT_EQ(got(client), "d");
}

TEST_F(DeclaredQueues, ARejectionThroughShareIsFinalUntilItIsRequeued) {
  declare();
  fill("a");
  TestClient& client = consumer("c", 9, "$share/jobs/t");
  got(client);
  reject(client, 'a');
  EXPECT_EQ(content("jobs.dead"), "a:rejected");
  EXPECT_EQ(ask(Action::requeue, "jobs.dead").count, 1U);
  EXPECT_EQ(got(client), "a");
  EXPECT_EQ(content("jobs.dead"), "");
}

TEST_F(DeclaredQueues, AMessageStaysUntilItsDeadLetterIsCommitted) {
  declare({{"max_deliveries", "1"}});
  fill("a");
  TestClient& client = consumer("c");
  got(client);
  h->router.unsettled = true;
  reject(client, 'a');
  h->refuse_all(PublishRefusal::session_store);
  wait(100);
  EXPECT_EQ(content(), "a");
  h->settle_all();
  EXPECT_EQ(content(), "");
}

TEST_F(DeclaredQueues, AnUnsubscribedConsumerFinishesWhatItHas) {
  declare();
  fill("ab");
  TestClient& client = consumer("c", 1);
  got(client);
  client.unsubscribes("$queue/jobs");
  ack(client, 'a');
  EXPECT_EQ(got(client), "");
  EXPECT_EQ(content(), "b");
  EXPECT_EQ(got(client.subscribes("$queue/jobs/t", 1)), "b");
}

TEST_F(DeclaredQueues, ADeclarationCapturesOnlySubscriptionsThatNameIt) {
  TestClient& early = consumer("early", 1);
  TestClient& wider = consumer("wider", 9, "$queue/jobs/#");
  TestClient& other = consumer("other", 9, "$share/jobs/+");
  declare();
  fill("abc");
  EXPECT_EQ(got(early), "a");
  EXPECT_EQ(got(wider) + got(other), "");
}

TEST_F(DeclaredQueues, ConsumersClaimTheirLeasesWhenTheQueueHasForgottenThem) {
  declare();
  fill("ab");
  TestClient& client = consumer("c", 1);
  got(client);
  declare({{"dispatch_strategy", "hash_topic"}});
  ack(client, 'a');
  wait(100);
  EXPECT_EQ(got(client), "b");
}

TEST_F(DeclaredQueues, ALostSignalOrASilentWorkerReturnsItsLeases) {
  declare();
  fill("a");
  const std::string lane = catalog->find("jobs")->lane;
  const auto inflight_after_heartbeat = [&](ConsumerId id, std::uint64_t sequence) {
    h->broker.queues().receive({{}, lane, {{LeaseSignal::Kind::attach, id, sequence, 5}}});
    h->run();
    return h->broker.queues().stats(lane).value().inflight;
  };
  EXPECT_EQ(inflight_after_heartbeat(1, 0), 1U);
  EXPECT_EQ(inflight_after_heartbeat(1, 2), 0U);
  EXPECT_EQ(inflight_after_heartbeat(2, 0), 1U);
  TestClient& client = consumer("c");
  wait(10'000);
  EXPECT_EQ(got(client), "a:3");
}

TEST_F(DeclaredQueues, LeasesShareTheWindowWithOtherSubscriptions) {
  declare();
  TestClient& client = consumer("c", 1).subscribes("t", 1);
  fill("a");
  EXPECT_EQ(got(client), "a");
  TestClient& idle = consumer("idle");
  wait(5000);
  EXPECT_EQ(got(idle), "a");
}

TEST_F(DeclaredQueues, Qos0SubscriptionsSettleOnSending) {
  declare();
  fill("ab");
  EXPECT_EQ(got(h->connect("c", mqtt::Version::v3_1_1).subscribes("$queue/jobs", 0)), "ab");
  EXPECT_EQ(content(), "");
}

TEST_F(DeclaredQueues, AMessageTooLargeForItsConsumerBecomesADeadLetter) {
  declare({{"max_deliveries", "1"}});
  const std::string large(200, 'x');
  comes(large, 1);
  fill("b");
  mqtt::Connect packet = durable("c");
  packet.packet_bytes_max = 100;
  EXPECT_EQ(got(h->connect(packet).subscribes("$queue/jobs", 1)), "b");
  EXPECT_EQ(content("jobs.dead"), large + ":undeliverable");
}

TEST_F(DeclaredQueues, PubrecForALeaseIsAProtocolError) {
  declare();
  fill("a");
  TestClient& client = consumer("c");
  got(client);
  EXPECT_TRUE(client.acks(mqtt::PacketType::pubrec, packet_ids['a']).closed());
  EXPECT_EQ(stats().messages, 1U);
}

TEST_F(DeclaredQueues, LimitsAndPurgesSpareLeasedMessages) {
  declare({{"limits.max_shard_message_count", "3"}, {"overflow", "drop_oldest"}});
  TestClient& client = consumer("c", 1);
  fill("abcde");
  EXPECT_EQ(content(), "ade");
  EXPECT_EQ(ask(Action::purge, "jobs").count, 2U);
  fill("f");
  EXPECT_EQ(got(client), "a");
  ack(client, 'a');
  EXPECT_EQ(got(client), "f");
}

TEST_F(DeclaredQueues, AQueueThatRefusesDropsOnlyQos0) {
  declare({{"limits.max_shard_message_count", "2"}});
  fill("abc");
  fill("xy", 0);
  EXPECT_EQ(content(), "abc");
}

TEST_F(DeclaredQueues, RetentionDropsFromTheFront) {
  declare({{"data_retention_period", "1s"}});
  fill("ab");
  wait(500);
  fill("c");
  wait(500);
  EXPECT_EQ(content(), "c");
  EXPECT_EQ(h->metrics().delivery_dropped_expired, 2U);
}

TEST(QueueNames, AClientSeesOnlyQueuesBelowItsMountpoint) {
  QueueCatalog catalog;
  catalog.add({.name = "jobs", .filter = "acme/in/#"}, "id");
  EXPECT_EQ(acl_filter_of({"$queue", "jobs"}, &catalog, "acme/"), "in/#");
  EXPECT_EQ(acl_filter_of({"$queue", "jobs.dead/in/#"}, &catalog, "acme/"), "in/#");
  EXPECT_EQ(catalog.named_by({"$queue", "jobs"}, "other/"), nullptr);
  EXPECT_EQ(catalog.of_group("$share/$queue.jobs/other/acme/in/#"), nullptr);
}

TEST(QueueSettings, AnErrorNamesItsField) {
  const QueueFields bad = {{"name", "a.dead"},           {"topic_filter", "$share/g/t"},
                           {"ack_timeout", "5"},         {"overflow", "drop"},
                           {"max_deliveries", "-1"},     {"is_lastvalue", "true"},
                           {"redispatch_interval", "0"}, {"color", "red"}};
  for (const auto& field : bad) {
    const auto queue = with_fields({.name = "q", .filter = "t"}, {field});
    EXPECT_TRUE(!queue && queue.error().message.starts_with(field.first + ": ")) << field.first;
  }
}

}  // namespace
}  // namespace meshmq::broker::testing
