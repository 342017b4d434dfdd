#pragma once
// A dispatcher whose servers are played by the test.

#include <gtest/gtest.h>
#include <deque>

#include "exhook/dispatcher.hpp"
#include "protobuf/writer.hpp"

namespace meshmq::exhook::testing {

using protobuf::Writer;
using Verdict = Outcome::Verdict;
using namespace std::chrono_literals;

struct RecordingChannel final : Channel {
  struct Sent {
    CallId id;
    std::string path;
    std::string request;
    PoolIndex index;
  };
  void call(PoolIndex index, CallId id, const std::string& path, std::string_view request,
            Duration) override {
    sent.push_back({id, path, std::string(request), index});
  }
  void cancel(CallId id) override {
    std::erase_if(sent, [&](const Sent& one) { return one.id == id; });
  }
  void renew(PoolIndex) override { ++renewals; }
  std::size_t stream_limit(PoolIndex) const override { return streams; }
  void probe(CallId) override { ++probes; }
  bool close_if_silent(CallId) override {
    ++silence_checks;
    return is_silent;
  }

  std::deque<Sent> sent;
  int renewals = 0;
  int probes = 0;
  int silence_checks = 0;
  bool is_silent = false;
  std::size_t streams = 10000;
};

struct RecordedWarnings final : LogSink {
  bool enabled(LogLevel level) const override { return level >= LogLevel::warning; }
  void write(LogLevel, std::string_view line, const LogContext&) override { text += line; }

  std::string text;
};

inline std::string registration(std::string_view hook, std::string_view filter = "#") {
  return Writer().bytes(1, Writer().text(1, hook).text(2, filter).take()).take();
}

inline std::string all_hooks() {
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
    dispatcher.servers()[server]->responded(call.id, response, now);
    return call.path.substr(call.path.rfind('/') + 1);
  }
  void submit(Hook hook, const std::string& key = {}, std::string request = {}) {
    Job job{.hook = hook, .token = ++tokens, .order_key = key, .request = std::move(request), .topic = "t"};
    if (hook == Hook::message_publish) job.message = mqtt::Message::make({.topic = "t"});
    job.overtakes_at = now.mono + 2s;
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
  RecordedWarnings warnings;
  Dispatcher dispatcher{{}, Logger(&warnings)};
};

}  // namespace meshmq::exhook::testing
