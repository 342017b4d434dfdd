#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/assert.hpp"
#include "config/contract/value.hpp"
#include "config/schema/schema.hpp"
#include "config/source/source.hpp"
#include "config/translate/mosquitto_bridge.hpp"
#include "config/translate/mosquitto_bundled.hpp"
#include "config/translate/mosquitto_conf.hpp"
#include "config/translate/mosquitto_listener.hpp"
#include "config/translate/mosquitto_plugin.hpp"
#include "config/translate/translation.hpp"

namespace meshmq::config {

namespace {

constexpr const char* strict_patterns_note = "if it is from mosquitto 2.1, set acl_strict_patterns = on";

/// mosquitto's default limit: the largest packet that MQTT allows.
constexpr std::uint64_t packet_bytes_max = 268435455;
/// Allowance for the topic and properties when only the payload is limited.
constexpr std::uint64_t payload_margin = 1024;
constexpr std::string_view no_end = "36500d";

/// An option and the note to print about it.
struct Remark {
  std::string_view word;
  std::string_view text;
};

/// Options that are not translated and get a note.
constexpr Remark remarks[] = {
    {"mount_point", "topics that begin with $SYS remain inaccessible to clients"},
    {"http_dir", "MeshMQ does not serve static files"},
    {"max_keepalive", "use zone.*.server_keepalive to set one keepalive for all clients"},
    {"memory_limit", "use the limits on queues and connections instead (docs/operate/overload.md)"},
    {"max_inflight_bytes", "zone.*.max_inflight limits the number of messages instead"},
    {"max_queued_bytes", "zone.*.max_mqueue_len limits the number of messages instead"},
    {"accept_protocol_versions", "all protocol versions are accepted"},
    {"global_max_clients", "use listener.*.*.max_connections and node.memory_mark instead"},
    {"global_max_connections", "use listener.*.*.max_connections, which limits each listener"},
    {"listener_auto_id_prefix", "assigned client IDs always begin with meshmq-"},
    {"auto_id_prefix", "assigned client IDs always begin with meshmq-"},
    {"persistence_location",
     "`meshmq_ctl data import` imports the retained messages from mosquitto.db (docs/migrate/mosquitto.md)"},
};

struct MosquittoLog {
  std::string_view type;
  std::string_view level;
};
/// The most verbose level that is named applies.
constexpr MosquittoLog mosquitto_logs[] = {
    {"all", "debug"},         {"debug", "debug"},      {"subscribe", "debug"},
    {"unsubscribe", "debug"}, {"information", "info"}, {"notice", "notice"},
    {"warning", "warning"},   {"error", "error"},      {"none", "error"},
};

/// `14d`: seconds, hours, days, weeks, months of 30 days, years.
std::optional<std::string> duration_of(std::string_view text) {
  const auto count = text.empty() ? std::nullopt : mosquitto_number(text.substr(0, text.size() - 1));
  if (!count || *count == 0) return std::nullopt;
  if (text.back() == 's') return fmt::format("{}s", *count);
  constexpr std::pair<char, std::uint64_t> units[] = {
      {'h', 1}, {'d', 24}, {'w', 168}, {'m', 720}, {'y', 8760}};
  for (const auto& [unit, hours] : units) {
    if (text.back() == unit) return fmt::format("{}h", *count * hours);
  }
  return std::nullopt;
}

std::string with_port(const std::string& host, const std::string& port) {
  return fmt::format(fmt::runtime(host.find(':') != std::string::npos ? "[{}]:{}" : "{}:{}"), host, port);
}

bool has_certified_names(const MosquittoOptions& listener) {
  return has_tls(listener) && names_by_certificate(listener);
}

/// An option that takes usernames from certificates although the listener requests none, so that mosquitto
/// refuses every client; null if there is none.
const MosquittoLine* identity_without_certificate(const MosquittoOptions& listener) {
  if (listener.find("certfile") == nullptr || listener.says("require_certificate")) return nullptr;
  for (const char* word : {"use_identity_as_username", "use_subject_as_username"}) {
    if (listener.says(word)) return listener.find(word);
  }
  return nullptr;
}

/// An option that mosquitto enforces with the TLS fields of a version 2 PROXY header; null if there is none.
const MosquittoLine* proxied_tls_requirement(const MosquittoOptions& listener) {
  const MosquittoLine* version = listener.find("enable_proxy_protocol");
  if (version == nullptr || version->value == "1") return nullptr;
  for (const char* word : {"require_certificate", "proxy_protocol_v2_require_tls"}) {
    if (listener.says(word)) return listener.find(word);
  }
  return nullptr;
}

class MosquittoTranslator {
 public:
  MosquittoTranslator(MosquittoConf conf, const ReadText& read, const Machine& machine)
      : conf_(std::move(conf)), read_(read), machine_(machine) {}

