// Rules and verdicts of backends as time passes.

#include "broker/channel/authorizing.hpp"

#include <gtest/gtest.h>

#include "broker/clients.hpp"
#include "broker/testing/broker_harness.hpp"

namespace meshmq::broker::testing {
namespace {

using namespace std::chrono_literals;

struct Authorized : ::testing::Test {
  Authorized() { h.broker.access().set({.ask = true}); }

  Rights allowing(const AclTopic& topic) const {
    const auto rules = compile_acl(AclRules{{.allow = true, .topics = {topic}}, AclRule::deny_the_rest()});
    return {.layers = {{}, {AclLayer::Kind::fetched, 1, rules}}, .fresh_until = h.now.mono + 1min};
  }
  TestClient& admit(const Rights& rights, const mqtt::Connect& packet = {.client_id = "a"}) {
    TestClient& client = h.connecting(packet);
    h.admits({.rights = std::make_shared<const Rights>(rights)});
    h.router.admissions.clear();
    return client.ignores();
  }
  void reply(const Admission& admission) {
    ASSERT_EQ(h.router.admissions.size(), 1U);
    h.broker.authorizing().answered(std::exchange(h.router.admissions, {}).back().first, admission, h.now);
    h.run();
  }
  void answer(const Rights& rights) { reply({.rights = std::make_shared<const Rights>(rights)}); }
  void backend_fails() { reply({.reason = mqtt::ReasonCode::server_unavailable}); }

  Harness h;
};

TEST_F(Authorized, OldRulesAreAskedForWhenTheyAreUsedAndPublishDoesNotWait) {
  auto& a = admit(allowing({"t"}));
  h.advance(2min);
  EXPECT_TRUE(h.router.admissions.empty());
  EXPECT_EQ(a.publishes("t", "x", 1).receives(), lines("PUBACK id=1 reason=10"));
  h.advance(1s);
  answer(allowing({"other"}));
  EXPECT_EQ(a.publishes("t", "x", 1).receives(), lines("PUBACK id=2 reason=87"));
  h.advance(2min);
  EXPECT_EQ(a.subscribes("t").receives(), lines("paused"));
  answer(allowing({"t"}));
  EXPECT_EQ(a.receives(), lines("resumed", "SUBACK id=3 code=0"));
}

TEST_F(Authorized, RulesOutlastTheirBackendForAWhileOnly) {
  auto& a = admit(allowing({"t"}));
  h.advance(10min);
  a.subscribes("t");
  backend_fails();
  EXPECT_EQ(a.receives(), lines("paused", "resumed", "SUBACK id=1 code=0"));
  h.advance(1min);
  EXPECT_EQ(a.publishes("t", "x", 1).receives(), lines("paused"));
  backend_fails();
  EXPECT_TRUE(a.closed());
  EXPECT_EQ(h.metrics().messages_publish, 0U);
}

TEST_F(Authorized, AWillThatNewRulesForbidIsDropped) {
  for (const char* allowed : {"other", "t"}) {
    EXPECT_EQ(h.metrics().messages_publish, 0U);
    auto& a = admit(allowing({"t"}), {.client_id = "a", .will = mqtt::Will{.topic = "t"}});
    h.broker.authorizing().forget({.client_id = "a"}, h.now);
    backend_fails();
    h.advance(2s);
    answer(allowing({allowed}));
    a.vanishes();
  }
  EXPECT_EQ(h.metrics().messages_publish, 1U);
}

TEST_F(Authorized, ANewSourceDecidesOnTheNextPacketTheWillAndTheSubscriptions) {
  TestClient& a = h.connecting({.client_id = "a", .will = mqtt::Will{.topic = "t"}});
  h.admits({});
  h.router.admissions.clear();
  a.subscribes("s").ignores();
  AccessFindings found;
  const auto revoke = [&] {
    h.broker.clients().review_access({.mode = ReviewMode::remove}, h.now,
                                     [&](const auto& all) { found = all; });
  };
  h.broker.authorizing().sources_changed(true, h.now);
  revoke();
  EXPECT_TRUE(found.is_provisional && !found.any());
  EXPECT_EQ(a.publishes("t", "x", 1).receives(), lines("paused"));
  answer(allowing({"other"}));
  EXPECT_EQ(a.receives(), lines("resumed", "PUBACK id=2 reason=87"));
  EXPECT_EQ(h.broker.clients().stats().subscriptions, 0U);
  revoke();
  EXPECT_FALSE(found.is_provisional || found.any());
  a.vanishes();
  EXPECT_EQ(h.metrics().messages_publish, 0U);
}

TEST_F(Authorized, AClientThatStaysAfterItsTokenMayDoNothing) {
  auto& a = admit({.superuser = true, .stays_after = true, .until = h.now.wall + 5000, .layers = {{}}});
  EXPECT_EQ(a.publishes("t", "x", 1).receives(), lines("PUBACK id=1 reason=10"));
  EXPECT_EQ(a.publishes("$SYS/t", "x", 1).receives(), lines("PUBACK id=2 reason=87"));
  h.advance(6s);
  EXPECT_EQ(a.publishes("t", "x", 1).receives(), lines("PUBACK id=3 reason=87"));
}

TEST_F(Authorized, AnAliasIsAskedAboutByItsTopic) {
  auto& a = admit({.layers = {{}, {AclLayer::Kind::asked, 1}}});
  a.sends(mqtt::Publish{.topic = "t", .topic_alias = 1});
  answer({.topics = {{AclAction::publish, "t", {true, h.now.mono}, {mqtt::QoS::at_most_once}}}});
  a.sends(mqtt::Publish{.topic_alias = 1});
  EXPECT_EQ(h.router.admissions.at(0).second.topics.at(0).topic, "t");
  answer({.topics = {{AclAction::publish, "t", {false, h.now.mono}, {mqtt::QoS::at_most_once}}}});
  EXPECT_EQ(h.metrics().messages_publish, 1U);
  EXPECT_EQ(h.metrics().packets_publish_auth_error, 1U);
}

TEST_F(Authorized, ANameWithinALevelCannotLeaveIt) {
  const Rights rights = allowing({.filter = "x-%c"});
  EXPECT_EQ(admit(rights).publishes("x-a", "x", 1).receives(), lines("PUBACK id=1 reason=10"));
  EXPECT_EQ(admit(rights, {.client_id = "a/#"}).publishes("x-a", "x", 1).receives(),
            lines("PUBACK id=1 reason=87"));
}

TEST_F(Authorized, AuthNeedsAMethodInConnect) {
  auto& a = admit(allowing({"t"}));
  a.sends(mqtt::Auth{.reason = mqtt::ReasonCode::reauthenticate, .authentication_method = ""});
  EXPECT_TRUE(a.closed());
}

}  // namespace
}  // namespace meshmq::broker::testing
