#pragma once
// The session directory: rows in which each node records the client ids whose sessions it owns.

#include <cstdint>
#include <optional>
#include <span>

#include "base/cursor.hpp"
#include "base/hash.hpp"
#include "cluster/contract/shared_rows.hpp"
#include "cluster/routing/slot.hpp"

namespace meshmq::cluster {

/// A 64-bit hash of a client id. A collision costs one needless request, never a session.
using ClientKey = std::uint64_t;

/// A node's directory entry for one of its sessions.
struct ClientRow {
  RowStamp stamp;  ///< of its last CONNECT; the newest session of an id wins
  /// The time of the last clean start. Sessions of this id from before it are void, on any node.
  std::uint64_t void_before = 0;

  friend bool operator==(const ClientRow&, const ClientRow&) = default;
};

/// One row's contribution to the checksum of all rows.
inline std::uint64_t client_row_digest(ClientKey key, const ClientRow& row) {
  return hash_mix(key, hash_mix(row.stamp.time, hash_mix(row.stamp.writer, row.void_before)));
}

/// This node's rows are under slot 0. Thread rule: the control thread.
class ClientRows {
 public:
  virtual ~ClientRows() = default;
  /// Returns the earlier row, if there was one.
  virtual std::optional<ClientRow> set(ClientKey key, Slot slot, const ClientRow& row) = 0;
  /// Returns the row that was erased.
  virtual std::optional<ClientRow> erase(ClientKey key, Slot slot) = 0;
  /// The rows of a node that has left are erased in slices. Lookups must not find them meanwhile.
  virtual void set_hidden(Slot, bool /*hidden*/) {}
  /// Loads the rows of these keys into the processor's cache.
  virtual void prefetch_rows(std::span<const ClientKey>) const {}
  struct Entry {
    ClientKey key = 0;
    Slot slot;
    ClientRow row;
  };
  /// The rows of all nodes, in no order.
  virtual Cursor<Entry> scan() const = 0;
};

}  // namespace meshmq::cluster
