// The keys of WebSocket listeners.

#include "config/schema/assign.hpp"
#include "config/schema/schema.hpp"

namespace meshmq::config {

namespace {

using W = WebSocket;

template <auto Field>
void ws(Target& t, const Value& v) {
  assign(t.listener->ws.*Field, v);
}

constexpr std::string_view takeover_words = "takeover no_takeover";

constexpr Key websocket_table[] = {
    {"listener.{ws,wss}.*.mqtt_path", Type::text, new_clients, "/mqtt",
     "URL path of the WebSocket endpoint; `/[...]` accepts any path, `/mqtt/[...]` accepts `/mqtt` and its "
     "subpaths",
     ws<&W::mqtt_path>},
    {"listener.{ws,wss}.*.mqtt_piggyback",
     Type::word,
     new_clients,
     "single",
     "Whether the node sends a single MQTT packet or multiple packets per WebSocket message; clients may do "
     "either",
     ws<&W::mqtt_piggyback>,
     {},
     "multiple single"},
    {"listener.{ws,wss}.*.max_frame_size", Type::bytes, new_clients, "0",
     "Maximum size of a WebSocket frame or message from a client; 0: only the MQTT packet size limit applies",
     ws<&W::max_frame_size>},
    {"listener.{ws,wss}.*.supported_subprotocols", Type::text, new_clients,
     "mqtt, mqtt-v3, mqtt-v3.1.1, mqtt-v5, mqttv3.1",
     "Accepted WebSocket subprotocols (Sec-WebSocket-Protocol)", ws<&W::supported_subprotocols>},
    {"listener.{ws,wss}.*.fail_if_no_subprotocol", Type::boolean, new_clients, "true",
     "Reject WebSocket clients that request none of the supported subprotocols",
     ws<&W::fail_if_no_subprotocol>},
    {"listener.{ws,wss}.*.check_origin_enable", Type::boolean, new_clients, "false",
     "Accept WebSocket connections only from the origins in check_origins", ws<&W::check_origin_enable>},
    {"listener.{ws,wss}.*.allow_origin_absence", Type::boolean, new_clients, "true",
     "With check_origin_enable: accept clients that send no Origin header (non-browser clients)",
     ws<&W::allow_origin_absence>},
    {"listener.{ws,wss}.*.check_origins", Type::text, new_clients,
     "http://localhost:18083, http://127.0.0.1:18083",
     "Comma-separated origins that may open WebSocket connections when check_origin_enable is set",
     ws<&W::check_origins>},
    {"listener.{ws,wss}.*.proxy_address_header", Type::text, new_clients, "",
     "HTTP header with the client's address, set by a reverse proxy, such as X-Forwarded-For; use only if "
     "clients cannot bypass the proxy",
     ws<&W::proxy_address_header>},
    {"listener.{ws,wss}.*.proxy_port_header", Type::text, new_clients, "",
     "HTTP header with the client's port, set by a reverse proxy, such as X-Forwarded-Port",
     ws<&W::proxy_port_header>},
    {"listener.{ws,wss}.*.compress", Type::boolean, new_clients, "false",
     "Enable WebSocket compression (permessage-deflate) for clients that support it", ws<&W::compress>},
    {"listener.{ws,wss}.*.deflate_opts.level",
     Type::word,
     new_clients,
     "default",
     "zlib compression level for WebSocket messages",
     ws<&W::deflate_level>,
     {},
     "none default best_compression best_speed"},
    {"listener.{ws,wss}.*.deflate_opts.mem_level",
     Type::integer,
     new_clients,
     "8",
     "zlib memory level for WebSocket compression: from 1 KB per connection at 1 to 256 KB at 9",
     ws<&W::deflate_mem_level>,
     {1, 9}},
    {"listener.{ws,wss}.*.deflate_opts.strategy",
     Type::word,
     new_clients,
     "default",
     "zlib compression strategy for WebSocket messages",
     ws<&W::deflate_strategy>,
     {},
     "default filtered huffman_only rle"},
    {"listener.{ws,wss}.*.deflate_opts.server_context_takeover",
     Type::word,
     new_clients,
     "takeover",
     "Reuse the compression context between messages sent by the node; compresses better but uses more "
     "memory",
     ws<&W::server_context_takeover>,
     {},
     takeover_words},
    {"listener.{ws,wss}.*.deflate_opts.client_context_takeover",
     Type::word,
     new_clients,
     "takeover",
     "Let clients reuse the compression context between their messages; compresses better but uses more "
     "memory",
     ws<&W::client_context_takeover>,
     {},
     takeover_words},
    {"listener.{ws,wss}.*.deflate_opts.server_max_window_bits",
     Type::integer,
     new_clients,
     "15",
     "Compression window for messages sent by the node, as a power of two in bytes",
     ws<&W::server_max_window_bits>,
     {9, 15}},
    {"listener.{ws,wss}.*.deflate_opts.client_max_window_bits",
     Type::integer,
     new_clients,
     "15",
     "Compression window requested for messages sent by clients, as a power of two in bytes",
     ws<&W::client_max_window_bits>,
     {8, 15}},
};

}  // namespace

std::span<const Key> websocket_keys() {
  return websocket_table;
}

}  // namespace meshmq::config
