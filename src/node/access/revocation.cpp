#include "node/access/revocation.hpp"

#include <algorithm>

#include "broker/channel/access.hpp"
#include "node/access/access_rows.hpp"

namespace meshmq::node {

namespace {

bool is_revoked(const AccessRevoked& whom, const broker::ConnectedClient& client) {
  if (whom.client_ids.contains(client.client_id) || whom.usernames.contains(client.username)) return true;
  const auto matches = [&](const broker::AclWho& who) {
    return who.means({client.client_id, client.username, broker::address_of(client.peername)});
  };
  if (std::ranges::any_of(whom.patterns, matches)) return true;
  const auto host = whom.hosts.empty() ? std::nullopt : Subject::of_peerhost(host_of(client.peername));
  return host && whom.hosts.contains(host->name);
}

bool is_checked_in(const broker::Config& zone, mqtt::ReasonCode reason) {
  if (reason == mqtt::ReasonCode::banned) return zone.enable_ban;
  if (reason != mqtt::ReasonCode::administrative_action) return !zone.bypass_auth;
  return (zone.enable_acl && !broker::excludes(zone.acl_order, broker::dynsec_member)) ||
         (!zone.bypass_auth && !broker::excludes(zone.auth_order, broker::dynsec_member));
}

}  // namespace

std::string host_of(std::string_view peername) {
  if (peername.starts_with("unix:")) return "127.0.0.1";
  return std::string(peername.substr(0, peername.rfind(':')));
}

bool loses_access(const Config& config, const AccessRevoked& whom, const broker::ConnectedClient& client) {
  return is_checked_in(config.broker.zone(client.zone), whom.reason) && is_revoked(whom, client);
}

void disconnect_revoked(broker::Clients& clients, const Config& config, const AccessRevoked& whom, Now now) {
  const auto verdict =
      [&config, kept = std::make_shared<const AccessRevoked>(whom)](const broker::ConnectedClient& client) {
        return loses_access(config, *kept, client) ? kept->reason : mqtt::ReasonCode::success;
      };
  if (!whom.hosts.empty() || !whom.usernames.empty() || !whom.patterns.empty())
    return clients.review({}, verdict, now);
  for (const std::string& client_id : whom.client_ids) clients.review(client_id, verdict, now);
}

}  // namespace meshmq::node
