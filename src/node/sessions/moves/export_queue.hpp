#pragma once
// Decides when a move may send its next page or its snapshot.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <unordered_map>

#include "cluster/contract/byte_budget.hpp"

namespace meshmq::node {

/// Each destination has a ByteBudget, to which bytes return when that node has committed them. Sessions whose
/// clients wait go first, and small ones before large ones. Thread rule: one owner.
class ExportQueue {
 public:
  /// A node that commits nothing still gets its minimum once in this time.
  static constexpr Duration confirmation_wait = std::chrono::seconds(5);

  struct Turn {
    std::string client_id;
    std::size_t bytes = 0;  ///< that the move may send
  };

  explicit ExportQueue(std::size_t minimum) : minimum_(minimum) {}

  /// `bytes`: of the whole session; 0: unknown, and presumably few.
  void wait(const std::string& client_id, const std::string& node, bool client_waits, std::size_t bytes);
  /// Reserves the turn's bytes. Nothing: no waiting move has room.
  std::optional<Turn> next(Now now);
  /// Replaces the reservation.
  void sent(const std::string& client_id, std::size_t bytes, Now now);
  void confirmed(const std::string& client_id, Now now);
  void erase(const std::string& client_id);
  void tick(Now now);

  bool is_waiting(const std::string& client_id) const;
  bool has_waiting(const std::string& node) const;
  /// Each budget is charged exactly what its moves have in transit.
  bool is_balanced() const;

 private:
  using Rank = std::tuple<bool, std::size_t, std::uint64_t>;
  struct Destination {
    cluster::ByteBudget budget;
    std::map<Rank, std::string> waiting{};
  };
  struct Move {
    Destination* to = nullptr;
    std::optional<Rank> rank{};  ///< while it waits
    std::size_t charged = 0;
    TimePoint charged_at{};
  };

  std::size_t minimum_;
  std::map<std::string, Destination> destinations_;
  std::unordered_map<std::string, Move> moves_;
  std::uint64_t last_ticket_ = 0;
};

}  // namespace meshmq::node
