#pragma once
// Snapshots that carry non-durable sessions across a clean restart.

#include <functional>
#include <string>
#include <string_view>
#include <unordered_set>

#include "base/hash.hpp"
#include "base/result.hpp"
#include "broker/session/moving.hpp"
#include "node/sessions/moves/session_moves.hpp"
#include "node/tables/store_writer.hpp"

namespace meshmq::node {

/// A stopping node saves the sessions that no other node has taken, and restores them at its next start. A
/// record is erased as soon as it is stale: when the client reconnects, or the session ends or moves. An old
/// session therefore never replaces a newer one. Form on disk: docs/wire/store-v1.md. Thread rule: one
/// owner.
class ShutdownSnapshots {
 public:
  ShutdownSnapshots(SessionMovesPorts& node, SessionMoves& moves, StoreWriter& writer)
      : node_(node), moves_(moves), writer_(writer) {}

  /// A record from disk: the session goes to its worker. `grace` as in SessionRestore. It is erased
  /// instead if `superseded(its stamp)`.
  Result<void> load(std::string_view client_id, std::string_view record, Duration grace,
                    const std::function<bool(RowStamp)>& superseded);
  /// Writes the record.
  void keep(const broker::SessionSnapshot& session);
  /// Erases the record: the session has moved, ended, or got a client.
  void changed(std::string_view client_id);
  bool has(std::string_view client_id) const { return saved_ids_.contains(client_id); }
  std::size_t size() const { return saved_ids_.size(); }

 private:
  SessionMovesPorts& node_;
  SessionMoves& moves_;
  StoreWriter& writer_;
  std::unordered_set<std::string, StringHash, std::equal_to<>> saved_ids_;  ///< client ids of the records
};

}  // namespace meshmq::node
