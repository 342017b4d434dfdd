#pragma once
// The key behind the SCRAM salts of unknown users (docs/wire/access-v1.md).

#include <string>

#include "base/entropy.hpp"
#include "base/time.hpp"
#include "node/tables/lww_rows.hpp"
#include "node/tables/shared_tables.hpp"
#include "node/tables/shared_writer.hpp"

namespace meshmq::node {

/// A salt that differed between nodes or restarts would reveal that its user does not exist, so the key is
/// stored and replicated. If several nodes have made one, the oldest applies. Thread rule: one owner.
class MockSaltKey {
 public:
  MockSaltKey(SharedTables& shared, SharedWriter& writer, Entropy& entropy);

  /// Makes the key if there is none.
  std::string get(Now now);

 private:
  SharedWriter& writer_;
  Entropy& entropy_;
  LwwRows rows_;
};

}  // namespace meshmq::node
