// What a session remembers of its last connection.

#include <gtest/gtest.h>

#include "broker/testing/moving_fixture.hpp"

namespace meshmq::broker::testing {
namespace {

class StoredAttributes : public MovingSession {
 protected:
  void restart_below(std::string_view mountpoint) {
    write();
    Config config;
    config.mountpoint = mountpoint;
    crash(config);
  }
  bool is_present() {
    TestClient& client = h->connecting(durable("a"));
    write();
    return client.receives().find("CONNACK session") != std::string::npos;
  }
};

TEST_F(StoredAttributes, ASessionWithoutSubscriptionsBelongsToItsMountpoint) {
  restart_below("acme/");
  EXPECT_FALSE(is_present());
  restart_below("acme/");
  EXPECT_TRUE(is_present());
  restart_below("bolt/");
  EXPECT_FALSE(is_present());
  arrives(exported());
  EXPECT_FALSE(is_present());
}

TEST_F(StoredAttributes, UnacknowledgedMessagesFromAnOlderNodeStayBelowTheirMountpoint) {
  TestClient& client = h->connect(durable("a"));
  h->delivers(letter("a"));
  client.unsubscribes("t");
  const std::string snapshot(without_attributes(exported()));
  start_other_node();
  restart_below("bolt/");
  ASSERT_TRUE(transfer().import(snapshot, h->now));
  EXPECT_FALSE(is_present());
}

TEST_F(StoredAttributes, TheLastConnectionIsShownAfterAFailover) {
  mqtt::Connect packet = durable("a");
  packet.keep_alive_s = 45;
  h->connect(packet);
  write();
  replica = disk;
  const ClientInfo before = h->broker.clients().list().at(0);
  start_other_node();
  promote();
  const ClientInfo after = h->broker.clients().list().at(0);
  EXPECT_EQ(after.keepalive_s, 45);
  EXPECT_EQ(after.peername, before.peername);
  EXPECT_EQ(after.connected_at, before.connected_at);
}

}  // namespace
}  // namespace meshmq::broker::testing
