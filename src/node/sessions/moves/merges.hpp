#pragma once
// Duplicate sessions of one client id, left by a partition, by concurrent CONNECTs or by a failover.

#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "node/sessions/moves/move_context.hpp"

namespace meshmq::node {

/// When the directory shows two sessions of one client id, the owner of the newer one claims the older one
/// and merges it into its own. A session that is promoted from a replica is merged in the same way with the
/// one that this node may have. Pure. Thread rule: one owner.
class Merges {
 public:
  static constexpr std::size_t checks_per_tick = 1000;
  /// More would queue up behind each other until they time out, and then be repeated.
  static constexpr std::size_t claims_max = 200;

  explicit Merges(MoveContext& context) : context_(context) {}

  /// False postpones the claim of the older sessions.
  std::function<bool(const std::string& client_id, Now)> may_claim;

  /// Another node may have an older session of this client id.
  void check(const std::string& client_id) { unchecked_.insert(client_id); }
  void tick(Now now);

  /// See SessionMoves.
  [[nodiscard]] bool promote(const std::string& primary, const ClientRow& row, SessionPromoted promoted,
                             Now now);
  bool end_promotion(Budget& budget, Now now);

  /// As check(), after a pause in which a disk may gain space.
  void check_later(const std::string& client_id, Now now) {
    postponed_.emplace_back(now.mono + std::chrono::seconds(30), client_id);
  }

 private:
  /// False: the session is moving; try again later.
  bool claim_duplicates(const std::string& client_id, Now now);

  MoveContext& context_;
  std::deque<std::pair<TimePoint, std::string>> postponed_;
  std::set<std::string> unchecked_;
  std::vector<std::string> claimed_;  ///< client ids whose older sessions are being requested
  std::map<std::string, std::set<std::string>> unreachable_;  ///< client ids, by the node that is down
  std::deque<MoveId> promoted_;                               ///< sources in Arrivals, until end_promotion()
};

}  // namespace meshmq::node
