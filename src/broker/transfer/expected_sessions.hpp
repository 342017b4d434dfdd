#pragma once
// Subscribes on behalf of sessions that are about to move here.

#include <chrono>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "broker/channel/connect/session_life.hpp"
#include "broker/channel/world.hpp"

namespace meshmq::broker {

/// A placeholder collects the messages that are routed between a session's snapshot and its arrival. The
/// session then has no gap, even if its former owner cannot relay them. These are only additional copies: a
/// limit can cost their order, but loses nothing. Thread rule: one owner.
class ExpectedSessions {
 public:
  static constexpr Duration lifetime = std::chrono::seconds(30);
  /// For the messages of one placeholder, and for a description.
  static constexpr std::size_t bytes_max = 256 * 1024;

  ExpectedSessions(World& world, SessionLife& life) : world_(world), life_(life) {}

  /// On the session's owner: its subscriptions, for expect().
  std::string describe(std::string_view client_id) const;
  /// `routed` is called when all nodes know the routes.
  void expect(std::string_view client_id, std::string_view subscriptions, std::function<void()> routed,
              Now now);
  /// True if the token was one of ours.
  bool routes_done(SubscribeToken token);

  void collect(const Session& placeholder, const Outgoing& outgoing);
  /// That node is lost, so its earlier messages may never have reached the sessions' owners.
  void forget_origin(std::uint16_t origin);
  /// Ends the placeholder. Returns the messages that a snapshot with these watermarks certainly lacks.
  std::vector<Outgoing> end(std::string_view client_id, std::string_view watermarks);
  void tick(Now now);

 private:
  struct Expected {
    std::unique_ptr<Session> placeholder = std::make_unique<Session>();
    std::deque<Outgoing> messages;
    std::size_t bytes = 0;
    TimePoint until{};
  };

  World& world_;
  SessionLife& life_;
  std::map<std::string, Expected, std::less<>> expected_;
  std::deque<std::pair<TimePoint, std::string>> deadlines_;
  std::map<SubscribeToken, std::pair<std::string, std::function<void()>>> routing_;
};

}  // namespace meshmq::broker
