// `exhook.servers`

#include <fmt/format.h>

#include <algorithm>

#include "config/emqx5/sections.hpp"
#include "topic/placeholders.hpp"

namespace meshmq::config::emqx5 {

namespace {

void translate_hook_server(Translator& t, const Place& server, std::size_t order) {
  const std::string name = t.text(server["name"]);
  const std::string url = t.text(server["url"]);
  const std::string prefix = fmt::format("exhook.server.{}.", name);
  if (!topic::is_attribute_name(name) || url.empty() || t.has(prefix + "url"))
    return t.refuse(server, "a hook server needs a url, and a unique name of letters, digits, _ and -");
  t.set(prefix + "url", url, server["url"]);
  t.set(prefix + "order", std::to_string(order), server);
  t.copy_each(server, prefix,
              "request_timeout failed_action>request_failed_action auto_reconnect socket_options.keepalive "
              "socket_options.nodelay socket_options.recbuf socket_options.sndbuf pool_size");
  if (url.starts_with("https:")) return translate_client_tls(t, server["ssl"], prefix + "ssl.");
  if (t.flag(server["ssl.enable"], false))
    t.warn(server["ssl"], "ignored, as in EMQX 5: the url selects TLS");
  t.accept(server["ssl"]);
}

}  // namespace

bool has_hook_servers(Translator& t) {
  return std::ranges::any_of(t.root["exhook.servers"].items(),
                             [&](const Place& server) { return t.flag(server["enable"], true); });
}

void translate_exhook(Translator& t) {
  const Place servers = t.root["exhook.servers"];
  if (servers.is(hocon::Kind::list) && servers.items().empty()) t.accept(servers);
  std::size_t order = 0;
  for (const Place& server : servers.items())
    t.flag(server["enable"], true) ? translate_hook_server(t, server, ++order) : t.accept(server);
}

}  // namespace meshmq::config::emqx5
