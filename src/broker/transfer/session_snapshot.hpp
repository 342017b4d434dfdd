#pragma once
// A session as bytes, for its way to another node or to the disk.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.hpp"
#include "base/result.hpp"
#include "base/time.hpp"
#include "broker/contract/outgoing.hpp"
#include "broker/delivery/subscription_table.hpp"
#include "broker/session/session.hpp"
#include "broker/session/session_attributes.hpp"

namespace meshmq::broker {

/// One message of a session's. Form: docs/wire/session-v1.md.
void write_outgoing(ByteWriter& w, const Outgoing& outgoing);
/// Empty message if the bytes are no good.
Outgoing read_outgoing(ByteReader& r, WallMillis clock_ahead = 0);

struct SavedSubscription {
  std::string filter;
  SubscriptionOptions options;
};

/// Its memberships of shared groups, by the groups' names.
std::vector<SavedSubscription> shared_subscriptions(const Session& session);

/// How long a copy of a message that the session has got may be under way to its new home, at most.
inline constexpr WallMillis transit_max_ms = 1000;

/// Everything that MQTT calls session state ([MQTT5 4.1]) and what is counted; no will, no connection: its
/// client is there.
/// `recent`: what was dispatched here lately, if the session was here to get it.
std::string session_snapshot(Session& session, const RecentMessages* recent, Now now);
/// The same of a session that goes on waiting for its client: with its will, and the time since when it
/// waits.
std::string offline_snapshot(Session& session, const RecentMessages* recent, Now now);
/// The image of a durable session that leaves `home`, with where it has been and what it has taken.
std::string with_former_owners(std::string_view snapshot, const Session& session, std::string_view home);
/// The outermost layer of a snapshot.
std::string with_attributes(std::string_view snapshot, const Session& session);
/// For a node without cluster::wire::feature_attributes.
std::string_view without_attributes(std::string_view snapshot);
SessionAttributes snapshot_attributes(std::string_view snapshot);
/// For a node without cluster::wire::feature_copies.
std::string_view without_former_owners(std::string_view snapshot);
/// The client id in an image; empty if it is none.
std::string_view snapshot_client_id(std::string_view snapshot);
/// Fills a fresh session and its arrival; the subscriptions are left to the caller. One that rests has
/// detached_at and disconnected_at; they are 0 otherwise.
Result<std::vector<SavedSubscription>> restore_session(std::string_view snapshot, Session& session, Now now,
                                                       WallMillis clock_ahead = 0);

}  // namespace meshmq::broker
