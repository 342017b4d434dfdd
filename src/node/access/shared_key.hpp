#pragma once
// A random key that is the same on all nodes and after a restart (docs/wire/access-v1.md).

#include <string>

#include "base/entropy.hpp"
#include "base/time.hpp"
#include "node/contract/fwd.hpp"
#include "node/tables/lww_rows.hpp"
#include "node/tables/shared_tables.hpp"

namespace meshmq::node {

/// If several nodes have made one, the oldest applies. Thread rule: one owner.
class SharedKey {
 public:
  SharedKey(SharedTable table, SharedTables& shared, SharedWriter& writer, Entropy& entropy);

  /// Makes the key if there is none.
  std::string get(Now now);

 private:
  const SharedTable table_;
  SharedWriter& writer_;
  Entropy& entropy_;
  LwwRows rows_;
};

}  // namespace meshmq::node
