#include "exhook/testing/dispatcher_fixture.hpp"

namespace meshmq::exhook::testing {
namespace {

TEST_F(DispatcherTest, TriesEachVersionOnceAndThenWaitsASecond) {
  add({.auto_reconnect = 60s});
  for (const Version version : {Version::v2, Version::v3, Version::v1}) {
    EXPECT_EQ(channels[0].sent.at(0).path, path_of(version, "OnProviderLoaded"));
    respond(fail(Errc::unsupported, "12"));
  }
  wait(999ms);
  EXPECT_EQ(running(), 0U);
  wait(1ms);
  EXPECT_EQ(running(), 1U);
}

TEST_F(DispatcherTest, WithoutAutoReconnectAFailedServerKeepsDenying) {
  add({.auto_reconnect = 0s});
  wait(5s);
  wait(1h);
  submit(Hook::client_authenticate);
  EXPECT_EQ(running(), 0U);
  EXPECT_EQ(outcomes().at(0).verdict, Verdict::failed);
}

TEST_F(DispatcherTest, AJobFinishesWithTheServersThatItBeganWith) {
  add_loaded();
  add_loaded();
  HookServer& removed = *dispatcher.servers()[1];
  submit(Hook::client_authenticate);
  dispatcher.set_order({dispatcher.servers()[0]});
  EXPECT_TRUE(dispatcher.uses(removed));
  respond();
  removed.responded(channels[1].sent.at(0).id, Writer().varint(3, 1).take(), now);
  EXPECT_EQ(outcomes().at(0).verdict, Verdict::allow);
  EXPECT_FALSE(dispatcher.uses(removed));
}

TEST_F(DispatcherTest, ContinuePassesItsValueOnAndALaterFailureOverridesIt) {
  add_loaded();
  add_loaded();
  const std::string allow = Writer().varint(3, 1).take();
  submit(Hook::client_authenticate);
  respond(allow);
  EXPECT_EQ(channels[1].sent.at(0).request, Writer().varint(2, 1).take());
  respond("", 1);
  EXPECT_EQ(outcomes().at(0).verdict, Verdict::allow);
  submit(Hook::client_authenticate);
  respond(allow);
  respond(Writer(allow).varint(1, 7).take(), 1);
  EXPECT_EQ(outcomes().at(0).verdict, Verdict::failed);
}

TEST_F(DispatcherTest, AValueOfTheWrongKindIsIgnored) {
  add_loaded();
  submit(Hook::message_publish);
  respond(Writer().varint(1, 2).varint(3, 0).take());
  EXPECT_EQ(outcomes().at(0).verdict, Verdict::undecided);
}

TEST_F(DispatcherTest, APublishWaitsForItsClientsEventsExceptThoseOfMessages) {
  add_loaded();
  for (const Hook hook : {Hook::message_acked, Hook::message_acked, Hook::client_connected,
                          Hook::message_publish, Hook::client_connected})
    submit(hook, "c");
  for (const char* method :
       {"OnMessageAcked", "OnClientConnected", "OnMessagePublish", "OnMessageAcked", "OnClientConnected"}) {
    ASSERT_EQ(running(), 1U);
    EXPECT_EQ(respond(), method);
  }
  EXPECT_TRUE(dispatcher.servers()[0]->is_idle());
}

TEST_F(DispatcherTest, EventsLeaveRoomForOtherCallsWhichAllFailIfTheServerIsSilent) {
  add_loaded();
  for (int i = 0; i < 2000; ++i) submit(Hook::client_connected);
  EXPECT_EQ(running(), CallLimits::events_max);
  for (int i = 0; i < 2000; ++i) submit(Hook::client_authenticate);
  EXPECT_EQ(running(), CallLimits::events_max + CallLimits::access_max);
  wait(5s);
  EXPECT_EQ(outcomes().size(), 2000U);
}

TEST_F(DispatcherTest, AFullBufferDropsMessageEventsFirstAndRaisesTheAlarm) {
  add_loaded();
  for (const Hook hook : {Hook::message_acked, Hook::client_connected}) {
    for (int i = 0; i < 30; ++i) submit(hook, "c", std::string(1 << 20, 'x'));
  }
  wait(100ms);
  EXPECT_EQ(status().counters.at(Hook::message_acked).dropped, 30U - 24);
  EXPECT_EQ(status().counters.at(Hook::client_connected).dropped, 30U - 8);
  EXPECT_NE(status().trouble, "");
  wait(1min);
  EXPECT_EQ(status().trouble, "");
}

TEST_F(DispatcherTest, ARefusedCallIsRepeatedAndKeepsItsPlace) {
  add_loaded({.refuse_on_failure = true});
  submit(Hook::message_publish, "c");
  submit(Hook::client_connected, "c");
  dispatcher.servers()[0]->disconnected(0, false);
  respond(fail(Errc::refused, "closed"));
  wait(100ms);
  EXPECT_EQ(respond(all_hooks()), "OnProviderLoaded");
  EXPECT_EQ(respond(fail(Errc::io, "13")), "OnMessagePublish");
  EXPECT_EQ(outcomes().at(0).verdict, Verdict::failed);
  EXPECT_EQ(respond(), "OnClientConnected");
}

TEST_F(DispatcherTest, ASilentServerGoesDownAndItsEventsWaitForIt) {
  add_loaded();
  for (int i = 0; i < Subchannel::timeouts_max; ++i) {
    EXPECT_EQ(channels[0].renewals, 0);
    submit(Hook::client_authenticate);
    wait(5s);
  }
  EXPECT_EQ(channels[0].renewals, 1);
  wait(5s);
  submit(Hook::client_authenticate);
  submit(Hook::client_connected);
  EXPECT_EQ(outcomes().size(), 6U);
  wait(1s);
  respond(all_hooks());
  EXPECT_EQ(status().trouble, "");
  EXPECT_EQ(respond(), "OnClientConnected");
}

/// A will that is overtaken by its client's next message would leave the client marked as offline.
TEST_F(DispatcherTest, AFailureDoesNotOvertakeAnEarlierMessageOfItsClient) {
  add_loaded();
  submit(Hook::message_publish, "c");
  dispatcher.servers()[0]->disconnected(0, false);
  wait(100ms);
  submit(Hook::message_publish, "c");
  dispatcher.servers()[0]->responded(channels[0].sent.back().id, fail(Errc::io, "13"), now);
  submit(Hook::message_publish, "c");
  respond();
  std::vector<std::uint64_t> order;
  for (const Outcome& outcome : outcomes()) order.push_back(outcome.token);
  EXPECT_EQ(order, (std::vector<std::uint64_t>{1, 2, 3}));
}

TEST(ExHookResponses, ATruncatedOrInvalidRegistrationIsAnError) {
  const std::string whole = registration("message.publish", "a/+");
  EXPECT_EQ(decode_loaded(whole).value(), (Registration{{Hook::message_publish, {"a/+"}}}));
  for (std::size_t size = 1; size < whole.size(); ++size) EXPECT_FALSE(decode_loaded(whole.substr(0, size)));
  EXPECT_EQ(decode_loaded(registration("message.acked", "#/a")).error().message,
            "invalid topic filter '#/a'");
}

}  // namespace
}  // namespace meshmq::exhook::testing
