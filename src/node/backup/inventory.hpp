#pragma once
// Counts what a backup holds.

#include <string>
#include <unordered_map>

#include "cluster/contract/tables.hpp"
#include "node/backup/restore_rows.hpp"

namespace meshmq::node::backup {

class Inventory {
 public:
  explicit Inventory(WallMillis now) : now_(now) {}

  /// Call it for each part.
  Result<void> add_journal(const ReadPage& read);
  /// Call it for one part, since all have the same tables.
  Result<void> add_tables(const ReadPage& read);

  /// The sessions whose expiry interval has elapsed by now.
  std::size_t expired_sessions() const;
  /// Lines for operators.
  std::string text() const;

 private:
  void add_session(std::string_view head);

  const WallMillis now_;
  std::unordered_map<std::string, bool> expired_;  ///< by client ID: a moving session can be in two parts
  std::size_t messages_ = 0;
  std::map<cluster::SharedTable, std::size_t> rows_;
};

}  // namespace meshmq::node::backup
