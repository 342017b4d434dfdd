#pragma once
// The extensible part of a stored session, shared by its journal head and its snapshot.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "broker/contract/settings/saved_zone.hpp"
#include "broker/session/new_subscriptions.hpp"
#include "broker/session/outbox_ranges.hpp"
#include "broker/session/predecessors.hpp"
#include "broker/session/stream_state.hpp"
#include "broker/session/suspension.hpp"
#include "topic/placeholders.hpp"

namespace meshmq::broker {

struct Session;
enum class SessionKind : std::uint8_t;

struct SavedConnection {
  std::string mountpoint{};
  std::string peername{};
  std::uint16_t keepalive_s = 0;
  WallMillis connected_at = 0;
  std::uint16_t number = 0;  ///< Session::connections
};

/// What only the snapshot of a move carries.
struct MoveAttributes {
  WallMillis exported_at = 0;  ///< by the former owner's clock, which makes its other times ages
  std::string watermarks{};    ///< Watermarks::write()
  CutPtr created_after{};
};

/// Form: docs/wire/session-v1.md. New fields get a tag; readers skip those that they do not know.
struct SessionAttributes {
  SavedZone zone{};
  bool packet_ids_uncertain = false;  ///< see Qos2Ids
  bool interrupted = false;           ///< see Session
  NewSubscriptions new_subscriptions{};
  std::uint64_t id = 0;
  std::optional<SessionKind> kind{};
  SavedConnection connection{};  ///< the last one
  std::optional<MoveAttributes> move{};
  topic::Attributes client_attributes{};
  OutboxRanges offered{};
  std::uint16_t branch = 0;  ///< see Session
  std::uint8_t access_flags = 0;
  WallMillis suspended_since = 0;
  SuspendedFilters suspended{};
  std::optional<StreamState> stream{};
  Predecessors predecessors{};
};

/// The session must have a zone.
std::string encode_attributes(const Session& session, const MoveAttributes* move = nullptr);
/// Missing or damaged attributes are the defaults: that is no reason to lose the session.
SessionAttributes decode_attributes(std::string_view bytes);
/// Sets the members of a decoded session that do not depend on its node.
void apply_attributes(const SessionAttributes& attributes, Session& session);

}  // namespace meshmq::broker
