#pragma once
// Creates, changes and deletes queues, for operators and for the configuration.

#include <map>
#include <string>

#include "node/contract/config.hpp"
#include "node/queues/queue_table.hpp"
#include "node/tables/lww_rows.hpp"

namespace meshmq::node {

class SharedTables;
class SharedWriter;

/// Every interface goes through these checks. Thread rule: the control thread.
class QueueDeclarations {
 public:
  QueueDeclarations(const Config& config, SharedTables& tables, SharedWriter& writer);

  /// Return the definition that create() or update() would store, or the reason for their refusal.
  Result<broker::QueueDefinition> check_create(const broker::QueueFields& fields) const;
  Result<broker::QueueDefinition> check_update(std::string_view name, broker::QueueFields fields) const;

  Result<void> create(const broker::QueueFields& fields, Now now);
  /// Fields that are not given keep their values.
  Result<void> update(std::string_view name, broker::QueueFields fields, Now now);
  Result<void> remove(std::string_view name, Now now);

  /// Declares the queues of this node's configuration. Returns why some are not in effect, by name.
  std::map<std::string, std::string> apply_configuration(Now now);

  const QueueTable& table() const { return table_; }
  /// Also finds a queue of dead letters.
  Result<broker::DeclaredQueue> find(std::string_view name) const;
  bool is_configured(std::string_view name) const { return config_.queues.contains(name); }

 private:
  Result<broker::DeclaredQueue> find_changeable(std::string_view name) const;
  Result<broker::QueueDefinition> check_new(const broker::QueueDefinition& queue) const;
  Result<broker::QueueDefinition> check_change(const broker::QueueDefinition& from,
                                               const broker::QueueDefinition& to) const;
  Result<void> check_members(const broker::QueueDefinition& queue) const;
  Result<void> store(const Result<broker::QueueDefinition>& checked, Now now);
  void write(const QueueTable::Row& row, Now now);

  const Config& config_;
  SharedWriter& writer_;
  LwwRows rows_;
  QueueTable table_;
  /// Each is written once, so that nodes with different files do not overwrite each other for ever.
  std::map<std::string, broker::QueueDefinition> applied_;
};

}  // namespace meshmq::node
