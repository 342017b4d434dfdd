// Clients that do not keep up, publishers that wait for them, and what is left when memory is short.

#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "broker/testing/broker_harness.hpp"

namespace meshmq::broker::testing {
namespace {

using namespace std::chrono_literals;
using mqtt::Connect;
using mqtt::PacketType;
using mqtt::QoS;

constexpr std::size_t enough = 4000;  ///< bytes: some twenty messages
const std::string body(100, 'x');

Connect with_expiry(std::string_view id) {
  return {.clean_start = false, .client_id = id, .session_expiry_s = 1000};
}

/// Acknowledges what comes until nothing more does; returns the payloads' first words.
std::vector<int> reads_all(TestClient& client) {
  std::vector<int> got;
  for (bool more = true; more;) {
    std::vector<std::pair<PacketType, mqtt::PacketId>> owed;
    client.reads([&](const mqtt::Packet& packet) {
      if (const auto* publish = std::get_if<mqtt::Publish>(&packet)) {
        got.push_back(std::stoi(std::string(publish->payload)));
        owed.emplace_back(publish->qos == QoS::exactly_once ? PacketType::pubrec : PacketType::puback,
                          publish->packet_id);
      } else if (const auto* ack = std::get_if<mqtt::Ack>(&packet);
                 ack != nullptr && ack->type == PacketType::pubrel) {
        owed.emplace_back(PacketType::pubcomp, ack->packet_id);
      }
    });
    for (const auto& [type, id] : owed) client.acks(type, id);
    more = !owed.empty();
  }
  return got;
}

std::vector<int> numbers(int count) {
  std::vector<int> all;
  for (int i = 0; i < count; ++i) all.push_back(i);
  return all;
}

class SlowClient : public ::testing::Test {
 protected:
  std::string message(int i) { return std::to_string(i) + " " + body; }
  bool is_paused(TestClient& client) {
    const std::string seen = client.receives();
    const std::size_t paused = seen.rfind("paused");
    const std::size_t resumed = seen.rfind("resumed");
    if (paused != std::string::npos || resumed != std::string::npos)
      paused_ = resumed == std::string::npos || (paused != std::string::npos && paused > resumed);
    return paused_;
  }

