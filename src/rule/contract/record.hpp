#pragma once
// One result of a rule on its way to a sink. It is stored as the payload of a message in the sink's queue.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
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
  /// The field that was added last, of `size` bytes, is all columns as JSON.
  void mark_all_columns(std::size_t size) { all_columns_ = {out_.size() - size, size}; }

  std::string_view encoded() const { return out_; }
  /// A part of encoded(); empty if no field was marked.
  std::string_view all_columns() const { return encoded().substr(all_columns_.first, all_columns_.second); }

 private:
  std::string& out_;
  std::pair<std::size_t, std::size_t> all_columns_;
};

/// What a record carries besides its fields. It is stored as the properties of the message, which version 0.2
/// preserves and ignores. Each part may be empty. The views are borrowed.
struct RecordNotes {
  /// The original ID and time of a record that has been queued again as another message.
  struct Identity {
    std::uint64_t id = 0;
    WallMillis created_at = 0;
  };

  std::string_view revision{};  ///< CompiledAction::revision
  std::string_view values{};    ///< what the fields were rendered from
  std::string_view source{};    ///< the QoS, retain flag and topic of the message that caused it
  std::optional<std::uint32_t> nanos{};
  std::optional<Identity> identity{};
  std::optional<std::uint64_t> order{};  ///< the hash of its ordering_key
  std::uint8_t generation = 0;           ///< how many rejected records it descends from
  std::string_view error{};              ///< of a dead letter
  std::string_view description{};        ///< of a dead letter: BatchResult::Rejection::record

  static RecordNotes of(const mqtt::Message& message);
  void write(std::string& out) const;
};

/// Records with the same number share a lane, and are written in order. By default those of one client.
std::uint64_t order_of(const mqtt::Message& record);
/// The beginning of the payload, which names the rule and the action. Empty if the message is not a record.
std::string_view action_prefix(const mqtt::Message& record);
/// A number that is equal for the records of one action.
std::uint64_t action_key(const mqtt::Message& record);

/// A record is self-contained: it is still delivered after its rule has been changed or deleted. The views
/// borrow from the message.
struct Record {
  std::uint64_t id = 0;                  ///< stays the same in every attempt, for deduplication
  std::string_view key{};                ///< the publisher's client id
  std::optional<std::uint64_t> order{};  ///< RecordNotes::order, which takes the place of `key` for ordering
  WallMillis created_at = 0;
  std::uint32_t nanos = 0;  ///< below a million; keeps apart the records of one millisecond
  std::string_view rule_id{};
  std::string_view action_id{};
  std::string_view columns{};
  /// The meaning of the fields is agreed between the action's RecordFormat and the destination.
  std::vector<std::optional<std::string_view>> fields{};

  /// Reuses the memory of `fields`. Returns false if the message is not a record.
  [[nodiscard]] bool decode(const mqtt::Message& message);
};

/// What became of one record of a batch.
enum class Outcome : std::uint8_t {
  written,
  retry,        ///< not written, or not known to be; it is offered again after a backoff
  overloaded,   ///< the record is retried, and the whole sink slows down
                // The following outcomes have a Rejection, on which node::LaneTriage decides.
  rejected,     ///< the destination blames the record
  failed,       ///< the destination answered with an error that may or may not concern the record
  unanswered,   ///< the destination was reached, but did not answer
  unavailable,  ///< the part of the destination that the record needs is down or locked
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
  Duration pause{0};    ///< the destination asks not to be written to for this long
  /// The server responds, but has refused the write as a whole. It describes the first record that is left.
  std::optional<Rejection> refusal{};
  /// The server has refused a part of the batch, and then accepted it in pieces of up to this many records.
  std::size_t accepted_size = 0;
  /// In an interim result, which records are still being written. Later results repeat the other outcomes.
  std::vector<bool> running{};
  /// Which records the lane must offer again as a batch of their own. It may be empty.
  std::vector<bool> kept_together{};
  std::uint32_t batch_failures = 0;  ///< the SinkWrite::batch_failures of that batch
  bool pauses_keys = false;          ///< `pause` may concern only the keys that were refused
};

}  // namespace meshmq::rule