  Translation run(const std::string& path) {
    result_.text = fmt::format("## Translated from {} (mosquitto).\n{}\n", path, no_dashboard);
    result_.errors = std::move(conf_.errors);
    // An unreadable or unknown line may have restricted access.
    is_misread_ = !result_.errors.empty() || !conf_.unknown.empty();
    if (is_misread_)
      result_.text +=
          "## All listeners deny access (access.0) because some lines could not be translated; see the "
          "messages on stderr.\n\n";
    resolve_bundled(conf_, result_.notes);
    if (conf_.listeners.empty()) stay_local(path);
    rules_ = first_file("acl_file");
    users_ = first_file("password_file");
    write_plugin();
    for (const MosquittoListener& listener : conf_.listeners) write_listener(listener);
    // Without acl_file mosquitto allows everything, so use an empty file instead of the shipped one.
    set("acl_file", rules_.empty() ? "/dev/null" : rules_);
    // In mosquitto, an empty ACL file denies everything.
    if (!rules_.empty()) {
      set("acl_nomatch", "deny");
      set("acl_filter_delivery", "on");
      set("acl_deny_will_action", "ignore");
    }
    if (conf_.needs_2_1 && (!rules_.empty() || plugin_.is_go_auth)) set("acl_strict_patterns", "on");
    // The ACL checks the target of a delayed message, whereas mosquitto checks the whole topic.
    if (conf_.needs_2_1) set("module.delayed", "off");
    write_zones();
    write_broker();
    write_log();
    for (const auto& [key, value] : bridge_settings(conf_, result_)) result_.text += format_line(key, value);
    note_rest();
    return std::move(result_);
  }

 private:
  // ---------------------------------------------------------------- listeners

  /// Without `listener`, mosquitto accepts only local clients, including anonymous ones.
  void stay_local(const std::string& path) {
    machine_.localhost_ipv6 = true;
    MosquittoListener local{
        .line = {path, "listener", "1883 localhost"}, .port = "1883", .host = "localhost", .unix_path = {}};
    conf_.per_listener = false;
    const MosquittoLine* anonymous = conf_.options.find("allow_anonymous");
    if (anonymous == nullptr) conf_.options.set({path, "allow_anonymous", "true"});
    if (anonymous != nullptr && anonymous->value == "false")
      note(*anonymous, "mosquitto applies it only if there is a `listener`; MeshMQ always applies it");
    conf_.listeners.push_back(std::move(local));
  }

  std::vector<std::string> addresses_of(const MosquittoListener& listener) const {
    if (!listener.unix_path.empty()) return {listener.unix_path};
    const std::string domain = listener.options.value("socket_domain");
    const bool both = machine_.ipv6 && domain != "ipv4";
    if (listener.host.empty()) return {both ? "[::]:" + listener.port : listener.port};
    if (listener.host != "localhost") return {with_port(listener.host, listener.port)};
    std::vector<std::string> result;
    if (domain != "ipv6") result.push_back("127.0.0.1:" + listener.port);
    if (both && machine_.localhost_ipv6) result.push_back("[::1]:" + listener.port);
    return result;
  }

  void write_listener(const MosquittoListener& listener) {
    MosquittoSettings settings = listener_settings(listener, access_of(listener));
    if (reason_to_deny(listener) || is_misread_)
      settings.emplace_back(listener.unix_path.empty() ? "access.0" : "mode",
                            listener.unix_path.empty() ? "deny all" : "0000");
    if (!listener.host.empty() && listener.options.value("protocol") == "websockets")
      note(listener.line,
           "mosquitto 2.0 serves WebSocket on all addresses regardless; MeshMQ binds only this one");
    note_certificates(listener.options);
    const std::string zone = zone_of(listener);
    for (const std::string& where : addresses_of(listener)) {
      const std::string key = fmt::format("listener.{}.{}", kind_of(listener), next_name());
      set(key, where);
      set(key + ".zone", zone);
      for (const auto& [name, value] : settings) set(fmt::format("{}.{}", key, name), value);
    }
  }

