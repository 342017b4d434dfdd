#pragma once
// What operators see of a backlog, and what they can do to it.

#include <cstdint>
#include <string>
#include <vector>

#include "mqtt/message.hpp"

namespace meshmq::broker {

struct QueueStats {
  std::uint64_t messages = 0;  ///< including those in flight
  std::uint64_t bytes = 0;
  std::uint64_t inflight = 0;
  std::uint64_t consumers = 0;
  WallMillis oldest_at = 0;  ///< 0: unknown
  bool full = false;
  // Since the queue came to this worker.
  std::uint64_t acked = 0;
  std::uint64_t redelivered = 0;
  std::uint64_t dead = 0;
  std::uint64_t dropped = 0;

  Duration oldest_age(WallMillis now) const {
    return Duration(oldest_at == 0 || now < oldest_at ? 0 : now - oldest_at);
  }
  friend bool operator==(const QueueStats&, const QueueStats&) = default;
};

struct PeekedMessage {
  mqtt::MessagePtr message;
  bool inflight = false;
  std::uint32_t deliveries = 0;
  std::string dead_reason{};
};

struct BacklogRequest {
  enum class Action : std::uint8_t { peek_session, peek, purge, requeue, await_route };

  Action action = Action::peek;
  std::string name{};  ///< of the queue, or the client ID
  std::size_t limit = 0;
};

struct BacklogReply {
  bool found = false;
  std::uint64_t count = 0;  ///< the length of the backlog, or the messages that are being removed
  std::vector<PeekedMessage> messages{};
};

}  // namespace meshmq::broker
