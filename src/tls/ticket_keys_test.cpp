#include "tls/ticket_keys.hpp"

#include <gtest/gtest.h>

namespace meshmq::tls {
namespace {

TimePoint minute(int number) {
  return TimePoint{} + std::chrono::minutes(number);
}

TEST(TicketKeys, RotateToAKeyThatPeersAlreadyHave) {
  TicketKeys own(minute(0));
  TicketKeys peer(minute(0));
  const TicketKeys::Key first = own.current();
  EXPECT_FALSE(peer.find(first.name));
  peer.merge(own.encode(minute(0)), minute(0));
  EXPECT_NE(peer.current().secret, first.secret);
  own.tick(minute(59));
  EXPECT_EQ(own.current().name, first.name);
  own.tick(minute(60));
  EXPECT_NE(own.current().secret, first.secret);
  EXPECT_EQ(peer.find(own.current().name).value().secret, own.current().secret);
}

TEST(TicketKeys, ExpireWithTheirLastTicketHoweverOftenTheyAreExchanged) {
  TicketKeys own(minute(0));
  TicketKeys peer(minute(5000));
  const TicketKeys::Name first = own.current().name;
  for (int at = 0; at < 300; at += 10) {
    own.tick(minute(at));
    own.merge(peer.encode(minute(5000 + at)), minute(at));
    peer.tick(minute(5000 + at));
    peer.merge(own.encode(minute(at)), minute(5000 + at));
    EXPECT_EQ(own.find(first).has_value(), at < 180) << at;
    EXPECT_EQ(peer.find(first).has_value(), at < 180) << at;
  }
}

TEST(TicketKeys, AreReplacedAfterALongSuspension) {
  TicketKeys keys(minute(0));
  const TicketKeys::Name first = keys.current().name;
  keys.tick(minute(1000));
  EXPECT_FALSE(keys.find(first));
  EXPECT_TRUE(keys.find(keys.current().name));
}

TEST(TicketKeys, APeerCannotReplaceAKeyOrAddALastingOne) {
  TicketKeys keys(minute(0));
  const TicketKeys::Key own = keys.current();
  const std::string secret_and_lifetime(36, '\xff');
  keys.merge(std::string(own.name.begin(), own.name.end()) + secret_and_lifetime, minute(0));
  EXPECT_EQ(keys.current().secret, own.secret);
  const std::string other = std::string(16, '\0') + secret_and_lifetime;
  keys.merge(other.substr(0, other.size() - 1), minute(0));
  EXPECT_FALSE(keys.find({}));
  keys.merge(other, minute(0));
  EXPECT_TRUE(keys.find({}));
  keys.tick(minute(240));
  EXPECT_FALSE(keys.find({}));
}

}  // namespace
}  // namespace meshmq::tls
