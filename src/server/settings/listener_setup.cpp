#include "server/settings/listener_setup.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "base/text.hpp"
#include "front/access_rules.hpp"
#include "net/stages/proxy_stage.hpp"
#include "net/stages/stage_pair.hpp"
#include "net/stages/ws_stage.hpp"
#include "server/settings/descriptors.hpp"

namespace meshmq::server {

namespace {

// ---------------------------------------------------------------- WebSocket

/// zlib's numbers.
int deflate_number(std::string_view word) {
  constexpr std::pair<std::string_view, int> words[] = {
      {"none", 0},     {"best_speed", 1},   {"best_compression", 9},
      {"filtered", 1}, {"huffman_only", 2}, {"rle", 3}};
  for (const auto& [name, value] : words) {
    if (name == word) return value;
  }
  return 0;
}

front::DeflateParams deflate_params(const config::WebSocket& from) {
  constexpr std::string_view takeover = "takeover";
  return {.server_takeover = from.server_context_takeover == takeover,
          .client_takeover = from.client_context_takeover == takeover,
          .server_window_bits = from.server_max_window_bits,
          .client_window_bits = from.client_max_window_bits,
          .level = from.deflate_level == "default" ? -1 : deflate_number(from.deflate_level),
          .mem_level = from.deflate_mem_level,
          .strategy = deflate_number(from.deflate_strategy)};
}

net::WsOptions ws_options(const config::WebSocket& from) {
  net::WsOptions to;
  to.upgrade = {.mqtt_path = from.mqtt_path,
                .supported_subprotocols = split_list(from.supported_subprotocols),
                .fail_if_no_subprotocol = from.fail_if_no_subprotocol,
                .check_origin_enable = from.check_origin_enable,
                .allow_origin_absence = from.allow_origin_absence,
                .check_origins = split_list(from.check_origins),
                .proxy_address_header = from.proxy_address_header,
                .proxy_port_header = from.proxy_port_header};
  if (from.compress) to.upgrade.compress = deflate_params(from);
  to.max_frame_size = from.max_frame_size;
  to.piggyback_multiple = from.mqtt_piggyback == "multiple";
  return to;
}

// ---------------------------------------------------------------- stages

/// `lower` stands next to the socket; either may be missing.
net::StageFactory stack(net::StageFactory lower, net::StageFactory upper) {
  if (!lower) return upper;
  if (!upper) return lower;
  return [lower = std::move(lower), upper = std::move(upper)]() -> std::unique_ptr<net::Stage> {
    return std::make_unique<net::StagePair>(lower(), upper());
  };
}

net::StageFactory websocket(const config::Listener& listener) {
  if (!listener.has_websocket()) return nullptr;
  auto options = std::make_shared<const net::WsOptions>(ws_options(listener.ws));
  return [options] { return std::make_unique<net::WsStage>(options); };
}

net::StageFactory proxy(const config::Listener& listener) {
  if (!listener.proxy_protocol) return nullptr;
  // With TLS it is the certificate that counts.
  const net::ProxyStage::CnAs cn_as{
      .username = !listener.has_tls() && listener.tls.peer_cert_as_username != tls::PeerCertAs::nothing,
      .clientid = !listener.has_tls() && listener.tls.peer_cert_as_clientid != tls::PeerCertAs::nothing};
  return [cn_as] { return std::make_unique<net::ProxyStage>(cn_as); };
}

/// One limit for all that comes before CONNECT.
Duration handshake_timeout(const config::Listener& listener) {
  const bool shakes_hands = listener.has_tls() || listener.has_websocket();
  return (listener.proxy_protocol ? listener.proxy_protocol_timeout : Duration(0)) +
         (shakes_hands ? listener.handshake_timeout : Duration(0));
}

net::ListenerOptions plain_options(const config::Listener& listener) {
  net::ListenerOptions options{.name = listener_id(listener),
                               .address = listener.host,
                               .port = listener.port,
                               .unix_path = listener.unix_path,
                               .unix_mode = listener.unix_mode,
                               .ipv6_only = false,
                               .backlog = listener.backlog,
                               .nodelay = listener.nodelay,
                               .send_buffer_bytes = listener.send_buffer_bytes,
                               .receive_buffer_bytes = listener.receive_buffer_bytes,
                               .connections_max = listener.connections_max,
                               .accepts_per_s_max = listener.accepts_per_s_max,
                               .send_timeout = listener.send_timeout,
                               .zone = listener.zone_index,
                               .handshake_timeout = handshake_timeout(listener)};
  for (const config::AccessLine& line : listener.access) {
    // Each has been checked when the configuration was read.
    if (auto rule = front::AccessRule::parse(line.rule)) options.access.add(*std::move(rule));
  }
  return options;
}

}  // namespace

std::string listener_id(const config::Listener& listener) {
  return fmt::format("mqtt:{}:{}", listener.kind, listener.name);
}

Result<ListenerSetup> prepare_listener(const config::Listener& listener, std::vector<std::string>& warnings,
                                       std::shared_ptr<const tls::TicketKeys> ticket_keys) {
  ListenerSetup setup{.options = plain_options(listener), .tls = nullptr};
  setup.options.descriptors_max = descriptor_marks().clients;
  net::StageFactory tls;
  if (listener.has_tls()) {
    auto opened = net::TlsListener::open(listener.tls, warnings, std::move(ticket_keys));
    if (!opened) return tl::unexpected(opened.error());
    setup.tls = std::move(*opened);
    tls = setup.tls->factory();
  }
  setup.options.make_stage = stack(proxy(listener), stack(std::move(tls), websocket(listener)));
  return setup;
}

}  // namespace meshmq::server
