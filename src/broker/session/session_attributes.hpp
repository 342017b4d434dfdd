#pragma once
// The extensible part of a stored session, shared by its journal head and its snapshot.

#include <string>
#include <string_view>

#include "broker/contract/saved_zone.hpp"
#include "broker/session/new_subscriptions.hpp"

namespace meshmq::broker {

struct Session;

/// Form: docs/wire/session-v1.md. New fields go to the end; readers ignore what they do not know.
struct SessionAttributes {
  SavedZone zone{};
  bool packet_ids_uncertain = false;  ///< see Qos2Ids
  bool interrupted = false;           ///< see Session
  NewSubscriptions new_subscriptions{};
};

/// The session must have a zone.
std::string encode_attributes(const Session& session);
/// Missing or damaged attributes are the defaults: that is no reason to lose the session.
SessionAttributes decode_attributes(std::string_view bytes);

}  // namespace meshmq::broker
