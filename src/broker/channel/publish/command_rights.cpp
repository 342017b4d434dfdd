#include "broker/channel/publish/command_rights.hpp"

#include <algorithm>

#include "broker/channel/access.hpp"
#include "topic/control_topic.hpp"

namespace meshmq::broker {

namespace {

bool is_from_dynsec(const AnswerOriginPtr& origin) {
  return origin && origin->backend == dynsec_member;
}

}  // namespace

std::string_view objection_to_commands(const Channel& channel, std::string_view name) {
  if (name != topic::command_topic) return "$CONTROL is reserved for the commands of dynamic security";
  if (!channel.session->mountpoint().empty())
    return "a client with a mountpoint cannot manage dynamic security";
  const CachedAuthorization* cached_auth = authorization_of(channel);
  const auto grants = [&](const AclLayer& layer) {
    return is_from_dynsec(layer.origin) &&
           ClientAcl::make({&layer.rules, 1}, AclIdentity(channel).client(), false)->may_publish(name);
  };
  if (cached_auth == nullptr || std::ranges::none_of(cached_auth->rights.layers, grants))
    return "no role of dynamic security allows it to send commands, or auth.dynsec.enable is false on this "
           "node";
  const bool is_verified = channel.session->username.view().empty() ||
                           is_from_dynsec(cached_auth->rights.accepted_by) ||
                           (channel.peer && !channel.peer->username.empty());
  return is_verified ? "" : "commands need a user name that dynamic security or a certificate has verified";
}

}  // namespace meshmq::broker
