#pragma once
// Exclusive subscriptions: one client in the whole cluster has `$exclusive/<filter>`.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "base/time.hpp"
#include "node/contract/messages.hpp"
#include "node/exclusive/exclusive_rows.hpp"

namespace meshmq::node {

/// What ExclusiveClaims needs of its node. Never calls back.
class ExclusiveClaimsPorts {
 public:
  virtual ~ExclusiveClaimsPorts() = default;
  virtual cluster::RowStamp next_stamp(Now now) = 0;
  /// A timestamp of another node: our later ones must be greater.
  virtual void observe(cluster::RowStamp stamp) = 0;
  /// Replaces this node's row for the name; without a value, deletes it.
  virtual void write_row(std::string_view name, std::string value) = 0;
  virtual void lose(WorkerIndex worker, ExclusiveLost lost) = 0;
  /// The client's session is here.
  virtual bool is_here(const std::string& client_id) const = 0;
  /// The session has left for another node, but may not have arrived.
  virtual bool is_leaving(const std::string& client_id) const = 0;
};

/// Each node has at most one row per name: the local client that holds or requests the subscription. A
/// request is refused if another client's row is known. Otherwise its row is written, and once every live
/// peer has it (PeerGate), all concurrent requests are known: the earliest wins, unless one was already
/// granted. Rows of one client on two nodes do not conflict, so a session keeps its subscriptions when it
/// moves. Two holders (after a partition) are a conflict: the earlier one keeps the subscription, and the
/// other's node revokes it. Rows of unreachable nodes block no request.
///
///     ask() -> asked -- check() --> held -- released(), or lost to an earlier one
///                 \-- refused         \--> its session leaves: until another node's row shows it
///
/// Why this is correct: docs/adr/0013-exclusive-subscriptions.md. Pure. Thread rule: one owner (the control
/// thread).
class ExclusiveClaims {
 public:
  /// A conflict is resolved after this time, by which a session that has become void has been ended.
  static constexpr Duration contest_wait = std::chrono::seconds(5);
  static constexpr Duration contest_sweep = std::chrono::seconds(1);
  static constexpr Duration absence_sweep = std::chrono::seconds(5);

  ExclusiveClaims(const ExclusiveRows& rows, ExclusiveClaimsPorts& ports) : rows_(rows), ports_(ports) {}

  // --- peers
  void peer_up(Slot slot);
  void peer_down(Slot slot) { peers_.erase(slot.value); }
  /// A row from another node.
  void row(Slot slot, std::string_view name, std::string_view value);

  // --- from the workers
  /// Adds the filters that another client holds to `request.refused`; the others wait for check().
  void ask(SubscribeRequest& request, Now now);
  /// Called once every live peer has the rows of ask(), so that all concurrent requests are known.
  void check(SubscribeRequest& request);
  void arrived(const ExclusiveArrived& granted, Now now);
  void released(const ExclusiveReleased& released);

  /// Called before the iteration's rows are replicated.
  void before_end_of_turn();
  void tick(Now now);

 private:
  struct Mine {
    WorkerIndex worker;
    ExclusiveClaim claim;
    TimePoint contested_since{};
  };
  using Claims = std::map<std::string, Mine, std::less<>>;

  /// Visits the claims to this name in the rows of other nodes, live or not.
  template <class Visit>
  void for_each_other(std::string_view name, Visit&& visit) const;
  /// The first claim of another client on a live node for which `wanted(claim)` holds.
  template <class Wanted>
  std::optional<ExclusiveClaim> find_competing_claim(std::string_view name, std::string_view client_id,
                                                     Wanted&& wanted) const;
  void write(const std::string& name, const Mine& mine);
  Claims::iterator erase(Claims::iterator it);
  Claims::iterator give_up(Claims::iterator it, std::string winner);
  bool settle_doubled(const std::string& name);
  bool settle_contest(const std::string& name, Now now);
  void sweep_absent();

  const ExclusiveRows& rows_;
  ExclusiveClaimsPorts& ports_;
  std::set<std::uint32_t> peers_;  ///< slots of the live peers
  Claims mine_;
  std::set<std::string> contested_;  ///< our names that another client may hold too
  std::set<std::string> doubled_;    ///< our names that the same client holds on another node
  TimePoint next_contest_sweep_{};
  TimePoint next_absence_sweep_{};
};

}  // namespace meshmq::node
