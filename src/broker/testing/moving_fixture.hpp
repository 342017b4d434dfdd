#pragma once
// The durable session "a", subscribed to "t", on its way through a series of nodes.

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "broker/testing/journal_fixture.hpp"

namespace meshmq::broker::testing {

class MovingSession : public Journal {
 protected:
  MovingSession() {
    reader("a").vanishes();
    write();
    replica = disk;
  }
  SessionTransfer& transfer() { return h->broker.transfer(); }
  std::string exported() { return transfer().export_snapshot("a", h->now).value(); }
  void start_other_node() {
    disk.clear();
    crash();
  }
  void promote(WallMillis clock_ahead = 0) {
    JournalReplay replay = JournalReplay::of_replica(clock_ahead);
    for (const auto& [key, value] : replica) EXPECT_TRUE(replay.load(key, value));
    Replayed replayed = replay.finish(h->now);
    replayed.sessions.at(0).session->arrival->former_owners.promote_from("lost");
    transfer().promote_replica(replayed.sessions.at(0), false, h->now);
    h->run();
  }
  /// A message of one sequence, in which the letter is its position.
  mqtt::MessageParts letter(std::string_view payload, WallMillis clock_error = 0) {
    return {.topic = "t",
            .payload = payload,
            .qos = mqtt::QoS::at_least_once,
            .created_at = h->now.wall + clock_error,
            .id = static_cast<std::uint64_t>(payload.front()),
            .sequenced = true};
  }
  /// The payloads that the client gets when it resumes.
  std::string resumed() {
    transfer().arrival_over("a", h->now);
    TestClient& client = h->connecting(durable("a"));
    write();
    std::string got;
    client.reads([&](const mqtt::Packet& packet) {
      if (const auto* publish = std::get_if<mqtt::Publish>(&packet)) got += publish->payload;
    });
    return got;
  }

  std::map<std::string, std::string> replica;
};

}  // namespace meshmq::broker::testing
