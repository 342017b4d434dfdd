#include "node/access/revocation.hpp"

#include <algorithm>

#include "broker/channel/access.hpp"
#include "node/access/access_rows.hpp"

namespace meshmq::node {

std::string host_of(std::string_view peername) {
  if (peername.starts_with("unix:")) return "127.0.0.1";
  return std::string(peername.substr(0, peername.rfind(':')));
}

void disconnect_revoked(broker::Clients& clients, const Config& config, const AccessRevoked& whom, Now now) {
  const bool by_address = !whom.hosts.empty();
  const auto verdict = [&](const broker::ConnectedClient& client) {
    const broker::Config& zone = config.broker.zone(client.zone);
    const bool asked = whom.reason == mqtt::ReasonCode::banned ? zone.enable_ban : !zone.bypass_auth;
    const auto is_named = [&] {
      if (whom.client_ids.contains(client.client_id) || whom.usernames.contains(client.username)) return true;
      const auto matches = [&](const broker::AclWho& who) {
        return who.means({client.client_id, client.username, broker::address_of(client.peername)});
      };
      if (std::ranges::any_of(whom.patterns, matches)) return true;
      const auto host = by_address ? Subject::of_peerhost(host_of(client.peername)) : std::nullopt;
      return host && whom.hosts.contains(host->name);
    };
    return asked && is_named() ? whom.reason : mqtt::ReasonCode::success;
  };
  if (by_address || !whom.usernames.empty() || !whom.patterns.empty())
    return clients.review({}, verdict, now);
  for (const std::string& client_id : whom.client_ids) clients.review(client_id, verdict, now);
}

}  // namespace meshmq::node
