#pragma once
// The replicated definitions of rules, resources and shared actions, and which of them are in effect.

#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/log.hpp"
#include "cluster/cluster.hpp"
#include "node/integration/messages.hpp"
#include "node/tables/lww_rows.hpp"
#include "node/tables/shared_tables.hpp"
#include "node/tables/shared_writer.hpp"
#include "rule/catalog/catalog.hpp"

namespace meshmq::node {

/// A rule must run on every node, because a message may enter anywhere. So each node also publishes the
/// definitions of its configuration files, in rows of its own. For each id, this node's own file comes first,
/// then the file of another member, then what was stored through the API. Thread rule: one owner.
class DefinitionTable {
 public:
  using Name = std::pair<rule::DefinitionKind, std::string>;
  struct Changes {
    RulesChanged rules{};
    bool resources = false;
    bool any = false;
    std::vector<std::string> edited_rules{};  ///< unlike those that were only compiled again
  };

  DefinitionTable(const cluster::Cluster& cluster, SharedTables& shared, SharedWriter& writer, Logger log);

  const rule::Catalog& catalog() const { return catalog_; }
  /// Of the valid resources.
  const std::map<std::string, rule::SinkOptions, std::less<>>& sinks() const { return sinks_; }
  const std::map<std::string, rule::CompiledRulePtr, std::less<>>& running() const { return running_; }
  /// Why definitions are not in effect.
  const std::map<Name, std::string>& problems() const { return problems_; }
  /// The member whose configuration defines it; empty: none.
  std::string configured_by(const Name& name) const;

  /// An empty value deletes the row.
  void store(const Name& name, std::string_view value, Now now);
  void set_configured(const rule::Definitions& definitions);
  void ignore_forwards_of(const std::vector<std::string>& bridges);
  /// Brings the catalog up to date with the rows.
  void apply();
  Changes take_changes() { return std::exchange(changes_, {}); }
  /// Follows the membership, and writes this node's rows. Only once the stored rows have been loaded.
  void tick(Now now);

 private:
  void changed(std::string_view key, std::string_view value);
  const std::string* stored_form(const Name& name) const;
  template <class Definition, class Decode>
  void update(const Name& name, rule::Catalog::ById<Definition>& definitions, Decode decode);
  void update_sink(const std::string& id);
  void compile(const std::string& id);
  void warn_of_second_feeds(const std::set<Name>& changed) const;
  void note_problem(const Name& name, const Error& error);
  void write_own_rows(Now now);
  void erase_rows_of_former_members(Now now);

  const cluster::Cluster& cluster_;
  SharedWriter& writer_;
  const Logger log_;
  LwwRows rows_;
  std::map<Name, std::string> own_;                      ///< from this node's configuration
  std::map<Name, std::set<std::string>> configured_at_;  ///< the nodes that have a row for it
  std::vector<std::string> members_;
  std::set<Name> dirty_;
  bool own_rows_differ_ = false;

  rule::Catalog catalog_;
  rule::Catalog::ById<rule::Rule> implied_;
  std::map<std::string, rule::SinkOptions, std::less<>> sinks_;
  std::map<std::string, rule::CompiledRulePtr, std::less<>> running_;
  std::map<Name, std::string> problems_;
  Changes changes_;
};

}  // namespace meshmq::node
