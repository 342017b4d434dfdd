#include "base/random.hpp"
#include "exhook/testing/dispatcher_fixture.hpp"

namespace meshmq::exhook::testing {
namespace {

class HookServerTest : public DispatcherTest {
 protected:
  void submit_each(Hook hook, int clients) {
    for (int i = 0; i < clients; ++i) submit(hook, std::to_string(i));
  }
  std::string respond_to_last() {
    std::swap(channels[0].sent.front(), channels[0].sent.back());
    return respond();
  }
  const tl::unexpected<Error> unavailable = fail(Errc::unreachable, "502");
};

TEST_F(HookServerTest, AMessageOvertakesItsClientsEventsInsteadOfTimingOut) {
  add_loaded();
  for (int i = 0; i < 20; ++i) submit(Hook::client_connected, "c");
  submit(Hook::message_publish, "c");
  for (int i = 0; i < 5; ++i) {
    ASSERT_EQ(running(), 1U);
    EXPECT_EQ(respond(), "OnClientConnected");
    wait(1s);
  }
  EXPECT_EQ(respond_to_last(), "OnMessagePublish");
  submit(Hook::message_publish, "c");
  EXPECT_EQ(respond_to_last(), "OnMessagePublish") << "the same events are not awaited twice";
  while (running() != 0) respond();
  EXPECT_EQ(status().total().succeeded, 22U);
}

TEST_F(HookServerTest, MessagesWaitForASlowServerAndLatencyAloneLimitsNothing) {
  add_loaded();
  submit_each(Hook::message_publish, 6000);
  const auto serve = [&](Duration latency, int rounds) {
    for (int round = 0; round < rounds; ++round) {
      wait(latency);
      for (std::size_t count = running(); count != 0; --count) respond();
    }
    return running();
  };
  EXPECT_EQ(serve(10ms, 1), CallLimits::window_max);
  EXPECT_EQ(serve(3s, 2), CallLimits::window_max);
  EXPECT_EQ(status().total().failed, 0U);
}

TEST_F(HookServerTest, MessagesDoNotQueueUpBehindAHandlerThatHangs) {
  add_loaded();
  submit_each(Hook::message_publish, 2000);
  wait(4s);
  submit(Hook::client_connected);
  respond_to_last();
  wait(1s);
  wait(100ms);
  EXPECT_LT(running(), 50U);
  EXPECT_EQ(outcomes().size() + running(), 2001U) << "only a few calls and the reload are left";
}

TEST_F(HookServerTest, AnAccessCallWaitsForItsClientsEventsButNotForEverAndHoldsNothingUp) {
  add_loaded();
  submit(Hook::client_connected, "c");
  submit(Hook::client_authenticate, "c");
  ASSERT_EQ(running(), 1U);
  respond();
  submit(Hook::client_connected, "c");
  submit(Hook::client_authenticate, "c");
  EXPECT_EQ(running(), 2U);
  wait(2s);
  EXPECT_EQ(running(), 3U);
}

TEST_F(HookServerTest, LoginsFindAStreamWithinThePeersLimit) {
  add_loaded();
  channels[0].streams = 16;
  submit_each(Hook::client_connected, 100);
  submit_each(Hook::client_authenticate, 100);
  EXPECT_EQ(running(), 8U);
  for (int i = 0; i < 100; ++i) submit(Hook::message_publish);
  EXPECT_EQ(running(), 14U);
  for (int i = 0; i < 100; ++i) submit(Hook::client_authenticate);
  EXPECT_EQ(running(), 16U);
}

TEST_F(HookServerTest, CallsOutliveAnyNumberOfGoawaysAndDoNotWaitForTheLoad) {
  add_loaded();
  submit(Hook::message_publish, "c");
  for (int i = 0; i < 10; ++i) {
    dispatcher.servers()[0]->disconnected(0, true);
    EXPECT_EQ(respond(fail(Errc::refused, "GOAWAY")), "OnMessagePublish");
    wait(100ms);
  }
  EXPECT_EQ(respond_to_last(), "OnMessagePublish");
  EXPECT_EQ(respond(registration("client.connect")), "OnProviderLoaded");
  EXPECT_TRUE(status().handles(Hook::client_connect));
}

TEST_F(HookServerTest, AMessageThatUsesUpItsAttemptsIsCountedAndRaisesTheAlarm) {
  add_loaded();
  submit(Hook::message_publish, "c");
  for (int i = 0; i < HookServer::attempts_max; ++i) {
    EXPECT_EQ(status().trouble, "");
    EXPECT_EQ(respond(unavailable), "OnMessagePublish");
    wait(100ms);
  }
  EXPECT_EQ(status().total().unchecked, 1U);
  EXPECT_NE(status().trouble.find("unchecked"), std::string::npos);
}

TEST_F(HookServerTest, EventsWaitForAnUnavailableServerAndAreNotRepeated) {
  add_loaded();
  for (const char* text : {"lost", "kept"}) submit(Hook::client_connected, "c", text);
  respond(unavailable);
  for (int i = 0; i < Subchannel::load_attempts_max; ++i) {
    EXPECT_TRUE(status().up);
    wait(1s);
    EXPECT_EQ(respond(unavailable), "OnProviderLoaded");
  }
  EXPECT_FALSE(status().up);
  wait(1s);
  respond(all_hooks());
  EXPECT_EQ(channels[0].sent.at(0).request, "kept");
}

TEST_F(HookServerTest, AMessageOnADeadConnectionIsRepeatedOnANewOne) {
  add_loaded();
  channels[0].is_silent = true;
  submit(Hook::message_publish, "c");
  wait(2500ms);
  EXPECT_EQ(channels[0].probes, 1);
  wait(2500ms);
  dispatcher.servers()[0]->disconnected(0, false);
  respond(unavailable);
  wait(100ms);
  respond(all_hooks());
  EXPECT_EQ(respond(), "OnMessagePublish");
}

TEST_F(HookServerTest, AClientKeepsOneConnectionOfThePoolAndAvoidsThoseThatAreDown) {
  add_loaded({.pool_size = 3});
  respond(unavailable);
  respond(all_hooks());
  EXPECT_TRUE(status().trouble.starts_with("1 of 3 connections"));
  for (int round = 0; round < 2; ++round) submit_each(Hook::client_authenticate, 50);
  std::set<PoolIndex> used;
  for (std::size_t i = 0; i < 50; ++i) {
    EXPECT_EQ(channels[0].sent.at(i).index, channels[0].sent.at(i + 50).index);
    used.insert(channels[0].sent[i].index);
  }
  EXPECT_EQ(used, (std::set<PoolIndex>{0, 2}));
}

TEST_F(HookServerTest, AHookOfOneReplicaAppliesToAllClientsAndFailsClosed) {
  add_loaded({.pool_size = 2});
  respond(registration("message.publish", "other"));
  EXPECT_TRUE(status().handles(Hook::message_publish, "t"));
  submit_each(Hook::client_authenticate, 20);
  EXPECT_EQ(std::ranges::count(channels[0].sent, 0, &RecordingChannel::Sent::index), 20);
  while (running() != 0) respond();
  outcomes();
  dispatcher.servers()[0]->disconnected(0, false);
  submit(Hook::client_authenticate);
  wait(100ms);
  EXPECT_TRUE(outcomes().empty());
  respond(fail(Errc::io, "13"));
  wait(1s);
  EXPECT_EQ(outcomes().at(0).verdict, Verdict::failed);
  respond(registration("message.publish"));
  EXPECT_FALSE(status().handles(Hook::client_authenticate));
  EXPECT_NE(warnings.text.find("The hook client.authenticate"), std::string::npos);
  EXPECT_EQ(warnings.text.find("The hook message.publish"), std::string::npos);
}

TEST_F(HookServerTest, RetriesVisitTheOtherConnections) {
  add({.pool_size = 3});
  while (running() != 0) respond(all_hooks());
  submit(Hook::message_publish, "c");
  std::set<PoolIndex> used;
  for (int i = 0; i < 4; ++i, wait(100ms)) {
    used.insert(channels[0].sent.at(0).index);
    respond(unavailable);
  }
  EXPECT_EQ(used.size(), 3U);
}

TEST_F(HookServerTest, CallsDoNotWaitForOneConnectionWhileAnotherIsReady) {
  add_loaded({.pool_size = 2});
  submit_each(Hook::client_authenticate, 20);
  EXPECT_EQ(running(), 21U);
}

TEST_F(HookServerTest, ALoginLeavesADeadConnectionInTimeToTryAnother) {
  add_loaded({.pool_size = 2});
  respond(all_hooks());
  channels[0].is_silent = true;
  submit(Hook::client_authenticate);
  wait(2500ms);
  wait(1249ms);
  EXPECT_EQ(channels[0].silence_checks, 0);
  wait(1ms);
  EXPECT_EQ(channels[0].silence_checks, 1);
  respond(unavailable);
  wait(100ms);
  EXPECT_EQ(respond_to_last(), "OnClientAuthenticate");
}

TEST_F(HookServerTest, TheAlarmForUncheckedMessagesOutlastsTheOutage) {
  add_loaded();
  dispatcher.servers()[0]->disconnected(0, false);
  wait(100ms);
  respond(fail(Errc::io, "13"));
  submit(Hook::message_publish);
  wait(1s);
  respond(all_hooks());
  EXPECT_NE(status().trouble.find("unchecked"), std::string::npos);
  wait(1min);
  EXPECT_EQ(status().trouble, "");
}

TEST_F(HookServerTest, UnderRandomFaultsEveryJobEndsAndAClientsMessagesStayInOrder) {
  constexpr Hook hooks[] = {Hook::message_publish, Hook::message_acked, Hook::client_connected,
                            Hook::client_authenticate};
  constexpr Errc errors[] = {Errc::refused, Errc::unreachable, Errc::timed_out, Errc::io};
  add({.pool_size = 2});
  channels[0].streams = 4;
  Random random(1);
  auto& sent = channels[0].sent;
  std::size_t awaited = 0;
  for (int step = 0; step < 20'000; ++step) {
    const bool is_calm = step > 15'000;
    if (const Hook hook = hooks[random.below(4)]; !is_calm && random.percent(50)) {
      submit(hook, std::to_string((tokens + 1) % 5));
      if (!is_event(hook)) ++awaited;
    }
    if (random.percent(5)) wait(Duration(random.below(3000)));
    if (!is_calm && random.percent(2))
      dispatcher.servers()[0]->disconnected(static_cast<PoolIndex>(step % 2), random.percent(50));
    if (sent.empty()) continue;
    std::swap(sent.front(), sent[random.below(sent.size())]);
    !is_calm&& random.percent(30) ? respond(fail(errors[random.below(4)], "fault")) : respond(all_hooks());
  }
  std::map<std::uint64_t, std::uint64_t> last;
  for (const Outcome& outcome : outcomes()) {
    --awaited;
    if (!outcome.message) continue;
    ASSERT_LT(std::exchange(last[outcome.token % 5], outcome.token), outcome.token);
  }
  EXPECT_EQ(awaited, 0U);
  EXPECT_TRUE(status().up && dispatcher.servers()[0]->is_idle());
}

}  // namespace
}  // namespace meshmq::exhook::testing
