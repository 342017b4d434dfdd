#pragma once
// Offers sessions to other nodes at the pace of cluster.handover_rate.

#include <cstddef>
#include <deque>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/time.hpp"
#include "cluster/cluster.hpp"
#include "node/contract/config.hpp"
#include "node/sessions/moves/session_moves.hpp"

namespace meshmq::node {

/// The other node claims a session as if its client had connected there. It declines by staying silent.
/// Thread rule: one owner.
class SessionOffers {
 public:
  static constexpr Duration answer_wait = std::chrono::seconds(5);
  static constexpr std::size_t open_max = 1000;

  struct Offer {
    std::string client_id;
    std::string node{};               ///< empty: the nodes that keep running take turns
    std::optional<RowStamp> stamp{};  ///< the offer is void once the session has another stamp
    std::size_t attempt = 0;
    bool urgent = false;  ///< its client is about to reconnect
    TimePoint until{};
  };

  SessionOffers(const Config& config, const cluster::Cluster& cluster, SessionMoves& moves)
      : config_(config), cluster_(cluster), moves_(moves) {}

  /// Resets the pace and moved(). `catch_up`: how much lost time may be made up for by exceeding the rate.
  void begin(Duration catch_up);
  void add(Offer offer) { waiting_.push_back(std::move(offer)); }
  /// Offers that were made stay open.
  void cancel() { waiting_.clear(); }
  /// Stops waiting for an open offer.
  void forget(const std::string& client_id) {
    std::erase_if(open_, [&](const Offer& offer) { return offer.client_id == client_id; });
  }
  /// Closes the offers that have ended, and returns those that were declined.
  std::vector<Offer> collect(Now now);
  void send(Now now);
  bool busy() const { return !waiting_.empty() || !open_.empty(); }
  std::size_t moved() const { return moved_; }

 private:
  void earn_credit(Now now);
  bool has_room_for(const Offer& offer) const;
  bool is_valid(const Offer& offer) const;

  const Config& config_;
  const cluster::Cluster& cluster_;
  SessionMoves& moves_;
  std::deque<Offer> waiting_;
  std::vector<Offer> open_;
  Duration catch_up_{0};
  std::optional<TimePoint> credited_at_;
  double credit_ = 0;  ///< offers that the rate allows
  std::size_t turn_ = 0;
  std::size_t moved_ = 0;
};

}  // namespace meshmq::node
