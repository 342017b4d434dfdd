#pragma once
// The replicated rows of the session directory.

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/packed_map.hpp"
#include "cluster/replication/client_rows.hpp"

namespace meshmq::node {

using cluster::ClientKey;
using cluster::ClientRow;
using cluster::RowStamp;
using cluster::Slot;

/// A promoted session is slightly older than its original, which wins if it is still running. Its timestamp
/// keeps the time, and has a writer from a range that no hash of a node name hits.
inline RowStamp promoted_stamp(RowStamp original, std::uint64_t chance) {
  return {original.time, std::min(original.writer, std::uint64_t{1} << 40) - 1 - chance % (1U << 20)};
}
inline bool is_promoted(RowStamp stamp) {
  return stamp.writer >> 39 == 1;
}

/// Nearly every key has one holder; several only during a move or after a partition. Thread rule: one owner.
class ClientTable {
 public:
  struct Holder {
    Slot slot;
    ClientRow row;
  };

  std::optional<ClientRow> set(ClientKey key, Slot slot, const ClientRow& row);
  std::optional<ClientRow> erase(ClientKey key, Slot slot);
  void set_hidden(Slot slot, bool hidden) { hidden ? (void)hidden_.insert(slot) : (void)hidden_.erase(slot); }
  /// The newest first, without hidden ones.
  std::vector<Holder> holders(ClientKey key) const;
  void for_each_row(const std::function<void(ClientKey, Slot, const ClientRow&)>& visit) const;
  Cursor<cluster::ClientRows::Entry> scan() const;
  void prefetch_rows(std::span<const ClientKey> keys) const;
  bool contains(ClientKey key) const { return holder_count(key) > 0; }
  bool is_contested(ClientKey key) const { return holder_count(key) > 1; }
  std::size_t size() const { return size_; }

 private:
  std::size_t holder_count(ClientKey key) const;
  /// Returns the row that was replaced.
  std::optional<ClientRow> exchange(ClientKey key, Slot slot, const std::optional<ClientRow>& row);

  PackedMap holders_;  ///< all of one key in one value
  cluster::SlotSet hidden_;
  std::size_t size_ = 0;
  std::string scratch_;
};

}  // namespace meshmq::node
