#pragma once
// One result of a rule on its way to a sink. It is stored as the payload of a message in the sink's queue.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.hpp"
#include "mqtt/message.hpp"

namespace meshmq::rule {

/// Appends to the encoded form of a record (docs/wire/integration-v1.md).
class RecordWriter {
 public:
  /// `columns`: the rule's result as JSON if the action has fallbacks, otherwise empty.
  RecordWriter(std::string& out, std::string_view rule_id, std::string_view action_id,
               std::string_view columns);

  void add(std::string_view field);
  void add_null();

 private:
  std::string& out_;
};

/// A record is self-contained: it is still delivered after its rule has been changed or deleted. The views
/// borrow from the message.
struct Record {
  std::uint64_t id = 0;    ///< the same for every attempt, so that the destination can deduplicate
  std::string_view key{};  ///< the publisher's client id; records with one key are written in order
  WallMillis created_at = 0;
  std::string_view rule_id{};
  std::string_view action_id{};
  std::string_view columns{};
  /// Their meaning is agreed between the action's RecordFormat and the destination.
  std::vector<std::optional<std::string_view>> fields{};

  /// Reuses the memory of `fields`. False if the message is not a record.
  [[nodiscard]] bool decode(const mqtt::Message& message);
};

/// What became of one record of a batch.
enum class Outcome : std::uint8_t {
  written,
  retry,     ///< not written, or not known to be; it is offered again after a backoff
  rejected,  ///< the destination will never accept it; it goes to the fallbacks or the dead-letter topic
};

struct BatchResult {
  struct Rejection {
    std::size_t index = 0;
    std::string error{};
    /// A JSON object that describes the record, without secrets, for the dead-letter message.
    std::string record = "{}";
  };
  std::vector<Outcome> outcomes{};  ///< one for each record; missing ones count as `retry`
  std::vector<Rejection> rejections{};
  std::string error{};  ///< why records must be retried
};

}  // namespace meshmq::rule
