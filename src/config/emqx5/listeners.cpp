// `listeners`, with the four that EMQX opens unless they are disabled.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "base/text.hpp"
#include "config/contract/value.hpp"
#include "config/emqx5/sections.hpp"

namespace meshmq::config::emqx5 {

namespace {

constexpr std::pair<std::string_view, std::string_view> default_ports[] = {
    {"tcp", "1883"}, {"ssl", "8883"}, {"ws", "8083"}, {"wss", "8084"}};

bool is_tls_kind(std::string_view kind) {
  return kind == "ssl" || kind == "wss";
}

bool is_enabled(Translator& t, const Place& listener) {
  if (listener.is(hocon::Kind::text) && listener.value->text == "marked_for_deletion") return false;
  const bool old_spelling = t.flag(listener["enabled"], true);
  return (t.flag(listener["enable"], true) && old_spelling) || listener.path == t.assumed_enabled;
}

/// `100/s`, `1MB/10s` or `100` as Type::rate; empty if there is no limit.
std::string rate_of(const std::string& written) {
  if (written.empty() || written == "infinity") return {};
  const std::size_t slash = written.find('/');
  const std::string period = slash == std::string::npos ? "s" : written.substr(slash + 1);
  const bool has_count = period.find_first_of("0123456789") == 0;
  return fmt::format("{},{}{}", written.substr(0, slash), has_count ? "" : "1", period);
}

/// Whether a client chooses a part of some mountpoint, and could so enter the topics of another with a `/`.
bool clients_choose_mountpoints(const Translator& t) {
  for (const Place& kind : t.root["listeners"].items()) {
    for (const Place& listener : kind.items()) {
      const std::string text = listener["mountpoint"] ? listener["mountpoint"].value->text : "";
      if (text.find("${clientid}") != text.npos || text.find("${username}") != text.npos) return true;
    }
  }
  return !t.root["mqtt.client_attrs_init"].items().empty();
}

class ListenerTranslator {
 public:
  ListenerTranslator(Translator& translator, Place place, std::string_view kind, const std::string& name)
      : t_(translator),
        place_(std::move(place)),
        kind_(kind),
        name_(name),
        key_(fmt::format("listener.{}.{}", kind, own_name(name))),
        zone_(t_.text(place_["zone"], "default")) {}

  const std::string& zone() const { return zone_; }

  /// Returns false if the listener stays closed for lack of a certificate.
  bool run(std::string_view port) {
    const bool has_tls = is_tls_kind(kind_);
    const bool can_open = !has_tls || translate_server_tls(t_, place_["ssl_options"], key_ + ".");
    if (has_tls) t_.copy(place_["ssl_options.handshake_timeout"], key_ + ".handshake_timeout");
    const std::string address = bind_address(t_.text(place_["bind"], port));
    if (can_open && place_["bind"]) t_.set(key_, address, place_["bind"]);
    if (can_open && !place_["bind"]) t_.imply(key_, address, static_cast<bool>(place_));
    translate_socket();
    translate_limits();
    translate_zone_of_listener();
    translate_identity(has_tls);
    if (kind_ == "ws" || kind_ == "wss") translate_websocket(place_["websocket"]);
    return can_open;
  }

 private:
  void translate_socket() {
    t_.copy_each(place_, key_ + ".", "proxy_protocol proxy_protocol_timeout");
    t_.copy_each(place_["tcp_options"], key_ + ".",
                 "backlog send_timeout recbuf sndbuf high_watermark nodelay");
    t_.ignore(place_["tcp_options"],
              "active_n=100 send_timeout_close=true buffer=4KB nolinger=false reuseaddr=true keepalive=none");
    t_.ignore(place_,
              "acceptors=16 limiter max_conn_burst messages_burst bytes_burst parse_unit tcp_backend");
    t_.ignore_rest(place_["tcp_options"]);
  }

  void translate_limits() {
    std::size_t number = 0;
    for (const std::string& rule : split_list(t_.text(place_["access_rules"])))
      t_.set(fmt::format("{}.access.{}", key_, ++number), rule, place_["access_rules"]);
    const std::string most = std::to_string(UINT32_MAX);
    if (const std::string count = t_.text(place_["max_connections"]); count.empty()) {
      t_.imply(key_ + ".max_connections", most);
    } else {
      t_.set(key_ + ".max_connections", count == "infinity" ? most : count, place_["max_connections"]);
    }
    const Place rate = place_["max_conn_rate"];
    const std::string written = rate_of(t_.text(rate));
    if (written.empty()) return t_.imply(key_ + ".max_conn_rate", "0");
    const auto parsed = parse_rate(key_, written);
    if (!parsed) return t_.refuse(rate, "expected a rate such as 1000/s");
    const std::int64_t per_second = parsed->amount * 1000 / parsed->period.count();
    t_.set(key_ + ".max_conn_rate", std::to_string(std::max<std::int64_t>(per_second, 1)), rate);
  }

