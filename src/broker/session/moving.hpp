#pragma once
// What Delivery must know of a session that moves between nodes.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/time.hpp"
#include "broker/contract/messages/outgoing.hpp"
#include "broker/session/dedup_window.hpp"
#include "broker/session/former_owners.hpp"
#include "broker/session/held_messages.hpp"
#include "broker/session/new_subscriptions.hpp"
#include "broker/session/outbox_ranges.hpp"
#include "broker/session/predecessors.hpp"
#include "broker/session/received_messages.hpp"
#include "broker/session/recent_messages.hpp"
#include "broker/session/residence.hpp"

namespace meshmq::broker {

struct Session;

enum class Moving : std::uint8_t {
  none,
  expected,  ///< a placeholder: see ExpectedSessions
  arriving,  ///< its former owner still relays
  settled,   ///< arrived; copies that were delayed on a link may still come
  leaving,   ///< a forwarding entry: its messages are relayed to the new owner
  ending,    ///< receives nothing any more; SessionLife is still removing its subscriptions
};

/// Why a session leaves its node.
enum class Departure : std::uint8_t {
  to_client,  ///< its client is connecting to another node
  offline,    ///< this node shuts down, and the session stays offline on another
};

/// How a relayed message reaches a session.
enum class Relayed : std::uint8_t {
  in_order,
  /// From this node's own forwarding entry, after the session has returned: older than the direct messages
  /// since, newer than those still relayed to the other node and back.
  own,
  /// From a former owner that has caught up: nearly always a duplicate of a direct message.
  straggler,
};

/// A session that is written to the disk at shutdown.
struct SessionSnapshot {
  std::string client_id;
  std::string snapshot;
};

/// The state of a session after a move, for as long as a message may arrive both directly and relayed.
struct Arrival {
  ReceivedMessages received;
  /// After a restart or a failover; delivered before `buffered`.
  std::unique_ptr<HeldMessages> held;
  /// Direct messages, held while older ones may still be relayed.
  std::vector<Outgoing> buffered;
  std::ptrdiff_t buffered_own = 0;  ///< how many of them, at the front, came here before the session
  bool buffering = true;
  /// The former owner still relays.
  bool relaying = true;
  /// When buffering ends at the latest; once the session has settled, when this state is dropped.
  TimePoint due{};
  /// The messages before this cut went to the former owner, so their direct copies are skipped. Null unless
  /// the session has come by a move.
  CutPtr cutover;
  std::optional<DispatchPosition> skipped_until;  ///< the end of those copies
  CutPtr created_after;                           ///< see Session::creation_cut()
  /// An older session is unreachable, so QoS 2 ids are remembered until the two are merged.
  bool remember = false;
  FormerOwners former_owners;
  Predecessors predecessors;
  NewSubscriptions new_subscriptions;
  OutboxRanges offered;
  Residence residence;             ///< only if it has former owners
  std::vector<DedupId> inherited;  ///< until the journal here has them
};

/// Intercepts the messages of sessions that move, ahead of Delivery.
class Diversion {
 public:
  virtual ~Diversion() = default;
  /// True: the message has been dealt with.
  virtual bool divert(Session& session, const Outgoing& outgoing, Now now) = 0;
};

}  // namespace meshmq::broker