  Harness h{{.inflight_max = 1, .queue_messages_max = 3, .queue_bytes_max = enough, .slow_client_wait = 2s}};
  bool paused_ = false;
};

TEST_F(SlowClient, LosesNothingWhileItIsThere) {
  for (const int qos : {1, 2}) {
    Harness roomy({.inflight_max = 1, .queue_messages_max = 3});
    auto& a = roomy.connect("a").subscribes("t", qos).ignores();
    auto& p = roomy.connect("p");
    for (int i = 0; i < 300; ++i) {
      p.publishes("t", std::to_string(i), qos);
      p.acks(PacketType::pubrel, static_cast<mqtt::PacketId>(i + 1)).ignores();
    }
    EXPECT_EQ(reads_all(a), numbers(300)) << qos;
    EXPECT_EQ(roomy.metrics().delivery_dropped, 0U);
  }
}

TEST_F(SlowClient, IsWaitedForByThoseWhoFeedIt) {
  auto& a = h.connect("a").subscribes("t", 1).ignores();
  h.connect("b").subscribes("other", 1).ignores();
  auto& p = h.connect("p");
  auto& q = h.connect("q");
  int sent = 0;
  for (; sent < 100 && !is_paused(p); ++sent) p.publishes("t", message(sent), 1);
  EXPECT_LT(sent, 40);
  for (int i = 0; i < 10; ++i) q.publishes("other", message(i), 1);
  EXPECT_EQ(q.receives().find("paused"), std::string::npos);
  EXPECT_EQ(reads_all(a), numbers(sent));
  h.advance(1s);
  EXPECT_FALSE(is_paused(p));
  EXPECT_EQ(h.metrics().delivery_dropped, 0U);
}

TEST_F(SlowClient, IsWaitedForByPublishersElsewhere) {
  h.connect("a").subscribes("t", 1).ignores();
  h.router.take();
  for (int i = 0; i < 40; ++i) {
    h.delivers(
        {.topic = "t", .payload = message(i), .publisher = "far", .qos = QoS::at_least_once, .origin = 7});
  }
  EXPECT_EQ(h.router.take(), lines("slow down far of 7")) << "once, not for each message";
  auto& far = h.connect("near");
  h.broker.pacing().slow_down("near", h.now);
  EXPECT_TRUE(is_paused(far));
  h.advance(1s);
  EXPECT_FALSE(is_paused(far));
}

TEST_F(SlowClient, IsDisconnectedAfterAWhileAndKeepsWhatWaits) {
  auto& a = h.connect(with_expiry("a")).subscribes("t", 1).ignores();
  auto& p = h.connect("p");
  int sent = 0;
  for (; sent < 500 && !a.closed(); ++sent) {
    p.publishes("t", message(sent), 1);
    h.advance(200ms);
  }
  // So many times within two seconds the publisher could send one.
  EXPECT_LT(sent, 50);
  const std::string end = a.receives();
  EXPECT_NE(end.find("DISCONNECT reason=97"), std::string::npos) << end;
  EXPECT_EQ(h.metrics().client_too_slow, 1U);
  EXPECT_EQ(h.metrics().delivery_dropped, 0U);
  h.advance(1s);
  EXPECT_FALSE(is_paused(p));
  auto& again = h.connecting(with_expiry("a"));
  std::vector<int> got = reads_all(again);
  EXPECT_EQ(got, numbers(sent));
}

TEST_F(SlowClient, IsWaitedForOnceUntilItHasCaughtUp) {
  h.connect(with_expiry("a")).subscribes("t", 1).ignores();
  auto& p = h.connect("p");
  for (int i = 0; i < 100 && h.metrics().client_too_slow == 0; ++i) {
    p.publishes("t", message(i), 1);
    h.advance(200ms);
  }
  ASSERT_EQ(h.metrics().client_too_slow, 1U);
  h.advance(1s);
  p.ignores();
  auto& back = h.connecting(with_expiry("a"));
  for (int i = 0; i < 10; ++i) p.publishes("t", message(i), 1);
  EXPECT_EQ(p.receives().find("paused"), std::string::npos) << "it had its time";
  EXPECT_FALSE(back.closed());
  reads_all(back);
  int sent = 0;
  for (; sent < 100 && !is_paused(p); ++sent) p.publishes("t", message(sent), 1);
  EXPECT_LT(sent, 100) << "it has caught up, and is waited for again";
}

// Their acknowledgements stand behind what they publish: if one waited for the other, both would for ever.
TEST_F(SlowClient, ThatPublishesToItselfOrToAnotherOneDoesNotStandStill) {
  Harness pair(
      {.inflight_max = 2, .queue_messages_max = 3, .queue_bytes_max = 100'000, .slow_client_wait = 5s});
  auto& a = pair.connect("a").subscribes("to/a", 1).subscribes("all", 1).ignores();
  auto& b = pair.connect("b").subscribes("to/b", 1).subscribes("all", 1).ignores();
  for (int i = 0; i < 600; ++i) {
    a.publishes(i % 2 == 0 ? "to/b" : "all", message(i), 1);
    b.publishes(i % 2 == 0 ? "to/a" : "all", message(i), 1);
  }
  std::size_t got_a = 0;
  std::size_t got_b = 0;
  for (int i = 0; i < 40; ++i) {
    got_a += reads_all(a).size();
    got_b += reads_all(b).size();
    pair.advance(200ms);
  }
  EXPECT_FALSE(a.closed());
  EXPECT_FALSE(b.closed());
  EXPECT_EQ(got_a, 900U);
  EXPECT_EQ(got_b, 900U);
  EXPECT_EQ(pair.metrics().delivery_dropped, 0U);
}

TEST_F(SlowClient, IsDisconnectedAtOnceIfNobodyCanWait) {
  auto& a = h.connect(with_expiry("a")).subscribes("t", 1).ignores();
  int sent = 0;
  for (; sent < 500 && !a.closed(); ++sent) {
    h.delivers({.topic = "t", .payload = message(sent), .qos = QoS::at_least_once});
  }
  EXPECT_LT(sent, 80);
  EXPECT_EQ(h.metrics().delivery_dropped, 0U);
}

TEST(QueueBytes, AreBoundedWhileTheClientIsAway) {
  Harness h({.queue_bytes_max = 10'000});
  h.connect(with_expiry("a")).subscribes("t", 1).vanishes();
  for (int i = 0; i < 300; ++i) {
    h.delivers({.topic = "t", .payload = std::to_string(i) + " " + body, .qos = QoS::at_least_once});
  }
  auto& a = h.connecting(with_expiry("a"));
  const std::vector<int> got = reads_all(a);
  EXPECT_GT(got.size(), 30U);
  EXPECT_LT(got.size(), 80U);
  EXPECT_EQ(got.back(), 299);
  EXPECT_EQ(h.metrics().delivery_dropped_queue_full, 300 - got.size());
  // One that is larger than all that may wait is there all the same.
  a.vanishes();
  h.delivers({.topic = "t", .payload = "7 " + std::string(20'000, 'x'), .qos = QoS::at_least_once});
  EXPECT_EQ(reads_all(h.connecting(with_expiry("a"))), std::vector<int>{7});
}

// ---------------------------------------------------------------- memory

class Memory : public ::testing::Test {
 protected:
  Harness h;
};

TEST_F(Memory, AtItsEndNobodyNewComesInAndOthersAreServed) {
  h.show_reason_strings = true;
  auto& a = h.connect(with_expiry("a")).subscribes("t", 1).ignores();
  a.vanishes();
  h.broker.set_memory_use(MemoryUse::full);
  const std::string refused = h.connecting({.client_id = "new"}).receives();
  EXPECT_NE(refused.find("CONNACK reason=89"), std::string::npos) << refused;
  EXPECT_NE(refused.find("node.memory_mark"), std::string::npos) << refused;
  EXPECT_EQ(h.metrics().memory_refused, 1U);
  auto& back = h.connecting(with_expiry("a"));
  EXPECT_NE(back.receives().find("CONNACK"), std::string::npos);
  EXPECT_EQ(back.subscribes("u", 1).receives(), lines("SUBACK id=1 code=1"));
  h.broker.set_memory_use(MemoryUse::normal);
  EXPECT_FALSE(h.connect("new").closed());
}

TEST_F(Memory, ThoseWithMostSubscriptionsGetNoMore) {
  h.show_reason_strings = true;
  auto& many = h.connect("many");
  for (int i = 0; i < 1000; ++i) many.subscribes("m/" + std::to_string(i));
  auto& few = h.connect("few").subscribes("f").ignores();
  many.ignores();
  h.broker.set_memory_use(MemoryUse::high);
  const std::string refused = many.subscribes("one/more").receives();
  EXPECT_NE(refused.find("code=151"), std::string::npos) << refused;
  EXPECT_NE(refused.find("node.memory_mark"), std::string::npos) << refused;
  EXPECT_EQ(many.subscribes("m/1").receives().find("code=151"), std::string::npos) << "it has that one";
  EXPECT_EQ(few.subscribes("more").receives(), lines("SUBACK id=2 code=0"));
}

TEST_F(Memory, PublishersOfMuchAreSlowed) {
  auto& p = h.connect("p");
  auto& q = h.connect("q");
  h.broker.set_memory_use(MemoryUse::high);
  p.publishes("t", std::string(100'000, 'x'));
  q.publishes("t", "x");
  EXPECT_EQ(p.receives(), "paused\n");
  EXPECT_EQ(q.receives(), "");
  h.advance(400ms);
  EXPECT_EQ(p.receives(), "resumed\n");
}

TEST_F(Memory, TheLargestQueuesShrinkAndSmallOnesStay) {
  Harness unlimited({.queue_messages_max = 0});
  for (const char* id : {"large", "small"}) unlimited.connect(with_expiry(id)).subscribes(id, 1).vanishes();
  const auto send = [&](std::string_view topic, int i, std::size_t size) {
    const std::string payload = std::to_string(i) + " " + std::string(size, 'x');
    unlimited.delivers({.topic = topic, .payload = payload, .qos = QoS::at_least_once});
  };
  for (int i = 0; i < 300; ++i) send("large", i, 10'000);
  for (int i = 0; i < 50; ++i) send("small", i, 10);
  unlimited.broker.set_memory_use(MemoryUse::high);
  for (int i = 300; i < 400; ++i) send("large", i, 10'000);
  for (int i = 50; i < 60; ++i) send("small", i, 10);
  EXPECT_EQ(reads_all(unlimited.connecting(with_expiry("small"))), numbers(60));
  const std::vector<int> rest = reads_all(unlimited.connecting(with_expiry("large")));
  EXPECT_LT(rest.size(), 210U);
  EXPECT_EQ(rest.back(), 399);
}

TEST_F(Memory, ARetainedMessageThatIsNotKeptIsRefusedByName) {
  h.show_reason_strings = true;
  h.router.unsettled = true;
  auto& a = h.connect("a").publishes("t", "x", 1);
  auto& old = h.connect("old", mqtt::Version::v3_1_1).publishes("t", "x", 1);
  h.refuse_all(PublishRefusal::memory);
  const std::string answer = a.receives();
  EXPECT_NE(answer.find("PUBACK id=1 reason=97"), std::string::npos) << answer;
  EXPECT_NE(answer.find("node.memory_mark"), std::string::npos) << answer;
  EXPECT_EQ(old.receives(), lines("closed: limit")) << "nothing else can say so to it";
  EXPECT_EQ(h.metrics().memory_refused, 2U);
}

// ---------------------------------------------------------------- long work

TEST(LongWork, ASessionWithManySubscriptionsEndsInSlices) {
  Harness h;
  auto& many = h.connect("many");
  for (int i = 0; i < 1000; ++i) many.subscribes("m/" + std::to_string(i), 1);
  many.vanishes();
  EXPECT_EQ(h.broker.clients().stats().sessions, 0U);
  EXPECT_GT(h.router.route_count(), 400U);
  EXPECT_TRUE(h.broker.has_work());
  // It gets nothing more, and does not stand in the way of who comes next under its name.
  EXPECT_EQ(h.broker.clients().subscriptions().size(), 0U);
  auto& again = h.connect("many").subscribes("m/1", 1).ignores();
  h.connect("p").publishes("m/1", "x", 1).publishes("m/2", "y", 1);
  EXPECT_EQ(again.receives(), lines("PUBLISH topic='m/1' id=1 qos=1 payload='x'"));
  EXPECT_FALSE(h.broker.has_work());
  EXPECT_EQ(h.router.route_count(), 1U);
  EXPECT_TRUE(h.router.has_route("m/1"));
}

}  // namespace
}  // namespace meshmq::broker::testing
