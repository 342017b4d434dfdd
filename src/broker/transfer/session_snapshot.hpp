#pragma once
// Serialises a session for another node or for the disk.

#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.hpp"
#include "base/cursor.hpp"
#include "base/result.hpp"
#include "base/time.hpp"
#include "broker/contract/messages/outgoing.hpp"
#include "broker/delivery/subscription_table.hpp"
#include "broker/session/session.hpp"
#include "broker/session/session_attributes.hpp"

namespace meshmq::broker {

/// One message of a session. Format: docs/wire/session-v1.md.
void write_outgoing(ByteWriter& w, const Outgoing& outgoing);
/// The message is null if the bytes are malformed.
Outgoing read_outgoing(ByteReader& r, WallMillis clock_ahead = 0);

struct SavedSubscription {
  std::string filter;
  SubscriptionOptions options;
};

/// Its memberships of shared groups, by the groups' names.
std::vector<SavedSubscription> shared_subscriptions(const Session& session);

/// The session state of [MQTT5 4.1] and the counters, for a client that is connecting; without the will.
/// `recent`: the messages dispatched here lately, if the session was here to receive them.
std::string session_snapshot(Session& session, const RecentMessages* recent, Now now);
/// The same for a session that stays offline, with its will and the time of its disconnection.
std::string offline_snapshot(Session& session, const RecentMessages* recent, Now now);
/// Adds the former owners, now including `home`, and the deduplication window of a durable session.
std::string with_former_owners(std::string_view snapshot, const Session& session, std::string_view home,
                               Now now);
/// The outermost layer of a snapshot.
std::string with_attributes(std::string_view snapshot, const Session& session,
                            const MoveAttributes* move = nullptr);
/// For a node without cluster::wire::feature_attributes.
std::string_view without_attributes(std::string_view snapshot);
SessionAttributes snapshot_attributes(std::string_view snapshot);
/// For a node without cluster::wire::feature_copies.
std::string_view without_former_owners(std::string_view snapshot);
/// Empty if this is not a snapshot.
std::string_view snapshot_client_id(std::string_view snapshot);
/// 0 if this is not a snapshot.
std::size_t snapshot_subscription_count(std::string_view snapshot);
/// The cursor has its own copy. It ends early if the snapshot is corrupt.
Cursor<SavedSubscription> snapshot_subscriptions(std::string_view snapshot);
/// Fills a new session and its Arrival; the subscriptions are left to the caller. detached_at and
/// disconnected_at are set only by an offline snapshot. `staged`: omits what SubscriptionStaging has added.
Result<std::vector<SavedSubscription>> restore_session(std::string_view snapshot, Session& session, Now now,
                                                       WallMillis clock_ahead = 0, bool staged = false);

}  // namespace meshmq::broker
