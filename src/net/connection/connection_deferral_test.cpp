#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "net/connection/ack_rate.hpp"
#include "net/testing/raw_client.hpp"
#include "net/testing/test_node.hpp"

namespace meshmq::net {
namespace {

/// A node with a publisher, and subscribers that acknowledge what it sends to all.
struct Audience {
  static constexpr std::size_t size = 70;
  using Ends = std::vector<std::pair<std::string, std::uint64_t>>;

  explicit Audience(testing::TestNodeOptions options = {}) : node(std::move(options)) {
    EXPECT_EQ(publisher.connect("publisher"), 0);
    for (std::size_t i = 0; i < size; ++i) {
      EXPECT_EQ(subscribers.emplace_back(node.port()).connect(name(i)), 0);
      EXPECT_TRUE(subscribers.back().subscribe("all", 1) && subscribers.back().subscribe(name(i), 1));
    }
  }
  static std::string name(std::size_t subscriber) { return "s" + std::to_string(subscriber); }
  static std::string acknowledge_next(testing::RawClient& subscriber) {
    const testing::RawPacket publish = subscriber.receive().value();
    subscriber.send(testing::puback_packet(testing::packet_id_of(publish)));
    return testing::payload_of(publish);
  }
  void broadcast() {
    publisher.send(testing::publish_packet("all", "x", 1));
    EXPECT_EQ(publisher.receive().value().type, 4);
    for (testing::RawClient& subscriber : subscribers) acknowledge_next(subscriber);
  }
  std::uint64_t deferred_reads() {
    std::uint64_t reads = 0;
    for (const WorkerThread* worker : node.workers()) reads += worker->stats().deferred_reads;
    return reads;
  }
  /// Broadcasts until all subscribers have been read late.
  [[nodiscard]] bool defer() {
    const std::uint64_t enough = deferred_reads() + 3 * size;
    return testing::TestNode::eventually([&] {
      broadcast();
      return deferred_reads() >= enough;
    });
  }
  bool ended(const Ends& ends) {
    return testing::TestNode::eventually([&] { return node.shutdowns() == ends; });
  }

  testing::TestNode node;
  testing::RawClient publisher{node.port()};
  std::vector<testing::RawClient> subscribers;
};

TEST(ConnectionDeferral, EndsWithWakeModeration) {
  testing::TestNodeOptions options;
  options.wake_moderation = false;
  Audience audience(options);
  for (int i = 0; i < 20; ++i) audience.broadcast();
  EXPECT_EQ(audience.deferred_reads(), 0U);
}

TEST(ConnectionDeferral, ASubscriberIsHeardOnABusyNodeAndOnAQuietOne) {
  testing::TestNodeOptions options;
  options.workers = 2;
  Audience audience(options);
  for (std::size_t i = 0; i < 4; ++i) {
    ASSERT_TRUE(audience.defer());
    if (i % 2 == 0) std::this_thread::sleep_for(5 * AckRate::window);
    audience.subscribers[i].send(testing::publish_packet(Audience::name(i + 1), "heard"));
    EXPECT_EQ(testing::payload_of(audience.subscribers[i + 1].receive().value()), "heard");
  }
}

TEST(ConnectionDeferral, ASubscriberWhoseWindowFillsGetsEverything) {
  Audience audience;
  ASSERT_TRUE(audience.defer());
  constexpr std::uint16_t count = 500;
  std::string burst;
  for (std::uint16_t i = 1; i <= count; ++i)
    burst += testing::publish_packet(Audience::name(0), std::to_string(i), 1, i);
  audience.publisher.send(burst);
  for (std::uint16_t i = 1; i <= count; ++i)
    ASSERT_EQ(Audience::acknowledge_next(audience.subscribers[0]), std::to_string(i));
}

TEST(ConnectionDeferral, ADisconnectIsHeardBeforeTheClientsNextConnection) {
  Audience audience;
  ASSERT_TRUE(audience.defer());
  testing::RawClient again;
  audience.node.at_once([&] {
    audience.subscribers[0].send(testing::disconnect_packet());
    again = testing::RawClient(audience.node.port());
    again.send(testing::connect_packet(Audience::name(0)));
  });
  EXPECT_TRUE(audience.ended({{"normal", 1}}));
}

TEST(ConnectionDeferral, ADisconnectIsHeardBeforeAConnectOnASocketThatWasOpen) {
  Audience audience;
  testing::RawClient again(audience.node.port());
  ASSERT_TRUE(audience.defer());
  audience.node.at_once([&] {
    audience.subscribers[0].send(testing::disconnect_packet());
    again.send(testing::connect_packet(Audience::name(0)));
  });
  EXPECT_TRUE(audience.ended({{"normal", 1}}));
}

TEST(ConnectionDeferral, ASubscriberIsHeardBeforeWhatControlOrders) {
  Audience audience;
  ASSERT_TRUE(audience.defer());
  audience.node.at_once([&] {
    audience.subscribers[0].send(testing::publish_packet(Audience::name(1), "said"));
    const mqtt::MessageParts ordered{.topic = "s1", .payload = "ordered"};
    audience.node.worker(0).send(node::PublishRequest{mqtt::Message::make(ordered)});
  });
  EXPECT_EQ(testing::payload_of(audience.subscribers[1].receive().value()), "said");
  EXPECT_EQ(testing::payload_of(audience.subscribers[1].receive().value()), "ordered");
}

TEST(ConnectionDeferral, AFailedWriteLosesNoDisconnectAndEndsTheConnection) {
  Audience audience;
  ASSERT_TRUE(audience.defer());
  audience.node.at_once([&] {
    audience.subscribers[0].send(testing::disconnect_packet());
    audience.subscribers[0].abort();
    audience.subscribers[1].abort();
    audience.publisher.send(testing::publish_packet("all", "x"));
  });
  ASSERT_TRUE(
      testing::TestNode::eventually([&] { return audience.node.connections() == Audience::size - 1; }));
  EXPECT_EQ(audience.node.shutdowns().front(), Audience::Ends::value_type("normal", 1));
}

}  // namespace
}  // namespace meshmq::net
