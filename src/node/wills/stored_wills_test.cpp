#include "node/wills/stored_wills.hpp"

#include <gtest/gtest.h>

namespace meshmq::node {
namespace {

class StoredWillsTest : public ::testing::Test, public StorePort {
 protected:
  using Names = std::vector<std::string>;

  StoredWillsTest() { restart(); }

  void store(StoreBatch batch) override {
    for (const StoreChange& change : batch) {
      disk.erase(change.key);
      if (change.value) disk[change.key] = *change.value;
    }
  }
  void restart() {
    const auto publish = [this](const mqtt::MessagePtr& will, const Submissions::Done& done, Now at) {
      published.emplace_back(will->topic());
      done(broker::PublishRefusal::none, at);
    };
    wills.emplace(
        config, ++incarnation, writer,
        StoredWills::Node{[] { return true; }, [this] { return is_complete; },
                          [](std::string_view client_id) { return client_id == "has-session"; },
                          [this](std::string_view topic) { return retained[std::string(topic)]; }, publish});
    for (const auto& [key, value] : disk) wills->load(key, value);
  }
  void pass(int seconds) {
    for (; seconds > 0; --seconds) {
      now.mono += std::chrono::seconds(1);
      wills->tick(now);
      writer.end_of_turn(now);
      if (!writer.idle()) writer.stored({}, now);
    }
  }
  void connect(const std::string& id, bool retain = true, std::uint32_t delay_s = 0,
               const std::string& payload = "off") {
    wills->handle(
        WillLeft{id, mqtt::Message::make({.topic = id, .payload = payload, .retain = retain}), delay_s}, now);
    pass(1);
  }
  void meet(std::uint64_t peer) { wills->peer({"b@host", PeerCame{cluster::Slot(1), peer}}, now); }

  Config config;
  std::map<std::string, std::string> disk;
  std::map<std::string, mqtt::MessagePtr> retained;
  StoreWriter writer{*this, Logger()};
  std::optional<StoredWills> wills;
  std::uint64_t incarnation = 0;
  bool is_complete = true;
  Now now{};
  Names published;
};

TEST_F(StoredWillsTest, OnlyThoseOfDeadClientsArePublishedAndOnlyOnce) {
  for (const char* id : {"dead", "left", "returned", "has-session", "new-id"}) connect(id);
  wills->handle(WillDropped{"left"}, now);
  connect("not-retained", false);
  restart();
  connect("returned", false);
  retained["new-id"] = mqtt::Message::make({.topic = "new-id", .payload = "on"});
  pass(8);
  EXPECT_EQ(published, Names{});
  pass(3);
  restart();
  pass(60);
  EXPECT_EQ(published, Names{"dead"});
}

TEST_F(StoredWillsTest, WaitsForMembersAndForTheDelay) {
  connect("prompt");
  connect("delayed", true, 50);
  is_complete = false;
  restart();
  pass(29);
  EXPECT_EQ(published, Names{});
  pass(20);
  EXPECT_EQ(published, Names{"prompt"});
  pass(3);
  EXPECT_EQ(published, (Names{"prompt", "delayed"}));
}

TEST_F(StoredWillsTest, OnlyAPeerThatSawTheCrashHasHandledThem) {
  meet(7);
  connect("handled");
  restart();
  meet(7);
  pass(20);
  connect("lost");
  for (const int seconds : {3, 20}) {
    restart();
    meet(8);
    pass(seconds);
  }
  EXPECT_EQ(published, Names{"lost"});
}

TEST_F(StoredWillsTest, KeepsToTheLimit) {
  config.wills_bytes = 1500;
  for (const char* id : {"a", "a", "b"}) connect(id, true, 0, std::string(1000, 'x'));
  wills->handle(WillDropped{"a"}, now);
  connect("c", true, 0, std::string(1000, 'x'));
  restart();
  pass(20);
  EXPECT_EQ(published, Names{"c"});
}

}  // namespace
}  // namespace meshmq::node
