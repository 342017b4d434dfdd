#include "server/hooks/hook_targets.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "mqtt/encoder.hpp"
#include "node/access/auth_member.hpp"
#include "tls/context.hpp"
#include "topic/placeholders.hpp"
#include "url/url.hpp"

namespace meshmq::server {

namespace {

sinks::BrokerTls hook_tls(const config::HookServer& server, const std::string& key) {
  tls::Options options = tls::client_options(key + ".ssl", server.cacertfile);
  options.certificate.certfile = server.certfile;
  options.certificate.keyfile = server.keyfile;
  options.verify_peer = server.verify != "false" && server.verify != "verify_none";
  options.alpn = "h2";
  return {std::move(options), server.server_name};
}

/// A response may hold the largest message and its headers.
std::size_t hook_response_bytes_max(const broker::Config& zones) {
  std::size_t bytes = zones.packet_bytes_max;
  for (const broker::Config& zone : zones.more_zones)
    bytes = std::max<std::size_t>(bytes, zone.packet_bytes_max);
  return std::min<std::size_t>(bytes + (64 << 10), mqtt::remaining_length_max);
}

}  // namespace

Result<GrpcTarget> hook_target(const config::HookServer& server, const broker::Config& zones) {
  const std::string key = "exhook.server." + server.name;
  // It becomes part of metric names.
  if (!topic::is_attribute_name(server.name))
    return fail(Errc::invalid_argument, key + ": the name may have only letters, digits, _ and -");
  const auto parts = url::parse(server.url);
  if (!parts || (parts->scheme != "http" && parts->scheme != "https") || parts->user ||
      parts->path.size() > 1 || !parts->query.empty())
    return fail(Errc::invalid_argument, key + ".url: expected http://host:port or https://host:port");
  const bool secure = parts->scheme == "https";
  const std::uint16_t port = parts->port.value_or(secure ? 443 : 80);
  GrpcTarget target{.dial = {.address = {parts->host, port},
                             .peer = "the server",
                             .nodelay = server.nodelay,
                             .keepalive = server.keepalive,
                             .receive_buffer = server.recbuf,
                             .send_buffer = server.sndbuf},
                    .authority = fmt::format("{}:{}", url::bracketed(parts->host), port),
                    .response_bytes_max = hook_response_bytes_max(zones)};
  if (!secure) {
    if (server.cacertfile.empty() && server.certfile.empty()) return target;
    return fail(Errc::invalid_argument, key + ".url: must begin with https://, because certificates are set");
  }
  target.dial.tls = hook_tls(server, key);
  if (auto loaded = tls::Context::load(target.dial.tls->options); !loaded)
    return tl::unexpected<Error>(std::move(loaded.error()));
  return target;
}

std::string unreachable_hook(const config::Config& config, const broker::AclRules& rules) {
  const auto matches_all = [](const broker::AclRule& rule) {
    return rule.everywhere && rule.who.kind == broker::AclWho::Kind::everybody;
  };
  if (config.hooks.servers.empty() || !config.node.access.strict_acl_order ||
      config.access.acl_file.empty() ||
      !node::is_after_file(config.node.broker.acl_order, node::hook_member) ||
      std::ranges::none_of(rules, matches_all))
    return {};
  return "the hook client.authorize decides nothing, as in EMQX 5: the ACL file comes first, and its {allow, "
         "all} or {deny, all} matches everything. Remove that rule if a hook server is to authorize topics.";
}

}  // namespace meshmq::server
