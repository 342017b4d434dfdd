#pragma once
// A worker's clients as operators see them, and operator actions on them.

#include <cstddef>
#include <functional>
#include <optional>
#include <string_view>
#include <vector>

#include "broker/access_findings.hpp"
#include "broker/channel/connect/closing.hpp"
#include "broker/channel/subscribe/subscribing.hpp"
#include "broker/contract/reports/client_history.hpp"
#include "broker/contract/reports/client_info.hpp"

namespace meshmq::broker {

struct World;

/// Thread rule: the owner of the World.
class Clients {
 public:
  /// Why a client must be disconnected, or success.
  using Review = std::function<mqtt::ReasonCode(const ConnectedClient&)>;

  Clients(World& world, SessionLife& life, Closing& closing, Subscribing& subscribing,
          Authorizing& authorizing)
      : world_(world), life_(life), closing_(closing), subscribing_(subscribing), authorizing_(authorizing) {}

  /// Ordered by client id; with a client id, only that client or nothing. With `progress`, only the next
  /// slice. The subscriptions of one client may then span slices in any order, and repeat if it unsubscribes.
  std::vector<ClientInfo> list(std::string_view client_id = {}, const Selection& selection = {},
                               ListingProgress* progress = nullptr) const;
  std::vector<SubscriptionInfo> subscriptions(std::string_view client_id = {},
                                              const Selection& selection = {},
                                              ListingProgress* progress = nullptr) const;
  Stats stats() const;
  void find_problems(Now now, std::function<void(const ClientProblems&)> done);
  bool has_session(std::string_view client_id) const;
  /// The lanes, and the offline sessions without a pending will: their client ids and queued bytes.
  using Movable = std::vector<std::pair<std::string, std::size_t>>;
  /// Lists them in a job; `take` gets each slice.
  void movable_sessions(std::function<void(Movable, bool last)> take, Now now);

  /// Ends the connection and the session. False: there is no such client.
  bool kick(std::string_view client_id, Now now);
  /// Subscribes as if the client had requested it, without SUBACK. False: it is not connected here.
  bool subscribe(std::string_view client_id, const mqtt::Subscription& wanted, Subscribing::Outcome outcome);
  /// Nothing: it is not connected here.
  std::optional<mqtt::ReasonCode> unsubscribe(std::string_view client_id, std::string_view filter);
  /// Disconnects the clients that `judge` rejects; with a client id, only that one is checked. Their sessions
  /// are kept.
  void review(std::string_view client_id, Review judge, Now now);
  /// Runs an AccessReview in a job.
  void review_access(ReviewOptions options, Now now, std::function<void(const AccessFindings&)> done);
  /// Starts or stops refusing CONNECT with 0x9C (Use another server).
  void turn_away(bool on);
  /// Drops all wills, closes all connections and refuses new ones, or ends that.
  void pause(bool on, Now now);
  /// Closes up to `count` connections in a job, with 0x9C for MQTT 5 clients. `done` gets their number;
  /// sessions are kept.
  void send_away(std::size_t count, Now now, std::function<void(std::size_t)> done);
  /// Closes all connections in a job; MQTT 5 clients receive 0x8B ([MQTT5 3.14.2.1]). `done` gets the client
  /// ids of their persistent sessions.
  void shut_down(Now now, std::function<void(std::vector<std::string>)> done = {});

 private:
  Channel* connected(std::string_view client_id);

  World& world_;
  SessionLife& life_;
  Closing& closing_;
  Subscribing& subscribing_;
  Authorizing& authorizing_;
};

}  // namespace meshmq::broker
