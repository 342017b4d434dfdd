#pragma once
// Rules in the form that workers run. Immutable, and shared by all workers.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "mqtt/event.hpp"
#include "rule/contract/definitions.hpp"
#include "rule/contract/types.hpp"
#include "topic/reserved.hpp"

namespace meshmq::rule {

class RecordValues;
class Republish;
class Statement;
class OrderingKey;

struct CompiledAction {
  enum class Kind : std::uint8_t { nothing, console, republish, sink };

  std::string id{};
  Kind kind = Kind::nothing;
  std::shared_ptr<const Republish> republish{};
  RecordFormatPtr format{};
  std::string resource{};
  std::uint16_t lanes = 1;
  std::vector<CompiledAction> fallbacks{};
  /// The rest is set for sinks.
  std::shared_ptr<const RecordValues> values{};
  std::string revision{};  ///< identifies this version of the action: see rule::Corrections
  std::shared_ptr<const OrderingKey> ordering_key{};  ///< nullptr: the client id
};

struct CompiledRule {
  std::string id{};
  Dialect dialect = Dialect::v4;
  std::shared_ptr<const Statement> statement{};
  std::vector<std::string> filters{};  ///< the topic filters in FROM
  mqtt::EventMask events = 0;          ///< the events in FROM
  std::vector<std::string> sources{};  ///< `FROM "$bridges/mqtt:name"` as `mqtt:name`
  std::vector<CompiledAction> actions{};
  bool stop_on_failure = false;
  topic::ReservedPrefixes reserved{};                      ///< those that begin a string of the statement
  std::optional<std::vector<std::string>> read_columns{};  ///< by its actions; nothing: all
};
using CompiledRulePtr = std::shared_ptr<const CompiledRule>;

}  // namespace meshmq::rule