  void note_certificates(const MosquittoOptions& own) {
    if (const MosquittoLine* identity = identity_without_certificate(own);
        identity != nullptr && !conf_.needs_2_1)
      note(*identity,
           "without require_certificate, mosquitto refuses all clients; MeshMQ accepts those with a valid "
           "certificate");
    if (!own.says("use_identity_as_username") || has_tls(own) || own.says("require_certificate")) return;
    note(
        *own.find("use_identity_as_username"),
        "as in mosquitto, this has no effect without certfile, so clients keep the usernames that they send");
  }

  /// external, external2, ...
  std::string next_name() { return ++names_ == 1 ? "external" : fmt::format("external{}", names_); }

  // ---------------------------------------------------------------- zones

  /// The options that control access to this listener: its own, or the global ones.
  const MosquittoOptions& access_of(const MosquittoListener& listener) const {
    return conf_.per_listener ? listener.options : conf_.options;
  }

  /// The zone with its settings; listeners with the same ones share it.
  std::string zone_of(const MosquittoListener& listener) {
    MosquittoSettings settings = access_settings(listener);
    add_chain(listener, settings);
    add_limits(listener.options, settings);
    const auto known =
        std::find_if(zones_.begin(), zones_.end(), [&](const auto& zone) { return zone.second == settings; });
    if (known != zones_.end()) return known->first;
    std::string name = zones_.empty() ? "external" : fmt::format("external{}", names_ + 1);
    zones_.emplace_back(name, std::move(settings));
    return name;
  }

  /// Access settings that are equal in all zones are written once.
  void write_zones() {
    const auto common = [&](const std::pair<std::string, std::string>& setting) {
      return setting.first == "allow_anonymous" &&
             std::all_of(zones_.begin(), zones_.end(), [&](const auto& zone) {
               return std::find(zone.second.begin(), zone.second.end(), setting) != zone.second.end();
             });
    };
    for (const auto& setting : zones_.front().second) {
      if (common(setting)) set(setting.first, setting.second);
    }
    for (const auto& [name, settings] : zones_) {
      for (const auto& setting : settings) {
        if (!common(setting)) set(fmt::format("zone.{}.{}", name, setting.first), setting.second);
      }
    }
  }

  /// The listener's authentication and ACL settings. In MeshMQ, users and ACL rules are node-wide.
  MosquittoSettings access_settings(const MosquittoListener& listener) {
    const MosquittoOptions& access = access_of(listener);
    const MosquittoOptions& own = listener.options;
    const bool rules = access.find("acl_file") != nullptr;
    const bool users = access.find("password_file") != nullptr;
    const bool has_plugin = !plugin_.backends.empty() && !plugins_of(listener).empty();
    // go-auth refuses clients without a user name.
    bool anonymous = access.says("allow_anonymous") && !(has_plugin && plugin_.is_go_auth);
    MosquittoSettings settings;
    if (!rules && !rules_.empty()) settings.emplace_back("enable_acl", "off");
    const bool certified = has_certified_names(own);
    if (certified || (anonymous && !users && !users_.empty() && !has_plugin))
      settings.emplace_back("bypass_auth_plugins", "true");
    if (certified) settings.emplace_back("require_cert_auth", "on");
    if (own.says("use_username_as_clientid")) {
      settings.emplace_back("use_username_as_clientid", "true");
      if (anonymous && !certified) {
        danger(*own.find("use_username_as_clientid"),
               "a client without a username could use any client ID, so allow_anonymous is set to false");
        anonymous = false;
      }
    }
    if (anonymous && !certified && users) settings.emplace_back("strict_anonymous", "on");
    settings.emplace_back("allow_anonymous", anonymous || certified ? "true" : "false");
    return settings;
  }

