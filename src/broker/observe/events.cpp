#include "broker/observe/events.hpp"

#include "broker/contract/queues/lane_name.hpp"

namespace meshmq::broker {

mqtt::EventClient event_client(const Session& session) {
  return {.client_id = session.client_id,
          .username = session.username,
          .peername = session.peername,
          .mountpoint = session.mountpoint(),
          .version = session.version,
          .keepalive_s = session.keepalive_s,
          .receive_maximum = session.inflight.window(),
          .expiry_s = session.expiry_s,
          .clean_start = session.clean_start,
          .bridge = session.bridge,
          .connected_at = session.connected_at,
          .attributes = session.client_attributes()};
}

void Events::raise(const Session& session, mqtt::Event event) {
  if (!wants(event.kind) || session.kind != SessionKind::client) return;
  const std::uint16_t port = event.client.listener_port;
  event.client = event_client(session);
  event.client.listener_port = port;
  raise(event);
}

}  // namespace meshmq::broker
