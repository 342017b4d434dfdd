#pragma once
// The shared table of Sparkplug births (docs/wire/integration-v1.md).

#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "node/integration/integration_context.hpp"
#include "node/integration/messages.hpp"
#include "node/tables/lww_rows.hpp"
#include "rule/functions/sparkplug_birth.hpp"

namespace meshmq::node {

/// Stores the births that workers see, and tells all workers about every row. The node that takes the table
/// over its limit evicts births, sparing those that it has used since it last looked. Thread rule: one owner.
class BirthTable {
 public:
  explicit BirthTable(const IntegrationContext& context);
  BirthTable(const BirthTable&) = delete;
  BirthTable& operator=(const BirthTable&) = delete;

  void handle(const BirthsSeen& m, Now now);
  void handle(const SparkplugCounted& m, Now now);
  void publish_changes();
  /// `has_readers`: whether an enabled rule needs births.
  void tick(Now now, const std::function<bool()>& has_readers);
  const SparkplugCounters& counters() const { return counters_; }

 private:
  using Births = std::list<rule::SparkplugBirthPtr>;

  void row_changed(std::string_view key, std::string_view value);
  void demote_former_publishers(std::string_view edge_node_key);
  /// Without `declarations`, the row is erased.
  void write(std::string_view key, std::optional<std::string_view> declarations, Now now);
  void make_room(std::size_t added, Now now);
  /// Returns the number of rows.
  std::size_t erase_first(Now now);
  void note_older_members(Now now);
  void update_alarms(Now now);

  const IntegrationContext& context_;
  LwwRows rows_;
  Births births_;  ///< in the order of eviction
  std::map<std::string_view, Births::iterator> by_key_;
  std::size_t bytes_ = 0;
  rule::SparkplugBirthPtr writing_;
  std::uint64_t newest_time_ = 0;
  std::uint64_t complete_since_ = 0;
  std::optional<BirthsChanged> changes_;
  std::optional<TimePoint> read_at_;  ///< when a rule was last known to need births

  SparkplugCounters counters_;
  std::string unresolved_topic_;
  TimePoint unresolved_until_{};
  TimePoint dropping_until_{};
};

}  // namespace meshmq::node