  /// Why the listener must deny all clients; nullopt if it need not.
  std::optional<std::string> reason_to_deny(const MosquittoListener& listener) {
    const MosquittoOptions& access = access_of(listener);
    const MosquittoOptions& own = listener.options;
    const auto lockout = [&](const MosquittoLine& line, std::string_view why) {
      danger(line, fmt::format("`{} {}` denies all clients (access.0): {}", listener.line.word,
                               listener.line.value, why));
      return std::string(why);
    };
    for (const MosquittoLine& plugin : plugins_of(listener)) {
      if (const std::string why = plugin_obstacle(listener, plugin); !why.empty())
        return lockout(plugin, why);
    }
    if (const MosquittoLine* prefixes = conf_.options.find("clientid_prefixes"))
      return lockout(*prefixes, "the plugin controlled authentication or authorization and is not supported");
    if (own.value("protocol") == "http_api")
      return lockout(*own.find("protocol"),
                     "it served an HTTP API; MeshMQ's API is at dashboard.listener.http");
    if (const MosquittoLine* device = own.find("bind_interface"))
      return lockout(*device, "specify an address of that interface instead");
    if (const MosquittoLine* requirement = proxied_tls_requirement(own))
      return lockout(*requirement, "the load balancer must enforce this instead (docs/migrate/mosquitto.md)");
    if (!has_tls(own) && own.says("use_identity_as_username") && own.says("require_certificate"))
      return lockout(*own.find("use_identity_as_username"),
                     "certfile is not set, so no client can present a certificate");
    if (const MosquittoLine* identity = identity_without_certificate(own);
        identity != nullptr && conf_.needs_2_1)
      return lockout(*identity, "require_certificate is not set, so mosquitto refuses all clients too");
    if (has_psk(own) && access.find("psk_file") == nullptr)
      return lockout(*own.find("psk_hint"), "psk_file is not set");
    if (const MosquittoLine* rules = access.find("acl_file"); rules != nullptr) {
      if (rules->value != rules_) return lockout(*rules, "MeshMQ uses one ACL file for all listeners");
      if (own.find("mount_point") != nullptr)
        return lockout(*rules, "MeshMQ matches ACL rules against topics without the mount_point");
    }
    const MosquittoLine* users = access.find("password_file");
    if (users != nullptr && users->value != users_)
      return lockout(*users, "MeshMQ uses one user database for all listeners");
    const bool nobody = users == nullptr && !access.says("allow_anonymous") && !has_certified_names(own) &&
                        plugins_of(listener).empty();
    return nobody && !users_.empty() ? std::optional<std::string>("mosquitto refuses all clients on it too")
                                     : std::nullopt;
  }

  /// The first such file of any listener applies to the whole node.
  std::string first_file(std::string_view word) const {
    for (const MosquittoListener& listener : conf_.listeners) {
      if (const MosquittoLine* line = access_of(listener).find(word)) return line->value;
    }
    return {};
  }

  // ---------------------------------------------------------------- plugins

  std::vector<MosquittoLine> plugins_of(const MosquittoListener& listener) const {
    std::vector<MosquittoLine> lines = listener.plugins;
    lines.insert(lines.end(), conf_.plugins.begin(), conf_.plugins.end());
    return lines;
  }

  /// The first plugin that can be translated applies to the whole node.
  void write_plugin() {
    for (const MosquittoListener& listener : conf_.listeners) {
      for (const MosquittoLine& line : plugins_of(listener)) {
        PluginSettings found = translate_plugin(conf_, line, read_);
        if (!found.obstacle.empty()) continue;
        plugin_ = std::move(found);
        for (const auto& [key, value] : plugin_.settings) result_.text += format_line(key, value);
        for (const std::string& text : plugin_.notes) note(line, text);
        if (plugin_.is_go_auth && !conf_.needs_2_1) note(line, strict_patterns_note);
        if (rules_.empty()) set("acl_deny_will_action", "ignore");
        if (!plugin_.is_go_auth && access_of(listener).find("acl_file") != nullptr)
          note(line, "acl_file applies only to user names that dynamic security does not have");
        return;
      }
    }
  }