  /// Rate limits and authentication belong to zones in MeshMQ, so a listener that has its own gets a zone.
  void translate_zone_of_listener() {
    const std::string own = fmt::format("{}_{}", kind_, name_);
    const std::string prefix = fmt::format("zone.{}.", own);
    bool needs_zone = translate_authentication(prefix);
    for (const auto& [theirs, ours] :
         {std::pair("messages_rate", "conn_messages_in"), std::pair("bytes_rate", "conn_bytes_in")}) {
      std::string rate = rate_of(t_.text(place_[theirs]));
      if (rate.empty()) continue;
      t_.set(fmt::format("{}rate_limit.{}", prefix, ours), std::move(rate), place_[theirs]);
      needs_zone = true;
    }
    if (needs_zone && t_.root["zones"][own])
      t_.refuse(t_.root["zones"][own], fmt::format("rename this zone: {} needs its name", place_.path));
    const std::string name = needs_zone ? own : own_name(zone_);
    if (needs_zone) t_.imply(prefix + "auth_alias", own_name(zone_));
    translate_mountpoint(name);
    if (name == default_name) return;
    translate_zone(t_, zone_, name);
    t_.set(key_ + ".zone", name, place_["zone"]);
  }

  bool translate_authentication(const std::string& prefix) {
    const Place mode = place_["enable_authn"];
    const std::string word = t_.text(mode, "true");
    if (word == "false") {
      t_.accept(place_["authentication"]);
      t_.set(prefix + "bypass_auth_plugins", "true", mode);
      t_.set(prefix + "allow_anonymous", "true", mode);
      return true;
    }
    const bool is_quick = word == "quick_deny_anonymous";
    if (is_quick) t_.set(prefix + "allow_anonymous", "false_quick_deny", mode);
    if (!is_quick && word != "true") t_.refuse(mode, "expected true, false or quick_deny_anonymous");
    const Place chain = place_["authentication"];
    if (!translate_authenticators(t_, chain, prefix)) {
      if (is_quick && !t_.has("allow_anonymous"))
        t_.warn(mode, "there is no authenticator, so clients with an unknown user name are refused too");
      return is_quick;
    }
    return true;
  }

  void translate_mountpoint(const std::string& own_zone) {
    const Place written = place_["mountpoint"];
    const std::string mountpoint = t_.text(written);
    if (!mountpoint.empty()) t_.set(key_ + ".mountpoint", with_literal_percent(mountpoint), written);
    if (mountpoint.find("${") == std::string::npos) return;
    t_.imply(fmt::format("zone.{}.mountpoint_allow_empty", own_zone), "on");
    const std::string key = fmt::format("zone.{}.mountpoint_allow_slash", own_zone);
    if (!clients_choose_mountpoints(t_)) return t_.imply(key, "on");
    t_.warn(written, fmt::format("a client that would put a / into it is refused, unless {} is on", key));
  }

  void translate_identity(bool has_tls) {
    if (!has_tls && !t_.flag(place_["proxy_protocol"], false)) return;
    for (const std::string& option : words_of("peer_cert_as_username peer_cert_as_clientid"))
      t_.copy(in_zone(t_, zone_, "mqtt." + option), fmt::format("{}.{}", key_, option));
  }

  void translate_websocket(const Place& options) {
    const std::string prefix = key_ + ".";
    t_.copy_each(options, prefix,
                 "mqtt_path compress max_frame_size fail_if_no_subprotocol supported_subprotocols "
                 "check_origin_enable allow_origin_absence check_origins");
    t_.copy(options["mqtt_piggyback"], prefix + "mqtt_piggyback", "multiple");
    for (const auto& [option, header] : {std::pair("proxy_address_header", "x-forwarded-for"),
                                         std::pair("proxy_port_header", "x-forwarded-port")})
      t_.copy(options[option], prefix + option, options[option] ? "" : header);
    t_.copy_each(options["deflate_opts"], prefix + "deflate_opts.",
                 "level mem_level strategy server_context_takeover client_context_takeover "
                 "server_max_window_bits client_max_window_bits");
    t_.ignore(options, "idle_timeout=7200s validate_utf8=true");
  }

  Translator& t_;
  const Place place_;
  const std::string_view kind_;
  const std::string name_;
  const std::string key_;
  const std::string zone_;
};

}  // namespace

std::map<std::string, std::string, std::less<>> default_plaintext_listeners() {
  std::map<std::string, std::string, std::less<>> listeners;
  for (const auto& [kind, port] : default_ports) {
    if (!is_tls_kind(kind))
      listeners[fmt::format("listener.{}.{}", kind, default_name)] = bind_address(std::string(port));
  }
  return listeners;
}

void translate_listeners(Translator& t) {
  std::set<std::string> zones = {"default"};
  std::vector<std::string> closed;
  for (const auto& [kind, port] : default_ports) {
    const Place group = t.root["listeners"][kind];
    std::vector<Place> listeners = group.items();
    if (!group["default"]) listeners.push_back(group["default"]);
    for (const Place& listener : listeners) {
      const std::string name = listener.path.substr(group.path.size() + 1);
      if (is_enabled(t, listener)) {
        ListenerTranslator translator(t, listener, kind, name);
        if (!translator.run(port)) closed.push_back(listener.path);
        zones.insert(translator.zone());
      } else {
        t.accept(listener);
        t.set(fmt::format("listener.{}.{}", kind, own_name(name)), "",
              listener["enable"].or_else(listener["enabled"]));
      }
    }
  }
  if (!closed.empty()) {
    t.warn({.path = fmt::format("{}", fmt::join(closed, ", ")), .origin = t.root.origin},
           "not opened with EMQX's example certificate; set ssl_options.certfile and keyfile");
  }
  for (const Place& listener : t.root["listeners.quic"].items()) {
    if (is_enabled(t, listener)) t.omit(listener, "QUIC is not supported, so this listener is not opened");
    t.accept(listener);
  }
  for (const Place& zone : t.root["zones"].items()) {
    if (!zones.contains(zone.value->name)) t.accept(zone);
  }
}

}  // namespace meshmq::config::emqx5
