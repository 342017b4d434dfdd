#pragma once
// Sessions that have arrived and whose former owners still relay messages to them.

#include <algorithm>
#include <map>
#include <string>
#include <unordered_map>
#include <vector>

#include "node/sessions/moves/move_context.hpp"

namespace meshmq::node {

/// The second half of an incoming move, from the snapshot to wire::Over. A session has several sources if it
/// moved quickly or was merged. Pure. Thread rule: one owner.
class Arrivals {
 public:
  explicit Arrivals(MoveContext& context) : context_(context) {}

  enum class Cause : std::uint8_t { move, promotion };

  /// `stamp`: what the session is registered with.
  void add(const std::string& client_id, MoveId source, Cause cause, RowStamp stamp, Now now);
  /// Nothing more will be relayed by this source. Returns the client id; empty: the source is unknown.
  std::string end_source(const MoveId& source, Now now);
  /// Returns the clients whose sessions were arriving from that node.
  std::vector<std::string> peer_down(const std::string& node, Now now);

  void handle(const SessionImported& m, Now now);
  /// Tells the sources that all nodes know the session's new routes.
  void confirm_adoption(const std::string& client_id);
  void handle(const std::string& node, const wire::Relay& f);
  void handle(const std::string& node, const wire::CaughtUp& f, Now now);

  bool contains(const std::string& client_id) const { return arrivals_.contains(client_id); }
  bool has_source(const std::string& client_id, const std::string& node) const;
  /// Messages that are older than those which the session buffers may still be relayed.
  bool is_behind(const std::string& client_id, Now now) const;
  /// With a raised cluster.replay_wait, a promoted session neither moves nor gets its client until its
  /// promotion ends, because either would release the messages that it holds back for their order.
  bool awaits_replay(const std::string& client_id) const;

 private:
  struct Arrival {
    RowStamp stamp;
    std::vector<MoveId> sources;    ///< the newest last
    std::vector<MoveId> caught_up;  ///< those that have sent wire::CaughtUp
    TimePoint since{};              ///< of the newest source
    Cause cause = Cause::move;      ///< likewise

    bool has_caught_up(const MoveId& source) const {
      return std::find(caught_up.begin(), caught_up.end(), source) != caught_up.end();
    }
  };

  /// Empty: none.
  std::string client_of(const MoveId& source) const;

  MoveContext& context_;
  std::unordered_map<std::string, Arrival> arrivals_;
  std::map<MoveId, std::string> clients_;
};

}  // namespace meshmq::node
