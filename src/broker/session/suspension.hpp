#pragma once
// The subscriptions of a session that the ACL denies at present, and their queued messages.

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "broker/session/paged_index.hpp"

namespace meshmq::broker {

/// SubscriptionOptions::packed() by the filter as the session stores it.
using SuspendedFilters = std::map<std::string, std::uint32_t, std::less<>>;

/// A suspended subscription has no route and no journal row, so it queues nothing, and older versions see a
/// removal. What it had queued is *withheld*: while the client is connected, those messages are kept here, so
/// that allowed ones can pass them. They return when it disconnects. Moves, snapshots and replays
/// therefore know only the queue and the inflight window.
struct Suspension {
  /// Withheld messages are dropped this long after `since`.
  static constexpr Duration withhold_max = std::chrono::hours(24);

  /// An unacknowledged QoS 1 message of an earlier connection.
  struct Sent {
    mqtt::PacketId packet_id = 0;
    Outgoing outgoing{};
  };

  SuspendedFilters filters{};
  WallMillis since = 0;  ///< when the newest of them was suspended
  /// These return to the inflight window: after a move, their rows may follow those of the queue.
  std::vector<Sent> sent{};
  std::vector<Outgoing> resident{};
  PagedIndex paged{};
  /// The topics of the messages that are withheld because the session's DeliveryFilter denies them. Such a
  /// session may have no suspended subscription.
  std::set<std::string, std::less<>> filtered_topics{};

  bool has_withheld() const { return !sent.empty() || !resident.empty() || !paged.empty(); }
  /// The next check drops the messages that are still denied.
  void expire() { since = INT64_MIN / 2; }
  bool withholds_at(WallMillis now) const { return Duration(now - since) < withhold_max; }
};

}  // namespace meshmq::broker
