#include "config/translate/mosquitto_bridge.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/ranges.h>
#include "base/text.hpp"
#include "topic/filter.hpp"

namespace meshmq::config {

namespace {

using WordPair = std::pair<std::string_view, std::string_view>;

/// Options whose value is the rest of the line, and their keys. Of two for one key, the later counts.
constexpr WordPair bridge_texts[] = {
    {"username", "username"},
    {"remote_username", "username"},
    {"password", "password"},
    {"remote_password", "password"},
    {"notification_topic", "notification_topic"},
    {"bridge_bind_address", "bind_address"},
    {"bridge_capath", "cacertfile"},
    {"bridge_cafile", "cacertfile"},
    {"bridge_certfile", "certfile"},
    {"bridge_keyfile", "keyfile"},
    {"bridge_alpn", "alpn"},
    {"bridge_identity", "psk_identity"},
    {"bridge_psk", "psk"},
};

constexpr WordPair bridge_remarks[] = {
    {"local_clientid", "the publisher of received messages is $bridge/<name>"},
    {"local_username", "the messages of a bridge are not subject to the ACL"},
    {"local_password", "a bridge does not log in locally"},
    {"local_cleansession", "the local backlog is always kept"},
    {"threshold", "the bridge is always connected"},
    {"idle_timeout", "the bridge is always connected"},
    {"bridge_reload_type", "a change takes effect at once"},
    {"bridge_receive_maximum", "the Receive Maximum is always 1000"},
    {"bridge_session_expiry_interval", "with cleansession false the remote session never expires"},
    {"bridge_max_topic_alias", "topic aliases are not used"},
    {"bridge_tcp_keepalive", "keepalive detects a dead connection"},
    {"bridge_tcp_user_timeout", "keepalive and retry_interval detect a dead connection"},
};

/// The words up to a comment, without their quotes. The first word may be `#`, as a topic filter.
std::vector<std::string> bridge_words(std::string_view text) {
  std::vector<std::string> words;
  while (!(text = trim(text)).empty() && (words.empty() || text.front() != '#')) {
    const std::size_t quote = text.front() == '"' ? text.find('"', 1) : std::string_view::npos;
    const bool quoted = quote != std::string_view::npos;
    const std::size_t end = quoted ? quote + 1 : std::min(text.find_first_of(" \t"), text.size());
    words.emplace_back(quoted ? text.substr(1, quote - 1) : text.substr(0, end));
    text.remove_prefix(end);
  }
  return words;
}

class BridgeTranslator {
 public:
  BridgeTranslator(const MosquittoBridge& bridge, Translation& messages)
      : bridge_(bridge), messages_(messages) {
    for (const MosquittoLine& line : bridge.lines) options_.set(line);
  }

  MosquittoSettings run(const MosquittoOptions& broker) {
    write_addresses();
    write_session();
    for (const auto& [word, key] : bridge_texts) {
      if (const MosquittoLine* line = take(word)) set(key, line->value);
    }
    write_tls();
    write_timing();
    write_limits(broker);
    for (const MosquittoLine& line : bridge_.lines) {
      if (line.word == "topic") write_topic(line);
    }
    if (take("topic") == nullptr) wrong(bridge_.line, "has no topic");
    note_rest();
    return std::move(settings_);
  }

 private:
  void write_addresses() {
    std::vector<std::string> all;
    for (const std::string_view word : {"address", "addresses"}) {
      for (const std::string& one : words(word)) all.push_back(address_of(one));
    }
    if (all.empty()) wrong(bridge_.line, "has no address");
    set("address", fmt::format("{}", fmt::join(all, ", ")));
    if (flag("round_robin", false)) set("round_robin", "true");
  }

  /// The port is 1883 also with TLS, and an IPv6 address needs no brackets there.
  static std::string address_of(const std::string& text) {
    const std::size_t colon = text.rfind(':');
    if (colon == std::string::npos) return text + ":1883";
    const bool bare_ipv6 = text.find(':') != colon && text.front() != '[';
    return bare_ipv6 ? fmt::format("[{}]{}", text.substr(0, colon), text.substr(colon)) : text;
  }

