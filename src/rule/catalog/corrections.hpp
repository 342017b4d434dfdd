#pragma once
// Applies the current version of an action to the records that an earlier version has queued.

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "mqtt/message.hpp"
#include "rule/catalog/catalog.hpp"

namespace meshmq::rule {

/// The first part of CompiledAction::revision.
std::string begin_revision(std::string_view name, const Value& params, const Value& config, Dialect dialect);
/// Adds the second part, once all actions of the rule are compiled.
void complete_revisions(CompiledRule& compiled);

/// Makes the payload and the properties of records. Reuses its memory.
class RecordRenderer {
 public:
  /// Returns the QoS in the queue. `notes` holds what the record keeps besides its revision and values.
  Result<mqtt::QoS> render(std::string_view rule_id, const CompiledAction& action, const ActionInput& input,
                           RecordNotes notes);

  std::string_view payload() const { return payload_; }
  std::string_view properties() const { return properties_; }
  bool wrote_all_columns() const { return wrote_all_columns_; }

 private:
  std::string payload_;
  std::string properties_;
  std::string values_;
  std::string source_;
  bool wrote_all_columns_ = false;
};

/// A record is left as it is unless it is certain which action has succeeded its own, and that it has all the
/// values for that action. Thread rule: one owner.
class Corrections {
 public:
  /// `catalog` must outlive it.
  Corrections(const Catalog& catalog, std::string node) : catalog_(catalog), node_(std::move(node)) {}

  void catalog_changed();
  /// The record as it is to be sent to `resource` now.
  mqtt::MessagePtr apply(std::string_view resource, const mqtt::MessagePtr& message);
  /// The same for a batch, in which a run of current records costs one lookup.
  void apply(std::string_view resource, std::vector<mqtt::MessagePtr>& messages);
  /// If its action has been given fallbacks since it was queued, the record with the columns that they need.
  mqtt::MessagePtr with_fallbacks(std::string_view resource, const mqtt::MessagePtr& message);
  /// Whether no action is left that could correct it.
  bool is_orphan(std::string_view resource, const mqtt::Message& message);

 private:
  /// The changed action that is to render the record again, or nullptr.
  const CompiledAction* corrector(std::string_view resource, const mqtt::Message& message,
                                  std::string_view revision);
  std::vector<const CompiledAction*> actions_of(std::string_view rule_id, std::string_view resource);
  const CompiledAction* successor(std::string_view resource, std::string_view revision);
  mqtt::MessagePtr render_again(const CompiledAction& action, const mqtt::Message& message,
                                const RecordNotes& notes);

  const Catalog& catalog_;
  const std::string node_;
  std::map<std::string, CompiledRulePtr, std::less<>> rules_;  ///< disabled ones too
  /// By a hash of resource, action and revision; nullptr: the record needs no change, or cannot get it.
  std::map<std::uint64_t, const CompiledAction*> successors_;
  RecordRenderer renderer_;
  Record record_;
};

}  // namespace meshmq::rule
