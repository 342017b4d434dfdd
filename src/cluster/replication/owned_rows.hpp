#pragma once
// A table of rows that each belong to one node, as replication sees it.

#include <cstdint>
#include <string>
#include <string_view>

#include <optional>
#include "base/cursor.hpp"
#include "cluster/routing/slot.hpp"

namespace meshmq::cluster {

/// A node's own rows.
inline constexpr Slot own_slot(0);

/// How a change affects the checksums with which an origin and its replicas are compared.
struct RowChange {
  int rows = 0;
  std::uint64_t digest = 0;  ///< to be mixed in by XOR
  bool routes = false;       ///< the route table needs a commit

  bool nothing() const { return rows == 0 && digest == 0; }
};

/// The owner of a row. This node is slot 0, regardless of its workers.
struct RowOwner {
  Slot slot;
  std::string_view node;
};

/// Valid during a visit.
struct OwnedRow {
  Slot owner;
  std::string_view key;
  std::string_view value;
  std::uint64_t digest = 0;
};

/// Only the owner writes a row. Other nodes hold replicas, which they drop when the owner is no longer a
/// member. Keys and values are bytes that only the table interprets. Thread rule: the control thread.
class OwnedRows {
 public:
  virtual ~OwnedRows() = default;
  /// Sets a row, or erases it (`add` false, `value` empty). Invalid and redundant changes have no effect.
  virtual RowChange apply(RowOwner owner, bool add, std::string_view key, std::string_view value) = 0;
  /// What such a row adds to the checksum.
  virtual std::uint64_t digest(std::string_view key, std::string_view value) const = 0;
  /// The rows of one owner or of all, in no order.
  virtual Cursor<OwnedRow> scan(std::optional<Slot> owner) const = 0;
};

}  // namespace meshmq::cluster
