#include "node/integration/event_client.hpp"

#include "base/bytes.hpp"

namespace meshmq::node {

std::string encode_event_client(const mqtt::EventClient& client) {
  std::string bytes;
  ByteWriter w(bytes);
  for (const std::string_view text : {client.username, client.peername, client.mountpoint}) w.bytes32(text);
  w.u16(client.listener_port);
  w.u8(static_cast<std::uint8_t>(client.version));
  w.u16(client.keepalive_s);
  w.u16(client.receive_maximum);
  w.u32(client.expiry_s);
  w.u8(client.clean_start ? 1 : 0);
  w.u8(client.bridge ? 1 : 0);
  w.u64(static_cast<std::uint64_t>(client.connected_at));
  return bytes;
}

std::optional<mqtt::EventClient> decode_event_client(std::string_view client_id, std::string_view bytes) {
  ByteReader r(bytes);
  const mqtt::EventClient client{.client_id = client_id,
                                 .username = r.bytes32(),
                                 .peername = r.bytes32(),
                                 .mountpoint = r.bytes32(),
                                 .listener_port = r.u16(),
                                 .version = static_cast<mqtt::Version>(r.u8()),
                                 .keepalive_s = r.u16(),
                                 .receive_maximum = r.u16(),
                                 .expiry_s = r.u32(),
                                 .clean_start = r.u8() != 0,
                                 .bridge = r.u8() != 0,
                                 .connected_at = r.time()};
  return r.ok() ? std::optional(client) : std::nullopt;
}

}  // namespace meshmq::node
