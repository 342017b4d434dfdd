#pragma once
// Creates, changes and deletes queues or streams, for operators and for the configuration.

#include <functional>
#include <map>
#include <string>

#include "cluster/contract/tables.hpp"
#include "node/integration/integration_context.hpp"
#include "node/queues/queue_table.hpp"
#include "node/tables/lww_rows.hpp"

namespace meshmq::node {

struct DeclarationKind;

/// The declarations in one shared table: that of queues, or that of streams. Both have the rows, IDs and
/// conflicts of QueueTable. Every interface goes through these checks. Thread rule: the control thread.
class Declarations {
 public:
  using AlarmTexts = std::map<std::string, std::string>;

  /// `context` must outlive the declarations.
  Declarations(const IntegrationContext& context, cluster::SharedTable table);

  /// Called with the ID of each row that has changed.
  std::function<void(std::string_view id)> on_change;

  // --- operators
  /// Return the definition that create() or update() would store, or the reason for their refusal.
  Result<broker::QueueDefinition> check_create(const broker::QueueFields& fields) const;
  Result<broker::QueueDefinition> check_update(std::string_view name, broker::QueueFields fields) const;
  Result<void> create(const broker::QueueFields& fields, Now now);
  /// Fields that are not given keep their values.
  Result<void> update(std::string_view name, broker::QueueFields fields, Now now);
  Result<void> remove(std::string_view name, Now now);

  const QueueTable& table() const { return table_; }
  /// Also finds a queue of dead letters. The lane of a stream is not the one in the result: see
  /// StreamControl::catalog().
  Result<broker::DeclaredQueue> find(std::string_view name) const;

  // --- this node's configuration
  bool is_configured(std::string_view name) const { return configured_.contains(name); }
  /// Declares what is configured. A definition that cannot take effect is a conflict for set_alarms().
  void apply_configuration(Now now);
  /// Raises these alarms and those about conflicts, and ends all others that the last call has raised.
  void set_alarms(AlarmTexts alarms, Now now);
  /// A starting node accepts no clients until it routes messages to all that is configured, or until
  /// Config::start_wait has passed.
  bool delays_start() const { return !started_ && !configured_.empty(); }
  void advance_start(const std::function<bool(const broker::DeclaredQueue&)>& is_routed, Now now);

 private:
  Result<broker::DeclaredQueue> find_changeable(std::string_view name) const;
  Result<broker::QueueDefinition> check_new(const broker::QueueDefinition& wanted) const;
  Result<broker::QueueDefinition> check_change(const broker::QueueDefinition& from,
                                               const broker::QueueDefinition& to) const;
  Result<void> check_members(const broker::QueueDefinition& wanted) const;
  Result<void> store(const Result<broker::QueueDefinition>& checked, Now now);
  void write(const QueueTable::Row& row, Now now);

  const IntegrationContext& context_;
  const DeclarationKind& kind_;
  const std::map<std::string, broker::QueueDefinition, std::less<>>& configured_;
  LwwRows rows_;
  QueueTable table_;
  /// A configured definition is written once, so that nodes with different files do not overwrite each other
  /// for ever.
  std::map<std::string, broker::QueueDefinition> applied_;
  std::map<std::string, std::string> unapplied_;  ///< why a configured definition is not in effect, by name
  AlarmTexts alarms_;
  bool started_ = false;
  TimePoint start_deadline_{};
};

}  // namespace meshmq::node
