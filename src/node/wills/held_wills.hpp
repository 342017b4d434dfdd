#pragma once
// The wills of the clients that a node had when it paused.

#include <functional>
#include <map>
#include <string>
#include <unordered_set>

#include <deque>
#include "node/contract/submissions.hpp"
#include "node/sessions/moves/session_moves.hpp"
#include "node/wills/will_rows.hpp"

namespace meshmq::node {

/// During a long pause the majority publishes them, as for a failed node. This node publishes the rest when
/// it resumes, except for clients that have reconnected. A will that is not due yet returns to its session,
/// which stores it. Thread rule: one owner.
class HeldWills {
 public:
  using Keys = std::unordered_set<ClientKey>;

  /// `erase_row` deletes a client's replicated will.
  HeldWills(Submissions& submissions, SessionMoves& moves, std::function<void(const std::string&)> erase_row)
      : submissions_(submissions), moves_(moves), erase_row_(std::move(erase_row)) {}

  /// Sends a will to the node that has its session.
  std::function<void(const RestoreWill&)> give_back;

  void hold(const WillRows::Rows& rows, Now now);
  bool contains(const std::string& client_id) const { return held_.contains(client_id); }
  /// The client has a new will.
  void forget(const std::string& client_id) { held_.erase(client_id); }
  void publish_due(Now now);
  /// Offers up to `count` wills to their sessions, each once a second until it is taken or due.
  void return_to_sessions(std::size_t count, Now now);
  /// Another node has written a will for the client.
  void row_set(std::string_view client_id);

  /// Tells a returning node which of its wills are neither published nor void.
  static std::string outstanding_frame(const Keys& clients);
  void handle_outstanding(std::string_view frame);

 private:
  struct Held {
    mqtt::MessagePtr message;
    RowStamp session;
    std::uint32_t delay_s = 0;
    TimePoint due{};
    bool offered = false;
    bool taken = false;  ///< by a session on another node
  };

  /// The session has the will again, or the client has reconnected.
  bool is_over(const std::string& client_id, const Held& held) const;
  void publish(const std::string& client_id, const mqtt::MessagePtr& will, Now now);
  void end(const std::string& client_id);

  Submissions& submissions_;
  SessionMoves& moves_;
  std::function<void(const std::string&)> erase_row_;
  std::map<std::string, Held, std::less<>> held_;
  std::multimap<TimePoint, std::pair<std::string, mqtt::MessagePtr>> due_;
  std::deque<std::pair<TimePoint, std::string>> offers_;
};

}  // namespace meshmq::node
