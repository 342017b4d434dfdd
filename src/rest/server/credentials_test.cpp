#include "rest/server/credentials.hpp"

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

namespace meshmq::rest {
namespace {

using namespace std::chrono_literals;

Now at(Duration time) {
  return {TimePoint(1h + time), 0};
}

TEST(CredentialsTest, AreReadFromTheHeader) {
  const auto credential = basic_credential("Basic YTpiOmM=");
  ASSERT_TRUE(credential);
  EXPECT_EQ(credential->id, "a");
  EXPECT_EQ(credential->secret, "b:c");
  for (const char* header : {"", "Basic", "Basic ", "Bearer YTpi", "Basic YQ==", "Basic YTpi*"})
    EXPECT_FALSE(basic_credential(header)) << header;
}

http::Request from(std::string peer, http::Headers headers = {}) {
  return {.method = "GET", .target = "/", .headers = std::move(headers), .body = {}, .peer = std::move(peer)};
}

TEST(CredentialsTest, ThisMachineIsWhoAsksByLoopback) {
  for (const char* peer : {"127.0.0.1", "127.8.9.1", "::1", "::ffff:127.0.0.1"})
    EXPECT_TRUE(comes_from_here(from(peer))) << peer;
  for (const char* peer : {"10.0.0.1", "128.0.0.1", "::", "fe80::1", "::ffff:10.0.0.1", "", "localhost"})
    EXPECT_FALSE(comes_from_here(from(peer))) << peer;
  EXPECT_FALSE(comes_from_here(from("127.0.0.1", {{"x-forwarded-for", "10.0.0.1"}})))
      << "a proxy passes it on";
  EXPECT_FALSE(comes_from_here(from("127.0.0.1", {{"forwarded", "for=10.0.0.1"}})));
  for (const char* host : {"127.0.0.1:18083", "[::1]:18083", "localhost"})
    EXPECT_TRUE(comes_from_here(from("127.0.0.1", {{"host", host}}))) << host;
  for (const char* host : {"mqtt.example.com", "10.0.0.1:18083", "broker"})
    EXPECT_FALSE(comes_from_here(from("127.0.0.1", {{"host", host}}))) << host;
}

TEST(CredentialsTest, NamesThatAnybodyMayGiveToThisNodeAreNotItsOwn) {
  const std::vector<std::string> names = {"node1.example.com", "*.Lab.example.com"};
  for (const char* host :
       {"", "127.0.0.1:18083", "10.0.0.1", "[::1]:18083", "[2001:db8::1]", "localhost:18083", "a.localhost",
        "broker", "broker:18083", "node1.example.com", "Node1.Example.com.:18083", "x.lab.example.com"})
    EXPECT_TRUE(may_mean_this_node(host, names)) << host;
  for (const char* host :
       {"rebind.evil.example:18083", "example.com", "xnode1.example.com", "lab.example.com",
        "node1.example.com.evil.example", "127.0.0.1.evil.example", "10.0.0", "localhost.evil.example"})
    EXPECT_FALSE(may_mean_this_node(host, names)) << host;
  const std::vector<std::string> all = {"*"};
  EXPECT_TRUE(may_mean_this_node("rebind.evil.example", all));
}

TEST(LoginGuardTest, EachFailureDoublesTheWait) {
  LoginGuard guard;
  for (unsigned i = 1; i < LoginGuard::free_attempts; ++i) guard.failed("a", at(0s));
  EXPECT_EQ(guard.wait("a", at(0s)), 0s);
  guard.failed("a", at(0s));
  EXPECT_EQ(guard.wait("a", at(0s)), 1s);
  EXPECT_EQ(guard.wait("b", at(0s)), 0s);
  EXPECT_EQ(guard.wait("a", at(1s)), 0s);
  guard.failed("a", at(1s));
  EXPECT_EQ(guard.wait("a", at(1s)), 2s);
  for (int i = 0; i < 100; ++i) guard.failed("a", at(1s));
  EXPECT_EQ(guard.wait("a", at(1s)), LoginGuard::wait_max);
  guard.succeeded("a");
  EXPECT_EQ(guard.wait("a", at(1s)), 0s);
}

TEST(LoginGuardTest, ForgetsAndIsBounded) {
  LoginGuard guard;
  for (unsigned i = 0; i < LoginGuard::free_attempts; ++i) guard.failed("a", at(0s));
  guard.failed("a", at(LoginGuard::memory));
  EXPECT_EQ(guard.wait("a", at(LoginGuard::memory)), 0s) << "counted anew";
  for (std::size_t i = 0; i < LoginGuard::addresses_max; ++i) guard.failed(std::to_string(i), at(1h));
  for (unsigned i = 0; i < LoginGuard::free_attempts; ++i) guard.failed("late", at(1h));
  EXPECT_EQ(guard.wait("late", at(1h)), 0s) << "there is no room to remember it";
}

}  // namespace
}  // namespace meshmq::rest