  /// Why the plugin cannot be enforced on this listener; empty if it can.
  std::string plugin_obstacle(const MosquittoListener& listener, const MosquittoLine& line) const {
    const PluginSettings own = translate_plugin(conf_, line, read_);
    const bool has_rules = access_of(listener).find("acl_file") != nullptr;
    if (!own.obstacle.empty()) return own.obstacle;
    if (own.settings != plugin_.settings || own.allows_all_topics != plugin_.allows_all_topics)
      return "MeshMQ uses one plugin with the same options for all listeners";
    if (listener.options.find("mount_point") != nullptr)
      return "MeshMQ matches ACL rules against topics without the mount_point";
    if (!has_rules && !rules_.empty()) return "the acl_file of another listener would apply to it too";
    return has_rules && own.is_go_auth
               ? "go-auth cannot be combined with acl_file; use auth_opt_files_acl_path"
               : "";
  }

  /// Includes or excludes the plugin's backends.
  void add_chain(const MosquittoListener& listener, MosquittoSettings& settings) const {
    if (plugin_.backends.empty()) return;
    const bool uses = !plugins_of(listener).empty();
    const bool lacks_users = uses && !users_.empty() && access_of(listener).find("password_file") == nullptr;
    const auto order = [this](std::string text, bool included) {
      for (const std::string& name : plugin_.backends) text.append(included ? "," : ",-").append(name);
      return text;
    };
    if (!uses || lacks_users || plugin_.backends.size() > 1)
      settings.emplace_back("auth_order", order(lacks_users ? "-mnesia" : "mnesia", uses));
    // mosquitto asks dynamic security before its password file.
    if (uses && !lacks_users && !plugin_.is_go_auth) settings.emplace_back("auth_order", "dynsec");
    if (uses && !plugin_.allows_all_topics) {
      settings.emplace_back("acl_nomatch", "deny");
    } else {
      settings.emplace_back("acl_order", order("mnesia", false));
    }
  }

  void add_limits(const MosquittoOptions& own, MosquittoSettings& settings) {
    const MosquittoOptions& all = conf_.options;
    const auto same = [&](const MosquittoOptions& from, std::string_view word, std::string_view key) {
      if (const auto* line = from.find(word)) settings.emplace_back(key, line->value);
    };
    same(own, "max_qos", "max_qos_allowed");
    same(own, "max_topic_alias", "max_topic_alias");
    if (const auto* line = all.find("max_inflight_messages"))
      settings.emplace_back("max_inflight", line->value == "0" ? "65535" : line->value);
    same(all, "max_queued_messages", "max_mqueue_len");
    settings.emplace_back("mqueue_store_qos0", all.says("queue_qos0_messages") ? "true" : "false");
    // mosquitto resends only after a reconnect.
    settings.emplace_back("retry_interval", "0");
    if (all.says("upgrade_outgoing_qos")) settings.emplace_back("upgrade_qos", "on");
    const MosquittoLine* expiry = all.find("persistent_client_expiration");
    const auto lifetime = expiry == nullptr ? std::nullopt : duration_of(expiry->value);
    settings.emplace_back("session_expiry_interval", lifetime.value_or(std::string(no_end)));
    if (lifetime) settings.emplace_back("max_session_expiry_interval", *lifetime);
  }

  // ---------------------------------------------------------------- the broker

  void write_broker() {
    const MosquittoOptions& all = conf_.options;
    std::uint64_t largest = mosquitto_number(all.value("max_packet_size")).value_or(packet_bytes_max);
    if (const auto payload = mosquitto_number(all.value("message_size_limit")); payload && *payload > 0) {
      largest = std::min(largest, *payload + payload_margin);
      note(*all.find("message_size_limit"),
           "MeshMQ disconnects a client that exceeds the limit; mosquitto only drops the message");
    }
    set("mqtt.max_packet_size", fmt::to_string(std::min(largest, packet_bytes_max)));
    set("retainer.max_payload_size", fmt::to_string(std::min(largest, packet_bytes_max)));
    set("mqtt.check_property_text", "true");
    if (const auto* line = all.find("retain_available")) set("mqtt.retain_available", line->value);
    const auto* sys_line = all.find("sys_interval");
    const std::string seconds = sys_line == nullptr ? "10" : sys_line->value;
    const std::string interval = seconds == "0" ? std::string(no_end) : seconds + "s";
    set("broker.sys_interval", interval);
    set("broker.sys_heartbeat", interval);
    if (seconds != "0") set("broker.sys_mosquitto_topics", "on");
  }

