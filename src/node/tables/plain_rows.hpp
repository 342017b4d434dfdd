#pragma once
// An owned table with opaque keys and values.

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "base/hash.hpp"
#include "cluster/replication/owned_rows.hpp"

namespace meshmq::node {

using cluster::Slot;

/// Keys and values are stored as received. Thread rule: the control thread.
class PlainRows final : public cluster::OwnedRows {
 public:
  /// Ordered, so that a scan can resume and growth never rehashes.
  using Rows = std::map<std::string, std::string, std::less<>>;

  /// Called after a row has been added or its value has changed.
  std::function<void(Slot owner, std::string_view key, std::string_view value)> on_set;
  /// Called after a row has been erased.
  std::function<void(Slot owner, const std::string& key, std::string value)> on_erase;

  cluster::RowChange apply(cluster::RowOwner owner, bool add, std::string_view key,
                           std::string_view value) override;
  Cursor<cluster::OwnedRow> scan(std::optional<Slot> owner) const override;
  std::uint64_t digest(std::string_view key, std::string_view value) const override;

  /// nullptr if there are none.
  const Rows* of(Slot owner) const;
  /// Iterates over the owners that have rows, each with its rows.
  std::map<Slot, Rows>::const_iterator begin() const { return rows_.begin(); }
  std::map<Slot, Rows>::const_iterator end() const { return rows_.end(); }
  /// Removes and returns an owner's rows, without calling on_erase.
  Rows take(Slot owner);

 private:
  std::map<Slot, Rows> rows_;
};

}  // namespace meshmq::node
