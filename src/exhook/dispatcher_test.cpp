#include "exhook/dispatcher.hpp"

#include <gtest/gtest.h>

#include "protobuf/writer.hpp"

namespace meshmq::exhook {
namespace {

using protobuf::Writer;
using Verdict = Outcome::Verdict;
using namespace std::chrono_literals;

struct RecordingChannel final : Channel {
  struct Sent {
    CallId id;
    std::string path;
    std::string request;
  };
  void call(CallId id, const std::string& path, std::string_view request, Duration) override {
    sent.push_back({id, path, std::string(request)});
  }
  void cancel(CallId id) override {
    std::erase_if(sent, [&](const Sent& one) { return one.id == id; });
  }
  void renew() override { ++renewals; }

  std::deque<Sent> sent;
  int renewals = 0;
};

std::string registration(std::string_view hook, std::string_view filter = "#") {
  return Writer().bytes(1, Writer().text(1, hook).text(2, filter).take()).take();
}

std::string all_hooks() {
  return registration("client.authenticate") + registration("client.connected") +
         registration("message.publish") + registration("message.acked");
}

class DispatcherTest : public ::testing::Test {
 protected:
  void add(ServerSettings settings = {}) {
    dispatcher.add(std::move(settings), channels.emplace_back());
    dispatcher.tick(now);
  }
  void add_loaded(ServerSettings settings = {}) {
    add(std::move(settings));
    respond(all_hooks(), channels.size() - 1);
  }
  /// Answers the oldest call, and returns its method.
  std::string respond(const Result<std::string_view>& response = "", std::size_t server = 0) {
    const RecordingChannel::Sent call = channels[server].sent.at(0);
    channels[server].sent.pop_front();
    dispatcher.servers()[server].responded(call.id, response, now);
    return call.path.substr(call.path.rfind('/') + 1);
  }
  void submit(Hook hook, const std::string& key = {}, std::string request = {}) {
    Job job{.hook = hook, .token = ++tokens, .order_key = key, .request = std::move(request), .topic = "t"};
    if (hook == Hook::message_publish) job.message = mqtt::Message::make({.topic = "t"});
    dispatcher.submit({0, {job}}, now);
  }
  void wait(Duration time) {
    now.mono += time;
    dispatcher.tick(now);
  }
  std::vector<Outcome> outcomes() {
    auto replies = dispatcher.take_replies();
    return replies.empty() ? std::vector<Outcome>() : replies[0].second.outcomes;
  }
  std::size_t running() const { return channels[0].sent.size(); }
  ServerStatus status() const { return dispatcher.status()[0]; }

  Now now{TimePoint(1h)};
  std::uint64_t tokens = 0;
  std::deque<RecordingChannel> channels;
  Dispatcher dispatcher{{}, Logger()};
};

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
  EXPECT_TRUE(dispatcher.servers()[0].is_idle());
}

TEST_F(DispatcherTest, EventsLeaveRoomForOtherCallsWhoseTimeoutIncludesQueueing) {
  add_loaded();
  for (int i = 0; i < 2000; ++i) submit(Hook::client_connected);
  EXPECT_EQ(running(), HookServer::running_events_max);
  for (int i = 0; i < 2000; ++i) submit(Hook::client_authenticate);
  EXPECT_EQ(running(), HookServer::running_max);
  wait(5s);
  EXPECT_EQ(outcomes().size(), 2000U);
}

TEST_F(DispatcherTest, AFullBufferDropsMessageEventsFirstAndRaisesTheAlarm) {
  add_loaded();
  for (const Hook hook : {Hook::message_acked, Hook::client_connected}) {
    for (int i = 0; i < 30; ++i) submit(hook, "c", std::string(1 << 20, 'x'));
  }
  wait(100ms);
  EXPECT_EQ(status().counters.at(Hook::message_acked).dropped, 30U - 1 - 24);
  EXPECT_EQ(status().counters.at(Hook::client_connected).dropped, 30U - 8);
  EXPECT_NE(status().trouble, "");
  wait(1min);
  EXPECT_EQ(status().trouble, "");
}

TEST_F(DispatcherTest, OnlyARefusedCallIsRepeatedAndItKeepsItsPlace) {
  add_loaded({.refuse_on_failure = true});
  submit(Hook::message_publish, "c");
  submit(Hook::client_connected, "c");
  dispatcher.servers()[0].disconnected();
  respond(fail(Errc::refused, "GOAWAY"));
  wait(100ms);
  EXPECT_EQ(respond(all_hooks()), "OnProviderLoaded");
  EXPECT_EQ(respond(fail(Errc::unreachable, "reset")), "OnMessagePublish");
  EXPECT_EQ(outcomes().at(0).verdict, Verdict::failed);
  EXPECT_EQ(respond(), "OnClientConnected");
}

TEST_F(DispatcherTest, ASilentServerGoesDownAndItsEventsWaitForIt) {
  add_loaded();
  for (int i = 0; i < HookServer::timeouts_max; ++i) {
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
  dispatcher.servers()[0].disconnected();
  wait(100ms);
  submit(Hook::message_publish, "c");
  dispatcher.servers()[0].responded(channels[0].sent.back().id, fail(Errc::unreachable, "refused"), now);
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
}  // namespace meshmq::exhook
