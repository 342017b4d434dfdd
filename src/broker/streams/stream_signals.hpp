#pragma once
// The protocol between a stream's worker and the workers of its readers: docs/wire/streams-v1.md.

#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "broker/contract/settings/paging.hpp"
#include "broker/queues/lease_signals.hpp"
#include "broker/streams/stream_record.hpp"

namespace meshmq::broker {

/// Identifies a reader in the whole cluster.
using ReaderId = std::uint64_t;

/// How far a reader has come, and in which version of the history.
struct StreamPosition {
  StreamTime after = 0;
  std::uint64_t revision = 0;
  StreamStamp tip{};           ///< the newest committed record at that moment
  StreamTime start = 0;        ///< the `after` that the reader asked for; `stream_end` stands for `latest`
  std::uint64_t checksum = 0;  ///< of all records after checked_from(), up to `after`

  /// The clocks of two instances differ, so a reader from `latest` may be owed a merged record of any time.
  StreamTime checked_from() const { return start == stream_end ? 0 : start; }
};

/// Asks for the next page. A fetch holds the reader's whole state, so any owner can answer, and it may be
/// repeated.
struct StreamFetch {
  std::string filter{};
  StreamPosition position{};
  PageSize room{};  ///< a fetch without room only confirms the last page
  /// The end of the range of an operator's query, which does not wait for new messages.
  std::optional<StreamTime> until{};
};

struct StreamPage {
  /// The numbers are on the wire.
  enum class Status : std::uint8_t {
    more = 0,
    at_end = 1,
    not_here = 2,
    too_many_readers = 3,
    diverged = 4,  ///< to continue could skip or repeat messages
  };

  Status status = Status::more;
  StreamPosition position{};
  std::vector<StreamMessage> records{};
};

struct StreamDetach {};

struct StreamSignal {
  WorkerAddress peer{};  ///< the receiver or, once it has arrived, the sender
  std::string lane{};
  ReaderId reader = 0;
  /// The number of pages that the reader has accepted. Page 0 has no records, and fixes its position.
  std::uint64_t sequence = 0;
  std::variant<StreamDetach, StreamFetch, StreamPage> what{};
};

/// Carries signals to workers. Signals may be lost, and a page may be overtaken.
class StreamPort {
 public:
  virtual ~StreamPort() = default;
  /// See LeasePort::locate().
  virtual std::optional<WorkerAddress> locate(std::string_view lane, std::uint32_t attempt) = 0;
  virtual void send(StreamSignal signal, Now now) = 0;
};

/// A signal is the payload of a control message whose publisher is the lane.
std::string encode_stream_signal(const StreamSignal& signal, std::uint16_t sender, WallMillis now);
std::optional<StreamSignal> decode_stream_signal(const mqtt::Message& message, WallMillis now);

}  // namespace meshmq::broker
