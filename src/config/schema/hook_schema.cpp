// Keys of ExHook. Those without a server's name come first, because each server starts as a copy of them.

#include <algorithm>
#include <tuple>

#include "config/schema/assign.hpp"
#include "config/schema/schema.hpp"

namespace meshmq::config {

namespace {

HookServer& hook_server_of(Target& t) {
  Hooks& hooks = t.config.hooks;
  if (t.name.empty()) return hooks.defaults;
  const auto known = std::ranges::find(hooks.servers, t.name, &HookServer::name);
  if (known != hooks.servers.end()) return *known;
  hooks.servers.emplace_back(hooks.defaults).name = t.name;
  return hooks.servers.back();
}

template <auto Field>
void hook_field(Target& t, const Value& v) {
  assign(hook_server_of(t).*Field, v);
}
template <auto Field>
void hook_failure_action(Target& t, const Value& v) {
  hook_server_of(t).*Field = v.text != "ignore";
}
void hook_priority(Target& t, const Value& v) {
  assign(t.config.hooks.priority, v);
}
void hook_rule_messages(Target& t, const Value& v) {
  assign(t.config.node.rules.pass_hooks, v);
}

constexpr Range hook_pool = {1, UINT16_MAX};
constexpr Range hook_time = {1, 3'600'000};
constexpr Range hook_buffer = {0, 1 << 30};

/// The keys that all servers share repeat no logins: released set-ups change them while clients with expired
/// tokens are connected.
constexpr Key hook_table[] = {
    keeping_logins({"exhook.request_timeout", Type::duration_ms, at_once, "5s",
                    "Timeout of a call to a hook server", hook_field<&HookServer::timeout>, hook_time}),
    keeping_logins({"exhook.request_failed_action",
                    Type::word,
                    at_once,
                    "deny",
                    "What happens if a hook server fails to authenticate or authorize. deny: the client is "
                    "refused; ignore: "
                    "the server is skipped",
                    hook_failure_action<&HookServer::deny_on_failure>,
                    {},
                    "deny ignore"}),
    keeping_logins({"exhook.publish_failed_action",
                    Type::word,
                    at_once,
                    "ignore",
                    "What happens if the hook message.publish fails. ignore: the message is published "
                    "unchanged; refuse: it "
                    "is not published or acknowledged",
                    hook_failure_action<&HookServer::refuse_on_failure>,
                    {},
                    "ignore refuse"}),
    keeping_logins({"exhook.auto_reconnect", Type::duration_or_false, at_once, "1s",
                    "Interval between attempts to load a hook server, at most 1s whatever is set; false: a "
                    "server that is "
                    "down at the start is given up",
                    hook_field<&HookServer::auto_reconnect>}),
    keeping_logins(
        {"exhook.pool_size", Type::integer, at_once, "1",
         "Number of connections from each node to a hook server; the calls of one client share a connection",
         hook_field<&HookServer::pool_size>, hook_pool}),
    keeping_logins(
        {"exhook.rule_and_bridge_messages", Type::flag, at_once, "off",
         "Also call the hook message.publish for messages that rules republish and that bridges receive",
         hook_rule_messages}),
    keeping_logins({"exhook.v1_anonymous_result", Type::flag, at_once, "off",
                    "Send allow_anonymous instead of false as the `result` of client.authenticate to version "
                    "1 servers, as "
                    "EMQ X 4.3 does",
                    hook_field<&HookServer::v1_anonymous_result>}),
    keeping_logins(
        {"exhook.hook_priority",
         Type::integer,
         at_once,
         "0",
         "Above 0, hook servers are queried before the other backends, unless auth_order or acl_order names "
         "exhook",
         hook_priority,
         {INT32_MIN, INT32_MAX}}),
    {"exhook.server.*.url", Type::text, at_once, "",
     "Address of the hook server: `http://host:port`, or `https://host:port` for TLS",
     hook_field<&HookServer::url>},
    {"exhook.server.*.enable", Type::boolean, at_once, "true", "Call this hook server",
     hook_field<&HookServer::enable>},
    {"exhook.server.*.order", Type::integer, at_once, "0",
     "Hook servers are called by ascending order, then by name", hook_field<&HookServer::order>},
    keeping_logins({"exhook.server.*.request_timeout", Type::duration_ms, at_once, "",
                    "Overrides exhook.request_timeout for this server", hook_field<&HookServer::timeout>,
                    hook_time}),
    {"exhook.server.*.request_failed_action",
     Type::word,
     at_once,
     "",
     "Overrides exhook.request_failed_action for this server",
     hook_failure_action<&HookServer::deny_on_failure>,
     {},
     "deny ignore"},
    keeping_logins({"exhook.server.*.publish_failed_action",
                    Type::word,
                    at_once,
                    "",
                    "Overrides exhook.publish_failed_action for this server",
                    hook_failure_action<&HookServer::refuse_on_failure>,
                    {},
                    "ignore refuse"}),
    keeping_logins({"exhook.server.*.auto_reconnect", Type::duration_or_false, at_once, "",
                    "Overrides exhook.auto_reconnect for this server",
                    hook_field<&HookServer::auto_reconnect>}),
    keeping_logins({"exhook.server.*.pool_size", Type::integer, at_once, "",
                    "Overrides exhook.pool_size for this server", hook_field<&HookServer::pool_size>,
                    hook_pool}),
    keeping_logins(
        {"exhook.server.*.ssl.cacertfile", Type::text, at_once, "",
         "CA certificates (PEM) for verifying the hook server; if unset, the system trust store is used",
         hook_field<&HookServer::cacertfile>}),
    {"exhook.server.*.ssl.certfile", Type::text, at_once, "",
     "Client certificate (PEM) that the node presents to the hook server", hook_field<&HookServer::certfile>},
    keeping_logins({"exhook.server.*.ssl.keyfile", Type::text, at_once, "",
                    "Private key (PEM) of the client certificate for the hook server",
                    hook_field<&HookServer::keyfile>}),
    keeping_logins({"exhook.server.*.ssl.verify",
                    Type::word,
                    at_once,
                    "true",
                    "Verify the TLS certificate of the hook server",
                    hook_field<&HookServer::verify>,
                    {},
                    "true false verify_peer verify_none"}),
    {"exhook.server.*.ssl.server_name_indication", Type::text, at_once, "",
     "Host name that the hook server's certificate must match, if it differs from the URL; `disable` accepts "
     "any name",
     hook_field<&HookServer::server_name>},
    keeping_logins({"exhook.server.*.socket_options.keepalive", Type::boolean, at_once, "true",
                    "Enable TCP keepalive on the connection to the hook server",
                    hook_field<&HookServer::keepalive>}),
    keeping_logins({"exhook.server.*.socket_options.nodelay", Type::boolean, at_once, "true",
                    "Set TCP_NODELAY on the connection to the hook server",
                    hook_field<&HookServer::nodelay>}),
    keeping_logins({"exhook.server.*.socket_options.recbuf", Type::bytes, at_once, "",
                    "Receive buffer of the connection to the hook server; if unset, the kernel decides",
                    hook_field<&HookServer::recbuf>, hook_buffer}),
    keeping_logins({"exhook.server.*.socket_options.sndbuf", Type::bytes, at_once, "",
                    "Send buffer of the connection to the hook server; if unset, the kernel decides",
                    hook_field<&HookServer::sndbuf>, hook_buffer}),
};

void put_hooks_first(broker::Config& zone) {
  for (std::vector<std::string>* order : {&zone.auth_order, &zone.acl_order}) {
    if (std::ranges::none_of(*order, [](const std::string& name) { return name.ends_with("exhook"); }))
      order->insert(order->begin(), "exhook");
  }
}

}  // namespace

std::span<const Key> hook_keys() {
  return hook_table;
}

void arrange_hook_servers(Config& config) {
  std::vector<HookServer>& servers = config.hooks.servers;
  std::erase_if(servers, [](const HookServer& server) { return !server.enable; });
  std::ranges::sort(servers, {},
                    [](const HookServer& server) { return std::tie(server.order, server.name); });
  if (servers.empty() || config.hooks.priority <= 0) return;
  put_hooks_first(config.node.broker);
  std::ranges::for_each(config.node.broker.more_zones, put_hooks_first);
}

}  // namespace meshmq::config
