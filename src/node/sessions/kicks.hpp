#pragma once
// Keeps a kicked session from returning out of a replica or from a disk.

#include <cstdint>
#include <deque>
#include <functional>
#include <set>
#include <string>

#include "base/time.hpp"
#include "node/contract/config.hpp"
#include "node/contract/control_part.hpp"
#include "node/contract/ports.hpp"
#include "node/sessions/moves/session_moves.hpp"
#include "node/tables/lww_rows.hpp"
#include "node/tables/shared_writer.hpp"

namespace meshmq::node {

/// Ending a session does not end its copies. Its node may fail before the journal is committed, and during a
/// failover the former primary still has the session. A kick is therefore also a row of a shared table: the
/// client ID, and the time of the session's last CONNECT.
///
/// Invariant: while that row exists, every node ends a session of that client that is not newer. The row is
/// deleted when the cluster has been undisturbed for `keep_time`. Thread rule: one owner.
class Kicks final : public ControlPart {
 public:
  static constexpr Duration keep_time = std::chrono::minutes(1);

  /// These must outlive it.
  struct Node {
    const Config& config;
    ControlPorts& ports;
    SharedTables& tables;
    SharedWriter& writer;
    SessionMoves& moves;
    std::function<bool()> owns_sessions;  ///< they are restored, and have not failed over
    std::function<bool()> is_undisturbed;
  };

  explicit Kicks(Node node);

  /// False: no running node has a session of this client.
  bool record(const std::string& client_id, Now now);

  void tick(Now now) override;
  void write_rows(Now now) override;

 private:
  struct Seen {
    std::string client_id;
    std::string value;
    TimePoint at{};
  };

  void write_row(const std::string& client_id, std::string_view value, Now now);
  bool has_kicked_session(const std::string& client_id) const;
  void delete_old_rows(Now now);

  const Node node_;
  LwwRows rows_;
  std::set<std::string> unchecked_;  ///< clients whose row or session has changed
  std::set<std::string> ending_;  ///< checked again at the next tick: a worker may not have had the session
  std::deque<Seen> seen_;
  TimePoint last_tick_{};
  TimePoint disturbed_at_{};
};

}  // namespace meshmq::node