  void write_session() {
    set("clientid", "${host}." + bridge_.line.value);
    for (const std::string_view word : {"clientid", "remote_clientid"}) {
      if (const MosquittoLine* line = take(word)) set("clientid", line->value);
    }
    const std::string version = first("bridge_protocol_version", "mqttv311");
    if (version != "mqttv31" && version != "mqttv311" && version != "mqttv50")
      wrong(*take("bridge_protocol_version"), "expected mqttv31, mqttv311 or mqttv50");
    set("proto_ver", version == "mqttv50" ? "mqttv5" : version == "mqttv31" ? "mqttv3" : "mqttv4");
    const bool clean = flag("cleansession", false);
    set("clean_start", clean ? "true" : "false");
    set("bridge_mode", flag("try_private", true) ? "true" : "false");
    const bool local_only = flag("notifications_local_only", false);
    set("notifications", !flag("notifications", true) ? "off" : local_only ? "local" : "on");
    set("send_retained", "true");
    if (!flag("bridge_outgoing_retain", true)) set("outgoing_retain", "false");
    if (flag("bridge_attempt_unsubscribe", true) && !clean) set("attempt_unsubscribe", "true");
  }

  void write_tls() {
    const bool system_trust = flag("bridge_tls_use_os_certs", false);
    if (system_trust || has("bridge_cafile") || has("bridge_capath") || has("bridge_psk")) set("ssl", "on");
    if (has("bridge_cafile") + has("bridge_capath") + system_trust > 1)
      note(*take(has("bridge_cafile") ? "bridge_cafile" : "bridge_capath"),
           "only these CA certificates are trusted");
    if (flag("bridge_insecure", false) && !has("bridge_psk")) set("verify_name", "false");
    if (const std::string version = first("bridge_tls_version", ""); !version.empty())
      set("tls_versions", std::string(versions_from(version)));
    if (const std::string old_ones = first("bridge_ciphers", ""),
        new_ones = first("bridge_ciphers_tls1.3", "");
        !old_ones.empty() || !new_ones.empty())
      set("ciphers", fmt::format("{}{}{}", old_ones.empty() ? "DEFAULT" : old_ones,
                                 new_ones.empty() ? "" : ":", new_ones));
    if (flag("bridge_require_ocsp", false))
      stop(*take("bridge_require_ocsp"), "OCSP responses are not checked");
  }

  void write_timing() {
    constexpr std::uint64_t keepalive_min = 5;
    set("keepalive", fmt::format("{}s", std::max(number("keepalive_interval", 0, 60), keepalive_min)));
    if (has("restart_timeout")) {
      const std::uint64_t base = std::max<std::uint64_t>(number("restart_timeout", 0, 1), 1);
      set("reconnect_min", fmt::format("{}s", base));
      set("reconnect_interval", fmt::format("{}s", std::max(base, number("restart_timeout", 1, base))));
    }
    if (first("start_type", "automatic") != "automatic")
      note(*take("start_type"), "is treated as automatic: the bridge connects at once, and reconnects");
  }

  void write_limits(const MosquittoOptions& broker) {
    if (const std::uint64_t bytes = number("bridge_max_packet_size", 0, 0); bytes != 0)
      set("max_packet_size", std::to_string(bytes));
    constexpr std::uint64_t window_max = 32768;
    if (const auto window = mosquitto_number(broker.value("max_inflight_messages")))
      set("max_inflight_size", std::to_string(*window == 0 ? window_max : std::min(*window, window_max)));
    if (broker.says("queue_qos0_messages"))
      note(bridge_.line, "QoS 0 messages are not kept while a bridge is down, despite queue_qos0_messages");
  }

