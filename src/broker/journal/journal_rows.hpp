#pragma once
// Durable sessions as rows of keys and values. Format: docs/wire/journal-v1.md.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/bytes.hpp"
#include "broker/session/session.hpp"

namespace meshmq::broker {

/// The first byte of a key. Rows are read in this order, and each kind refers only to earlier ones.
enum class RowKind : std::uint8_t {
  stopped = 0,
  head = 1,
  subscription = 2,
  window = 3,
  dedup = 4,
  message = 5,
  qos2_record = 6,
  handoff = 7,  ///< written before version 0.4, and converted to a hint on loading
  hint = 8,
  // The kinds from here on are local to this disk, and are not replicated.
  position = 9,
  statuses = 10,
  replica = 11,
};
/// The first byte of a value.
inline constexpr char journal_row_version = 1;

std::string row_key(RowKind kind, RowNumber number, std::string_view suffix = {});
inline std::string new_row_value() {
  return {journal_row_version};
}

/// The changes of one worker's sessions; written atomically.
struct JournalBatch {
  struct Row {
    std::string key;
    std::optional<std::string> value{};  ///< none: erased
  };
  /// The row is `value`, the session's timestamp, which only the control thread knows, and `attributes`.
  struct Head {
    static constexpr std::size_t stamp_bytes = 24;

    RowNumber session = 0;
    std::string client_id;
    std::string value;
    std::string attributes;
  };

  BatchNumber number = 0;
  std::vector<Row> rows;
  std::vector<Head> heads;
  std::vector<std::pair<RowNumber, std::uint32_t>> readers;  ///< of new messages that have more than one
  std::vector<std::pair<RowNumber, std::uint32_t>> joined;   ///< further readers: see JoinableRows
  std::vector<MessageRow> released;  ///< messages, once for each reader that has finished
  RowNumber dedup_row = 0;           ///< among `rows`; the node erases it later
  std::size_t dedup_count = 0;
  std::size_t message_bytes = 0;              ///< of the new messages
  std::vector<std::uint64_t> stream_bytes{};  ///< the size of each stream on the worker, with this batch
  std::size_t spared = 0;                     ///< messages that were acknowledged before they were written
  std::size_t sessions = 0;                   ///< durable ones of the worker
  std::size_t delayed_reads = 0;              ///< pages that had to wait for memory or for other reads
  bool deferrable = false;                    ///< it may wait for node.store_commit_delay
};

enum class PagePurpose : std::uint8_t {
  deliver,     ///< the messages become resident
  stream,      ///< they are copied to another node
  redispatch,  ///< they go to other members of their shared group
  salvage,     ///< the same, from a session that has ended
  inspect,     ///< see SessionJournal::read_rows()
};

/// A request for paged-out messages, and its answer.
struct QueuePage {
  RowNumber session = 0;
  std::string client_id;
  PagePurpose purpose = PagePurpose::deliver;
  std::vector<RowNumber> rows{};
  /// One for each row. The empty ones are read from the disk, and stay empty if it has no such row.
  std::vector<std::string> values{};
  std::uint64_t ticket = 0;  ///< for PagePurpose::inspect
  std::size_t bytes = 0;     ///< of the answer, roughly
};

struct LongQueues {
  std::vector<std::string> filters;  ///< that feed them
  std::size_t longest_bytes = 0;     ///< of any queue
  std::size_t count = 0;
  /// The bytes and client ids of the longest few, longest first.
  std::vector<std::pair<std::size_t, std::string>> named{};

  void name(std::size_t bytes, std::string client_id);
};

std::string head_value(const Session& session);
[[nodiscard]] bool read_head(ByteReader& r, Session& session, JournalState& state);

/// A session's progress through its messages, and the packet ids of both directions.
struct JournalWindow {
  struct Sent {
    RowNumber row = 0;  ///< 0: PUBREC has come
    mqtt::PacketId packet_id = 0;
    InflightState state = InflightState::awaiting_puback;
  };

  RowNumber finished_max = 0;
  std::vector<RowNumber> open;  ///< below `finished_max`, ascending
  mqtt::PacketId last_id = 0;
  std::vector<Sent> sent;
  std::vector<std::pair<mqtt::PacketId, std::uint32_t>> awaiting_rel;  ///< with their fingerprints
};
std::string window_value(Session& session);
[[nodiscard]] bool read_window(ByteReader& r, JournalWindow& window);

/// One of the sessions that a stored message is for.
struct JournalReceiver {
  RowNumber session = 0;
  Outgoing outgoing;         ///< without its message
  bool provisional = false;  ///< the session was arriving, and its former owner may relay the message too
};
void write_receiver(std::string& out, RowNumber session, const Outgoing& outgoing, bool provisional);
[[nodiscard]] bool read_receiver(ByteReader& r, JournalReceiver& receiver);
/// Each receiver reads the whole row, so a broadcast is split. That writes at most twice the bytes.
inline bool is_row_full(std::string_view receivers, const mqtt::Message& message) {
  return receivers.size() >= 1024 && receivers.size() >= message.footprint();
}
std::string message_value(std::string_view receivers, const mqtt::Message& message);
struct StoredMessage {
  Outgoing outgoing;
  bool exclusive = false;  ///< it has no other receiver
};
/// One session's copy from such a value. It has no message if the value is damaged or does not name the
/// session.
StoredMessage stored_message(std::string_view value, RowNumber session, RowNumber row);

/// A QoS 2 message from a durable session's client, stored until all its receivers have committed it.
struct InboundQos2Record {
  RowNumber row = 0;
  mqtt::MessagePtr message;
  std::optional<WallMillis> due{};  ///< of a delayed one
};
std::string qos2_record_value(const InboundQos2Record& qos2_record);

/// A hint: a message that was acknowledged to its publisher, but not yet by this node.
struct JournalHint {
  RowNumber row = 0;
  std::string node;
  mqtt::MessagePtr message;
  bool for_residents = false;  ///< it is also for the sessions that are still at that node
  bool unconfirmed = false;    ///< it waits on the link to that node
  bool needs_replay = true;    ///< sessions that have left that node may lack it
  /// In a replay: the message was also sent to the receiving node, in the order of routing.
  bool came_directly = false;
};
std::string hint_value(const JournalHint& hint);
/// Reads a `hint` or `handoff` row, after its version.
std::optional<JournalHint> read_hint(RowKind kind, ByteReader& r, WallMillis clock_ahead);
/// The hint for another node to keep, if it is still needed. That node lacks the link, so its replay must
/// also reach the sessions that have stayed, if there can be any.
std::optional<JournalHint> inherit(JournalHint hint, bool has_residents);

}  // namespace meshmq::broker
