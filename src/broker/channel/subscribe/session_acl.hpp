#pragma once
// Access control for what a session holds. A session is found by its client id alone, so the client that
// resumes it may have different permissions than the one that subscribed.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "broker/channel/world.hpp"

namespace meshmq::broker {

/// The mountpoint that a backend has assigned to the client, or else that of its zone.
std::string mountpoint_of(const Channel& channel, std::string_view client_id, std::string_view username);

enum class Resumption : std::uint8_t {
  keep,
  other_place,  ///< another address or node: denied subscriptions are suspended
  other_zone,   ///< denied subscriptions are removed
  other_user,   ///< only what is known to be allowed is inherited
  discard,      ///< another mountpoint: nothing is inherited
};

/// What becomes of the session of `client_id`, if there is one, when this client resumes it.
Resumption resumption_of(World& world, const Channel& channel, std::string_view client_id,
                         std::string_view username);

/// The session's filters, also the suspended ones, as ACL rules see them: without group and mountpoint.
std::vector<TopicUse> acl_filters_of(const Session& session, std::string_view mountpoint);

/// What the rules for SUBSCRIBE are matched against. `filter` lacks group and mountpoint; `subscription` is
/// as the client wrote it or as the session stores it.
std::string acl_subject_of(World& world, Channel& channel, std::string_view subscription,
                           std::string_view filter, mqtt::QoS qos);

/// The ACL check of SUBSCRIBE, which logs a denial. `group`: a shared subscription as the client wrote it.
bool authorize_subscription(World& world, Channel& channel, std::string_view filter, mqtt::QoS qos,
                            std::string_view group);

/// Whether the subscription, shared or not, lies below the mountpoint.
bool is_below_mountpoint(std::string_view filter, std::string_view mountpoint);

/// Applies acl_filter_delivery to a client that has just connected.
void start_delivery_filter(World& world, Channel& channel);
/// The same under enforcement for an offline session that was restored or moved, if its rights are known.
void restore_delivery_filter(World& world, Session& session);
/// Filters deliveries by AclAction::receive if the client has such rules, and suspends it in groups whose
/// messages it would have to drop. Called whenever it gets its rights.
void apply_receive_rules(World& world, Channel& channel, Now now);
inline bool filters_deliveries(const Session& session) {
  return session.extras && session.extras->view.filter && session.extras->view.filter->applies_acl();
}

/// Whether a filter or topic lies within an automatic subscription that needs no ACL check.
bool is_granted_automatically(const Config& config, const Session& session, std::string_view wanted);

}  // namespace meshmq::broker