  /// `topic PATTERN [out|in|both [QOS [LOCAL-PREFIX [REMOTE-PREFIX]]]]`
  void write_topic(const MosquittoLine& line) {
    std::vector<std::string> parts = bridge_words(line.value);
    parts.resize(5);
    const std::string& pattern = parts[0];
    std::string direction = parts[1].empty() ? "out" : parts[1];
    for (char& c : direction) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    const std::string level = parts[2].empty() ? "0" : parts[2];
    const std::string& local = parts[3];
    const std::string& remote = parts[4];
    if (direction != "out" && direction != "in" && direction != "both")
      return wrong(line, "expected out, in or both");
    if (mosquitto_number(level).value_or(3) > 2) return wrong(line, "expected QoS 0, 1 or 2");
    if (!topic::is_valid_filter(local + pattern) || !topic::is_valid_filter(remote + pattern))
      return wrong(line, "the pattern with its prefixes is not a topic filter");
    if (direction != "in")
      write_mapping(fmt::format("forward.{}", ++forwards_), pattern, level, local, remote);
    if (direction != "out")
      write_mapping(fmt::format("subscription.{}", ++subscriptions_), pattern, level, remote, local);
  }

  void write_mapping(const std::string& key, const std::string& pattern, const std::string& level,
                     const std::string& from, const std::string& to) {
    set(key + ".topic", from + pattern);
    set(key + ".qos", level);
    set(key + ".strip", from);
    set(key + ".add", to);
  }

  void note_rest() {
    for (const auto& [word, remark] : bridge_remarks) {
      if (const MosquittoLine* line = take(word)) note(*line, remark);
    }
    for (const MosquittoLine& line : bridge_.lines) {
      if (!taken_.contains(line.word)) stop(line, "is not a known option of a bridge");
    }
  }

  // ---------------------------------------------------------------- input and output

  const MosquittoLine* take(std::string_view word) {
    taken_.emplace(word);
    return options_.find(word);
  }
  bool has(std::string_view word) { return take(word) != nullptr; }
  std::vector<std::string> words(std::string_view word) {
    return has(word) ? bridge_words(options_.value(word)) : std::vector<std::string>();
  }
  std::string first(std::string_view word, std::string_view otherwise) {
    const std::vector<std::string> all = words(word);
    return all.empty() ? std::string(otherwise) : all.front();
  }
  bool flag(std::string_view word, bool otherwise) {
    const std::string value = first(word, otherwise ? "true" : "false");
    if (value == "true" || value == "1") return true;
    if (value != "false" && value != "0") wrong(*take(word), "expected true or false");
    return false;
  }
  std::uint64_t number(std::string_view word, std::size_t index, std::uint64_t otherwise) {
    const std::vector<std::string> all = words(word);
    if (index >= all.size()) return otherwise;
    const auto value = mosquitto_number(all[index]);
    if (!value) wrong(*take(word), "expected a number");
    return value.value_or(otherwise);
  }

  void set(std::string_view key, std::string value) {
    std::erase_if(settings_, [&](const auto& setting) { return setting.first == key; });
    if (!value.empty()) settings_.emplace_back(key, std::move(value));
  }
  /// Without the value, which may be a password.
  void note(const MosquittoLine& line, std::string_view why) {
    messages_.notes.push_back(fmt::format("{}: {}: {}", line.origin, line.word, why));
  }
  void stop(const MosquittoLine& line, std::string_view why) {
    set("start_type", "manual");
    messages_.dangers.push_back(
        fmt::format("{}: {}: {}, so the bridge {} does not start (start_type = manual)", line.origin,
                    line.word, why, bridge_.line.value));
  }
  void wrong(const MosquittoLine& line, std::string_view why) {
    messages_.errors.push_back(fmt::format("{}: {}", line.text(), why));
  }

  const MosquittoBridge& bridge_;
  Translation& messages_;
  MosquittoOptions options_;
  std::set<std::string, std::less<>> taken_;
  MosquittoSettings settings_;
  std::size_t forwards_ = 0;
  std::size_t subscriptions_ = 0;
};

}  // namespace

MosquittoSettings bridge_settings(const MosquittoConf& conf, Translation& messages) {
  MosquittoSettings all;
  std::set<std::string> names;
  for (const MosquittoBridge& bridge : conf.bridges) {
    std::string name = bridge.line.value;
    std::ranges::replace_if(
        name, [](unsigned char c) { return std::isalnum(c) == 0 && c != '-'; }, '_');
    while (!names.insert(name).second) name += '_';
    for (auto& [key, value] : BridgeTranslator(bridge, messages).run(conf.options))
      all.emplace_back(fmt::format("bridge.mqtt.{}.{}", name, key), std::move(value));
  }
  return all;
}

}  // namespace meshmq::config
