#pragma once
// The replicated declarations of queues: docs/wire/queues-v1.md.

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "broker/contract/queues/queue_catalog.hpp"

namespace meshmq::node {

/// One row for each declaration, under an ID that also names its lanes. The ID follows from the name, the
/// filter and the number of earlier deletions: nodes that declare the same queue at once share its lane, and
/// a queue that is declared again inherits nothing. A deleted row stays, because only that proves that a
/// returning node's lane may be discarded. A new node does not know of deletions, and can revive an earlier
/// generation: the latest one then takes over its messages.
class QueueTable {
 public:
  struct Row {
    std::string id;
    std::string value;
  };

  void apply(std::string_view id, std::string_view value);

  /// The rows to write. For the last two, the queue must be in the catalog.
  Row declaration(const broker::QueueDefinition& queue) const;
  Row update(broker::QueueDefinition queue) const;
  std::vector<Row> deletion(std::string_view name) const;
  /// The row that declares or updates the queue, unless the table has this definition already.
  std::optional<Row> row_for(const broker::QueueDefinition& queue) const;

  const broker::DeclaredQueue* find(std::string_view name) const { return current_.find(name); }
  /// The same pointer as long as no row changes.
  const broker::QueueCatalogPtr& catalog() const;
  /// Queues that were declared with a name in use, on the other side of a partition, and have got a suffix.
  const std::set<std::string>& renamed() const { return renamed_; }
  bool is_deleted(std::string_view lane) const { return deleted_lanes_.contains(lane); }
  bool was_used() const { return !declared_.empty() || !deleted_lanes_.empty(); }
  std::size_t size() const { return declared_.size(); }

 private:
  std::string id_of(std::string_view name) const;
  std::vector<std::string> ids_with_prefix(std::string_view prefix) const;
  /// The declared generations of the same name and filter, oldest first.
  std::vector<std::string> generations_of(std::string_view id) const;
  void add_to_catalog(const std::string& id);

  std::map<std::string, broker::QueueDefinition, std::less<>> declared_;  ///< by ID
  std::set<std::string, std::less<>> deleted_lanes_;
  std::set<std::string> renamed_;
  broker::QueueCatalog current_;
  mutable broker::QueueCatalogPtr catalog_;  ///< a copy of it, for other threads
};

}  // namespace meshmq::node
