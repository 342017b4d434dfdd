#pragma once
// Adds the subscriptions of a large session in slices, before the session is installed.

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "broker/channel/connect/session_life.hpp"
#include "broker/channel/world.hpp"
#include "broker/transfer/session_snapshot.hpp"

namespace meshmq::broker {

/// A placeholder that receives nothing gets the subscriptions, with their routes and journal rows.
/// The session then takes them over in one step, so it never exists in part, in memory or on disk. Until then
/// its messages are relayed or hinted, as for a snapshot that is still in transit. Thread rule: one owner.
class SubscriptionStaging {
 public:
  using Done = std::function<void(Now)>;
  struct Staged {
    std::unique_ptr<Session> placeholder = std::make_unique<Session>();
    RowNumber number = 0;    ///< of its journal rows; 0: it has none
    SubscribeToken token{};  ///< whose answer marks the routes as known
  };

  SubscriptionStaging(World& world, SessionLife& life) : world_(world), life_(life) {}

  /// The client's CONNECTs wait until `done` has returned.
  void begin(const std::string& client_id, Cursor<SavedSubscription> subscriptions, RowNumber number,
             Done done);
  bool contains(std::string_view client_id) const { return staged_.contains(client_id); }
  bool in_progress(std::string_view client_id) const { return world_.staging.contains(client_id); }
  /// Adds the remaining subscriptions in one step.
  void finish(const std::string& client_id, Now now);
  /// Returns nothing, and undoes the staging, if the client has got a session here meanwhile.
  std::optional<Staged> take(std::string_view client_id);
  void discard(Staged staged);

 private:
  bool add_slice(Staged& staged, const Cursor<SavedSubscription>& subscriptions, Budget& budget);

  World& world_;
  SessionLife& life_;
  std::map<std::string, Staged, std::less<>> staged_;
};

}  // namespace meshmq::broker
