#pragma once
// The protocol between a queue's worker and the workers of its consumers: docs/wire/queues-v1.md.

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "mqtt/message.hpp"

namespace meshmq::broker {

/// One attachment of a subscriber to a queue. Never reused, so that signals of an earlier one are ignored.
using ConsumerId = std::uint64_t;
/// The position of a message among those that its queue has loaded.
using LeaseNumber = std::uint64_t;

/// How a lease has ended. The numbers are on the wire.
enum class LeaseOutcome : std::uint8_t {
  acknowledged = 0,
  unsent = 1,
  interrupted = 2,  ///< by the broker, through no fault of the message
  lost = 3,         ///< with a connection that held other messages too
  rejected = 4,
  discarded = 5,     ///< rejected through `$share`, which forbids another attempt [MQTT-4.8.2-6]
  disconnected = 6,  ///< held alone
  timeout = 7,       ///< held alone
  undeliverable = 8,
  left_alone = 9,  ///< as `left`, and held alone
  left = 10,       ///< with a connection that has ended cleanly
  denied = 11,     ///< the consumer has no right to the queue
};

struct LeaseSignal {
  enum class Kind : std::uint8_t {
    // --- to the queue
    attach = 1,  ///< repeated as a heartbeat
    settle = 2,
    detach = 3,
    // --- to the consumer
    attached = 4,
    lease = 5,
    reset = 6,  ///< the queue does not know this consumer
    // --- to a queue that awaits claims; the number is a message ID
    claim = 7,
    settle_claimed = 8,
  };
  /// Bits of the number in `attached`.
  static constexpr std::uint64_t knows_clean_ends = 1;  ///< and LeaseOutcome::denied
  static constexpr std::uint64_t awaits_claims = 2;
  /// The outcome in a `lease` that its connection must hold alone.
  static constexpr LeaseOutcome to_isolate = LeaseOutcome::lost;

  Kind kind = Kind::attach;
  ConsumerId consumer = 0;
  /// Counted from 0 for each consumer and direction. A gap ends the attachment.
  std::uint64_t sequence = 0;
  std::uint64_t number = 0;  ///< the LeaseNumber or, for `attach`, the credit
  LeaseOutcome outcome = LeaseOutcome::acknowledged;
  mqtt::MessagePtr message{};

  bool is_for_queue() const { return kind <= Kind::detach || kind >= Kind::claim; }
};

inline constexpr Duration lease_heartbeat = std::chrono::seconds(1);
/// Either side ends an attachment after this much silence.
inline constexpr Duration lease_silence_max = std::chrono::seconds(10);

struct WorkerAddress {
  /// The worker of another node that has the lane; only that node knows its number.
  static constexpr std::uint16_t lane_home = 0xFFFF;

  std::uint16_t node = 0;  ///< as mqtt::Message::origin(); 0: this node
  std::uint16_t worker = 0;

  friend auto operator<=>(const WorkerAddress&, const WorkerAddress&) = default;
};

struct LeaseBatch {
  WorkerAddress peer{};  ///< the receiver or, once it has arrived, the sender
  std::string lane{};
  std::vector<LeaseSignal> signals{};
};

/// Carries signals to other workers in order. They may be lost.
class LeasePort {
 public:
  virtual ~LeasePort() = default;
  /// A reachable worker with a route of the lane. During a move there are several, which `attempt` rotates.
  virtual std::optional<WorkerAddress> locate(std::string_view lane, std::uint32_t attempt) = 0;
  virtual void send(const LeaseBatch& batch, Now now) = 0;
};

}  // namespace meshmq::broker
