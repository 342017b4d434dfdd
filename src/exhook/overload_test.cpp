#include "exhook/testing/dispatcher_fixture.hpp"

namespace meshmq::exhook::testing {
namespace {

class HookOverloadTest : public DispatcherTest {
 protected:
  void publish(int clients) {
    for (int i = 0; i < clients; ++i) submit(Hook::message_publish, std::to_string(tokens));
  }
  /// Plays a thread pool with a queue, and returns how long it took to finish all calls.
  Duration serve(std::size_t threads, Duration latency) {
    const TimePoint start = now.mono;
    std::map<CallId, TimePoint> started;
    for (const auto& sent = channels[0].sent; !sent.empty(); wait(100ms)) {
      while (!sent.empty() && started.contains(sent[0].id) && started[sent[0].id] + latency <= now.mono)
        respond();
      for (std::size_t i = 0; i < std::min(threads, sent.size()); ++i) started.emplace(sent[i].id, now.mono);
    }
    return now.mono - start;
  }
  const tl::unexpected<Error> shed =
      fail(Errc::limit_exceeded, "gRPC status 8: Concurrent RPC limit exceeded!");
};

TEST_F(HookOverloadTest, MessagesDoNotFailInTheServersQueue) {
  add_loaded();
  publish(800);
  EXPECT_LT(serve(16, 1s), 55s);
  EXPECT_EQ(status().total().succeeded, 800U);
}

TEST_F(HookOverloadTest, TheWindowShrinksForASingleThread) {
  add_loaded();
  publish(100);
  serve(1, 700ms);
  EXPECT_EQ(status().total().succeeded, 100U);
}

TEST_F(HookOverloadTest, AUniformlySlowServerGetsManyCallsAtOnce) {
  add_loaded();
  publish(500);
  EXPECT_LT(serve(1000, 3s), 30s);
  EXPECT_EQ(status().total().succeeded, 500U);
}

TEST_F(HookOverloadTest, AServerThatSlowsDownChecksEverythingAndTheLimitLapses) {
  add_loaded();
  for (const Duration latency : {30ms, 1000ms}) {
    publish(200);
    serve(10, latency);
  }
  EXPECT_EQ(status().total().succeeded, 400U);
  wait(11s);
  publish(200);
  EXPECT_EQ(running(), 200U);
}

TEST_F(HookOverloadTest, SlowHandlersDelayNobodyAndOvertakenCallsFailAtTheirTimeout) {
  add_loaded();
  publish(1);
  respond();
  publish(60);
  wait(3s);
  respond();
  publish(1);
  ASSERT_EQ(running(), 60U);
  std::swap(channels[0].sent.front(), channels[0].sent.back());
  respond();
  wait(2s);
  EXPECT_EQ(status().total().failed, 59U);
}

TEST_F(HookOverloadTest, TheRestOfABurstIsRepeatedWithoutAnotherReduction) {
  add_loaded();
  publish(100);
  wait(3s);
  for (int i = 0; i < 20; ++i) respond();
  wait(1s);
  publish(20);
  for (int i = 0; i < 6; ++i) wait(1s);
  EXPECT_EQ(running(), 10U);
  EXPECT_EQ(status().total().failed, 0U);
}

TEST_F(HookOverloadTest, AFewHangingCallsDoNotBlockTheOthers) {
  add_loaded();
  publish(110);
  for (int tick = 0; tick < 25; ++tick) {
    wait(100ms);
    while (running() > 10) {
      std::rotate(channels[0].sent.begin(), channels[0].sent.end() - 1, channels[0].sent.end());
      respond();
    }
  }
  EXPECT_EQ(status().total().succeeded, 100U);
}

TEST_F(HookOverloadTest, AServerThatShedsItsReloadStaysUp) {
  add_loaded();
  for (const bool graceful : {true, true, false, true}) {
    dispatcher.servers()[0]->disconnected(0, graceful);
    wait(1s);
    EXPECT_EQ(respond(shed), "OnProviderLoaded");
    publish(1);
    EXPECT_EQ(respond(), "OnMessagePublish");
  }
}

TEST_F(HookOverloadTest, ShedMessagesAreRepeatedMoreSlowlyAndFinallyRefused) {
  add_loaded();
  publish(5);
  while (running() != 0) respond(shed);
  wait(100ms);
  EXPECT_EQ(running(), 1U);
  for (int i = 1; i < HookServer::attempts_max; ++i, wait(100ms)) {
    EXPECT_TRUE(outcomes().empty());
    while (running() != 0) respond(shed);
  }
  EXPECT_EQ(outcomes().at(4).verdict, Verdict::provoked);
  publish(1);
  respond(fail(Errc::limit_exceeded, "gRPC status 8: Received message larger than max"));
  EXPECT_EQ(outcomes().at(0).verdict, Verdict::provoked);
}

}  // namespace
}  // namespace meshmq::exhook::testing
