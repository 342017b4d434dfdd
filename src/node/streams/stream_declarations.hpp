#pragma once
// Creates, changes and deletes streams, for operators and for the configuration.

#include <map>
#include <set>
#include <string>

#include "broker/contract/streams/stream_catalog.hpp"
#include "node/contract/config.hpp"
#include "node/queues/queue_table.hpp"
#include "node/tables/lww_rows.hpp"

namespace meshmq::node {

class SharedTables;
class SharedWriter;

/// Streams have a table of their own, whose rows, IDs and conflicts are those of QueueTable. Every interface
/// goes through these checks. Thread rule: the control thread.
class StreamDeclarations {
 public:
  StreamDeclarations(const Config& config, SharedTables& tables, SharedWriter& writer);

  /// Return the definition that create() or update() would store, or the reason for their refusal.
  Result<broker::StreamDefinition> check_create(const broker::QueueFields& fields) const;
  Result<broker::StreamDefinition> check_update(std::string_view name, broker::QueueFields fields) const;

  Result<void> create(const broker::QueueFields& fields, Now now);
  /// Fields that are not given keep their values.
  Result<void> update(std::string_view name, broker::QueueFields fields, Now now);
  Result<void> remove(std::string_view name, Now now);
  /// Declares the streams of this node's configuration. Returns the conflicts of all streams, by name.
  std::map<std::string, std::string> reconcile(Now now);

  bool was_used() const { return table_.was_used(); }
  /// The declared streams. The pointer changes only when a row does.
  const broker::StreamCatalogPtr& catalog() const;
  Result<broker::DeclaredStream> find(std::string_view name) const;
  bool is_configured(std::string_view name) const { return config_.streams.contains(name); }
  /// Whether the lane's stream was deleted. A lane whose declaration has not arrived yet is not obsolete.
  bool is_obsolete(std::string_view lane) const;

 private:
  Result<broker::DeclaredStream> find_changeable(std::string_view name) const;
  Result<broker::StreamDefinition> check_new(const broker::StreamDefinition& stream) const;
  static Result<broker::StreamDefinition> check_change(const broker::StreamDefinition& from,
                                                       const broker::StreamDefinition& to);
  Result<void> store(const Result<broker::StreamDefinition>& checked, Now now);
  void write(const QueueTable::Row& row, Now now);

  const Config& config_;
  SharedWriter& writer_;
  LwwRows rows_;
  QueueTable table_;
  std::set<std::string> used_names_;  ///< includes the names of deleted streams
  mutable broker::StreamCatalogPtr catalog_;
  /// A configured definition is written once, so that nodes with different files do not overwrite each other
  /// for ever.
  std::map<std::string, broker::StreamDefinition> applied_;
};

}  // namespace meshmq::node