  void write_log() {
    const MosquittoLog* finest = nullptr;
    bool file = false;
    bool console = false;
    std::string other;
    for (const MosquittoLine& line : conf_.logs) {
      const std::string word = line.value.substr(0, line.value.find(' '));
      if (line.word == "log_type") {
        const auto* level = std::find_if(std::begin(mosquitto_logs), std::end(mosquitto_logs),
                                         [&](const MosquittoLog& one) { return one.type == word; });
        if (level != std::end(mosquitto_logs) && (finest == nullptr || level < finest)) finest = level;
        continue;
      }
      file = file || word == "file";
      console = console || word == "stdout" || word == "stderr";
      if (word == "syslog") other = "syslog";
      if (word == "none") other = "off";
      if (word == "topic")
        note(line,
             "MeshMQ does not log to topics; use `meshmq_ctl trace start` to record a client's activity");
    }
    // In node.data_dir, not in mosquitto's own file: both may run at a time.
    const std::string to = file && console ? "both" : file ? "file" : console ? "console" : other;
    if (!to.empty()) set("log.to", to);
    if (finest != nullptr) set("log.level", finest->level);
  }

  void note_rest() {
    std::vector<const MosquittoOptions*> all = {&conf_.options};
    for (const MosquittoListener& listener : conf_.listeners) all.push_back(&listener.options);
    for (const MosquittoOptions* options : all) {
      for (const Remark& remark : remarks) {
        if (const auto* line = options->find(remark.word)) note(*line, std::string(remark.text));
      }
      if (const auto* line = options->find("allow_zero_length_clientid");
          line != nullptr && line->value == "false")
        note(*line, "clients without a client ID are assigned one");
      if (const auto* path = options->find("capath"); path != nullptr && options->find("cafile") != nullptr)
        note(*path, "cacertfile takes one file or directory: cafile is used");
      for (const char* word : {"tls_engine", "tls_keyform"}) {
        if (const auto* line = options->find(word); line != nullptr && line->value != "pem")
          note(*line, "keys are read from files: listener.ssl.*.keyfile");
      }
      if (const auto* line = options->find("password_file"))
        note(*line, fmt::format("run `meshmq_ctl data import {}` on the running node to import its users",
                                line->value));
      if (const auto* line = options->find("acl_file"); line != nullptr && !conf_.needs_2_1)
        note(*line, strict_patterns_note);
      if (const auto* line = options->find("acl_file"))
        note(
            *line,
            "MeshMQ rejects a shared subscription that is broader than the ACL allows; mosquitto accepts it");
    }
    if (const auto* line = conf_.options.find("persistent_client_expiration");
        line != nullptr && !duration_of(line->value))
      note(*line, "this is not a duration, so sessions do not expire");
    for (const MosquittoLine& line : conf_.unknown)
      danger(line, "is not a known mosquitto option; all listeners deny access until the line is removed");
  }

  // ---------------------------------------------------------------- output

  void set(std::string_view key, std::string_view value) {
    const Key* known = find_key(key);
    MESHMQ_ASSERT(known != nullptr, "the translation uses an unknown key");
    if (const auto parsed = parse_value(known->type, value, known->range, known->words); !parsed)
      return result_.errors.push_back(
          fmt::format("{} = {}: expected {}", key, value, parsed.error().message));
    result_.text += fmt::format("{} = {}\n", key, value);
  }
  void danger(const MosquittoLine& line, std::string_view why) {
    result_.dangers.push_back(fmt::format("{}: {}", line.text(), why));
  }
  void note(const MosquittoLine& line, std::string_view why) {
    result_.notes.push_back(fmt::format("{}: {}", line.text(), why));
  }

  MosquittoConf conf_;
  const ReadText& read_;
  Machine machine_;
  bool is_misread_ = false;
  PluginSettings plugin_;
  Translation result_;
  std::vector<std::pair<std::string, MosquittoSettings>> zones_;
  std::size_t names_ = 0;
  std::string rules_;  ///< acl_file of the node
  std::string users_;  ///< password_file of the node
};

}  // namespace

Translation translate_mosquitto(const std::string& path, const ReadText& read, const Machine& machine) {
  return MosquittoTranslator(read_mosquitto(path, read), read, machine).run(path);
}

}  // namespace meshmq::config
