#include "config/translate/mosquitto_conf.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <iterator>
#include <optional>
#include <utility>

#include "base/text.hpp"
#include "config/source/source.hpp"

namespace meshmq::config {

namespace {

constexpr std::string_view mosquitto_blanks = " \t";

/// What an option is about.
enum class Of : std::uint8_t { broker, access, listener, bridge };
/// What counts of its value.
enum class Takes : std::uint8_t {
  flag,  ///< the first word: true, false, 1 or 0
  word,  ///< the first word
  text,  ///< all of it
};

struct Option {
  std::string_view word;
  Of of;
  Takes value;
};

constexpr Option mosquitto_options[] = {
    // ---- access: of the listener if per_listener_settings is true
    {"acl_file", Of::access, Takes::text},
    {"allow_anonymous", Of::access, Takes::flag},
    {"allow_zero_length_clientid", Of::access, Takes::flag},
    {"listener_allow_anonymous", Of::listener, Takes::flag},
    {"auto_id_prefix", Of::access, Takes::text},
    {"password_file", Of::access, Takes::text},
    {"psk_file", Of::access, Takes::text},
    // ---- listeners
    {"bind_interface", Of::listener, Takes::text},
    {"cafile", Of::listener, Takes::text},
    {"capath", Of::listener, Takes::text},
    {"certfile", Of::listener, Takes::text},
    {"ciphers", Of::listener, Takes::text},
    {"ciphers_tls1.3", Of::listener, Takes::text},
    {"crlfile", Of::listener, Takes::text},
    {"dhparamfile", Of::listener, Takes::text},
    {"disable_client_cert_date_checks", Of::listener, Takes::flag},
    {"enable_proxy_protocol", Of::listener, Takes::word},
    {"http_dir", Of::listener, Takes::text},
    {"keyfile", Of::listener, Takes::text},
    {"listener_auto_id_prefix", Of::listener, Takes::text},
    {"max_connections", Of::listener, Takes::word},
    {"max_qos", Of::listener, Takes::word},
    {"max_topic_alias", Of::listener, Takes::word},
    {"max_topic_alias_broker", Of::listener, Takes::word},
    {"mount_point", Of::listener, Takes::text},
    {"protocol", Of::listener, Takes::word},
    {"proxy_protocol_v2_require_tls", Of::listener, Takes::flag},
    {"psk_hint", Of::listener, Takes::text},
    {"require_certificate", Of::listener, Takes::flag},
    {"socket_domain", Of::listener, Takes::word},
    {"tls_engine", Of::listener, Takes::text},
    {"tls_engine_kpass_sha1", Of::listener, Takes::text},
    {"tls_keyform", Of::listener, Takes::text},
    {"tls_version", Of::listener, Takes::text},
    {"use_identity_as_username", Of::listener, Takes::flag},
    {"use_subject_as_username", Of::listener, Takes::flag},
    {"use_username_as_clientid", Of::listener, Takes::flag},
    {"websockets_origin", Of::listener, Takes::text},
    // ---- the broker
    {"accept_protocol_versions", Of::listener, Takes::text},
    {"allow_duplicate_messages", Of::broker, Takes::flag},
    {"autosave_interval", Of::broker, Takes::word},
    {"autosave_on_changes", Of::broker, Takes::flag},
    {"check_retain_source", Of::broker, Takes::flag},
    {"clientid_prefixes", Of::broker, Takes::text},
    {"connection_messages", Of::broker, Takes::flag},
    {"enable_control_api", Of::broker, Takes::flag},
    {"global_max_clients", Of::broker, Takes::word},
    {"global_max_connections", Of::broker, Takes::word},
    {"log_facility", Of::broker, Takes::word},
    {"log_timestamp", Of::broker, Takes::flag},
    {"log_timestamp_format", Of::broker, Takes::text},
    {"max_inflight_bytes", Of::broker, Takes::word},
    {"max_inflight_messages", Of::broker, Takes::word},
    {"max_keepalive", Of::broker, Takes::word},
    {"max_packet_size", Of::broker, Takes::word},
    {"max_queued_bytes", Of::broker, Takes::word},
    {"max_queued_messages", Of::broker, Takes::word},
    {"memory_limit", Of::broker, Takes::word},
    {"message_size_limit", Of::broker, Takes::word},
    {"packet_buffer_size", Of::broker, Takes::word},
    {"persistence", Of::broker, Takes::flag},
    {"persistence_file", Of::broker, Takes::text},
    {"persistence_location", Of::broker, Takes::text},
    {"persistent_client_expiration", Of::broker, Takes::word},
    {"pid_file", Of::broker, Takes::text},
    {"queue_qos0_messages", Of::broker, Takes::flag},
    {"retain_available", Of::broker, Takes::flag},
    {"retain_expiry_interval", Of::broker, Takes::word},
    {"retained_persistence", Of::broker, Takes::flag},
    {"retry_interval", Of::broker, Takes::word},
    {"set_tcp_nodelay", Of::broker, Takes::flag},
    {"sys_interval", Of::broker, Takes::word},
    {"upgrade_outgoing_qos", Of::broker, Takes::flag},
    {"user", Of::broker, Takes::text},
    {"websockets_headers_size", Of::broker, Takes::word},
    {"websockets_log_level", Of::broker, Takes::word},
    // ---- bridges
    {"address", Of::bridge, Takes::text},
    {"addresses", Of::bridge, Takes::text},
    {"cleansession", Of::bridge, Takes::text},
    {"clientid", Of::bridge, Takes::text},
    {"idle_timeout", Of::bridge, Takes::text},
    {"keepalive_interval", Of::bridge, Takes::text},
    {"notifications", Of::bridge, Takes::text},
    {"notifications_local_only", Of::bridge, Takes::text},
    {"notification_topic", Of::bridge, Takes::text},
    {"password", Of::bridge, Takes::text},
    {"restart_timeout", Of::bridge, Takes::text},
    {"round_robin", Of::bridge, Takes::text},
    {"start_type", Of::bridge, Takes::text},
    {"threshold", Of::bridge, Takes::text},
    {"topic", Of::bridge, Takes::text},
    {"try_private", Of::bridge, Takes::text},
    {"username", Of::bridge, Takes::text},
};

std::string_view first_word(std::string_view text) {
  return text.substr(0, text.find_first_of(mosquitto_blanks));
}

/// Only the first words are read there; for the rest nobody has a `#` behind a blank in a name.
std::string_view value_of(std::string_view text) {
  for (std::size_t at = text.find('#'); at != std::string_view::npos; at = text.find('#', at + 1)) {
    if (at == 0 || mosquitto_blanks.find(text[at - 1]) != std::string_view::npos)
      return trim(text.substr(0, at));
  }
  return text;
}

bool is_new_in_2_1(const MosquittoLine& line) {
  constexpr std::string_view words[] = {"accept_protocol_versions",
                                        "bridge_receive_maximum",
                                        "bridge_session_expiry_interval",
                                        "bridge_tls_use_os_certs",
                                        "disable_client_cert_date_checks",
                                        "enable_control_api",
                                        "enable_proxy_protocol",
                                        "global_max_clients",
                                        "global_max_connections",
                                        "global_plugin",
                                        "listener_allow_anonymous",
                                        "listener_auto_id_prefix",
                                        "max_topic_alias_broker",
                                        "packet_buffer_size",
                                        "plugin_load",
                                        "plugin_opt_acl_file",
                                        "plugin_opt_password_file",
                                        "websockets_origin"};
  return std::ranges::count(words, std::string_view(line.word)) != 0 ||
         (line.word == "protocol" && line.value == "http_api");
}

bool is_of_plugin(std::string_view word) {
  constexpr std::string_view prefixes[] = {"auth_opt_", "plugin_opt_", "plugin_load", "auth_plugin_"};
  return std::ranges::any_of(prefixes, [&](std::string_view prefix) { return word.starts_with(prefix); });
}

bool is_of_bridge(std::string_view word) {
  return word.starts_with("bridge_") || word.starts_with("remote_") || word.starts_with("local_") ||
         std::ranges::any_of(mosquitto_options,
                             [&](const Option& one) { return one.of == Of::bridge && one.word == word; });
}

/// In the order in which mosquitto reads a folder: without regard to case, then capitals first.
bool read_before(const std::string& a, const std::string& b) {
  const auto upper = [](char c) { return std::toupper(static_cast<unsigned char>(c)); };
  const auto [one, other] = std::mismatch(a.begin(), a.end(), b.begin(), b.end());
  if (one == a.end() || other == b.end()) return a.size() < b.size();
  return upper(*one) != upper(*other) ? upper(*one) < upper(*other) : *one < *other;
}

class MosquittoReader {
 public:
  explicit MosquittoReader(const ReadText& read) : read_(read) { default_.port = "1883"; }

  MosquittoConf run(const std::string& path) {
    file(path, true);
    // Options before the first `listener` are those of one more, on port 1883.
    if (!local_only_ && (!default_.line.word.empty() || opens_default())) {
      if (default_.line.word.empty()) default_.line = {path, "port", default_.port};
      result_.listeners.push_back(std::move(default_));
    }
    if (std::any_of(result_.listeners.begin(), result_.listeners.end(), has_own_anonymous_setting))
      separate();
    for (MosquittoListener& listener : result_.listeners) sort_as_loaded(listener.plugins);
    return std::move(result_);
  }

 private:
  /// The word of mosquitto 2.1, which counts before that of the broker.
  static bool has_own_anonymous_setting(const MosquittoListener& listener) {
    return listener.options.find("listener_allow_anonymous") != nullptr;
  }

  /// mosquitto consults a listener's plugins in the order in which it loads them, whatever `plugin_use` says.
  void sort_as_loaded(std::vector<MosquittoLine>& plugins) const {
    std::ranges::stable_sort(plugins, {}, [this](const MosquittoLine& plugin) {
      return std::ranges::find(load_order_, plugin.origin) - load_order_.begin();
    });
  }

  /// As if each listener had said all of it.
  void separate() {
    set_access_per_listener(result_);
    for (MosquittoListener& listener : result_.listeners) {
      if (!has_own_anonymous_setting(listener)) continue;
      MosquittoLine guests = *listener.options.find("listener_allow_anonymous");
      guests.word = "allow_anonymous";
      listener.options.set(guests);
    }
  }

  static constexpr std::size_t none = static_cast<std::size_t>(-1);

  /// As mosquitto does: not each of its options begins that listener.
  bool opens_default() const {
    constexpr std::string_view words[] = {
        "bind_interface", "cafile",        "capath",      "certfile",   "keyfile",    "ciphers",
        "ciphers_tls1.3", "crlfile",       "dhparamfile", "psk_hint",   "tls_engine", "tls_engine_kpass_sha1",
        "socket_domain",  "password_file", "psk_file",    "mount_point"};
    constexpr std::string_view flags[] = {"require_certificate", "use_identity_as_username",
                                          "use_subject_as_username", "use_username_as_clientid"};
    const MosquittoOptions& own = default_.options;
    const std::string connections = own.value("max_connections");
    return std::any_of(std::begin(words), std::end(words),
                       [&](std::string_view word) { return own.find(word) != nullptr; }) ||
           std::any_of(std::begin(flags), std::end(flags),
                       [&](std::string_view word) { return own.says(word); }) ||
           !default_.plugins.empty() || (!connections.empty() && connections.front() != '-') ||
           own.value("protocol") == "websockets" || own.value("max_qos") == "0" ||
           own.value("max_qos") == "1" || own.value("allow_zero_length_clientid") == "false";
  }

  void file(const std::string& path, bool main) {
    const auto text = read_(path);
    if (!text) return result_.errors.push_back(text.error().message);
    // Each file begins with the listener of `port`.
    const std::size_t outer = std::exchange(current_, none);
    std::size_t number = 0;
    for (std::string_view rest = *text; !rest.empty();) {
      const std::size_t end = std::min(rest.find('\n'), rest.size());
      const std::string_view line = trim(rest.substr(0, end));
      rest.remove_prefix(std::min(end + 1, rest.size()));
      ++number;
      if (line.empty() || line.front() == '#') continue;
      const std::string_view word = first_word(line);
      const std::string_view value = trim(line.substr(word.size()));
      // `#` can be a value of a bridge's option: `topic # both 0`.
      take({fmt::format("{}:{}", path, number), std::string(word),
            std::string(is_of_bridge(word) || is_of_plugin(word) ? value : value_of(value))},
           main);
    }
    current_ = outer;
  }

  void take(const MosquittoLine& line, bool main) {
    if (is_new_in_2_1(line)) result_.needs_2_1 = true;
    if (is_of_plugin(line.word)) return add_to_plugin(line);
    if (line.value.empty()) return wrong(line, "has no value");
    if (is_of_bridge(line.word)) return add_to_bridge(line);
    if (line.word == "include_dir") return main ? include(line) : void();
    if (line.word == "listener") return begin_listener(line);
    if (line.word == "port" || line.word == "bind_address") return set_default(line);
    if (line.word == "connection")
      return result_.bridges.push_back({{line.origin, line.word, std::string(first_word(line.value))}});
    if (line.word == "log_dest" || line.word == "log_type") return result_.logs.push_back(line);
    if (line.word == "per_listener_settings") return set_per_listener(line);
    if (line.word == "plugin" || line.word == "auth_plugin" || line.word == "global_plugin")
      return add_plugin(line);
    if (line.word == "plugin_use") return use_plugin(line);
    const std::string_view word = line.word == "maximum_qos" ? "max_qos" : std::string_view(line.word);
    const auto* option = std::find_if(std::begin(mosquitto_options), std::end(mosquitto_options),
                                      [&](const Option& one) { return one.word == word; });
    if (option == std::end(mosquitto_options)) return result_.unknown.push_back(line);
    set(*option, line);
  }

  void add_plugin(const MosquittoLine& line) {
    plugin_ = load_order_.emplace_back(line.origin);
    (result_.per_listener && line.word != "global_plugin" ? listener().plugins : result_.plugins)
        .push_back(line);
  }

  /// Options that follow `plugin_use` belong to the plugin that it names.
  void use_plugin(const MosquittoLine& line) {
    const auto loaded = loaded_.find(line.value);
    plugin_ = listener().plugins.emplace_back(loaded != loaded_.end() ? loaded->second : line).origin;
  }

  void add_to_plugin(MosquittoLine line) {
    if (line.word == "plugin_load") {
      plugin_ = load_order_.emplace_back(line.origin);
      loaded_[std::string(first_word(line.value))] = line;
      return;
    }
    if (const std::size_t at = line.word.find("_opt_"); at != std::string::npos) line.word.erase(0, at + 5);
    result_.plugin_options[plugin_].set(line);
  }

  void add_to_bridge(const MosquittoLine& line) {
    if (result_.bridges.empty())
      return wrong({line.origin, line.word, {}}, "must follow a `connection` line");
    result_.bridges.back().lines.push_back(line);
  }

  void set(const Option& option, const MosquittoLine& line) {
    MosquittoLine read{line.origin, std::string(option.word), line.value};
    if (option.value != Takes::text) read.value = first_word(line.value);
    if (option.value == Takes::flag) {
      const auto flag = flag_of(line);
      read.value = flag.value_or(false) ? "true" : "false";
    }
    // Each of these lines allows one more origin.
    if (read.word == "websockets_origin" && listener().options.find(read.word) != nullptr)
      read.value = listener().options.value(read.word) + "," + read.value;
    const bool own = option.of == Of::listener || (option.of == Of::access && result_.per_listener);
    (own ? listener().options : result_.options).set(read);
  }

  /// A value that mosquitto rejects must not grant access here.
  std::optional<bool> flag_of(const MosquittoLine& line) {
    const std::string_view word = first_word(line.value);
    if (word == "true" || word == "1") return true;
    if (word == "false" || word == "0") return false;
    wrong(line, "expected true or false");
    return std::nullopt;
  }

  void set_per_listener(const MosquittoLine& line) { result_.per_listener = flag_of(line).value_or(true); }

  void set_default(const MosquittoLine& line) {
    local_only_ = false;
    const std::string word(first_word(line.value));
    if (line.word == "port") {
      default_.port = word;
    } else {
      default_.host = word;
    }
    if (default_.line.word != "port") default_.line = line;
  }

  /// `listener 8883 10.0.0.1`, `listener 0 /path/to/socket`
  void begin_listener(const MosquittoLine& line) {
    local_only_ = false;
    MosquittoListener listener{
        .line = line, .port = std::string(first_word(line.value)), .host = {}, .unix_path = {}};
    const std::string_view rest = trim(std::string_view(line.value).substr(listener.port.size()));
    (listener.port == "0" ? listener.unix_path : listener.host) = first_word(rest);
    if (listener.port == "0" && listener.unix_path.empty()) wrong(line, "port 0 requires a socket path");
    current_ = result_.listeners.size();
    result_.listeners.push_back(std::move(listener));
  }

  void include(const MosquittoLine& line) {
    std::error_code error;
    std::vector<std::string> names;
    for (const auto& entry : std::filesystem::directory_iterator(line.value, error)) {
      const std::string name = entry.path().filename().string();
      if (name.size() > 5 && name.ends_with(".conf")) names.push_back(name);
    }
    if (error) return wrong(line, error.message());
    std::sort(names.begin(), names.end(), read_before);
    for (const std::string& name : names) file((std::filesystem::path(line.value) / name).string(), false);
  }

  MosquittoListener& listener() { return current_ == none ? default_ : result_.listeners[current_]; }
  void wrong(const MosquittoLine& line, std::string_view why) {
    result_.errors.push_back(fmt::format("{}: {}", line.text(), why));
  }

  const ReadText& read_;
  MosquittoConf result_;
  MosquittoListener default_;
  std::size_t current_ = none;
  bool local_only_ = true;
  std::string plugin_;                           ///< the origin of the last one
  std::map<std::string, MosquittoLine> loaded_;  ///< `plugin_load`, by name
  std::vector<std::string> load_order_;          ///< the origins of all plugins
};

}  // namespace

MosquittoConf read_mosquitto(const std::string& path, const ReadText& read) {
  return MosquittoReader(read).run(path);
}

void set_access_per_listener(MosquittoConf& conf) {
  for (MosquittoListener& listener : conf.listeners) {
    for (const Option& option : mosquitto_options) {
      const MosquittoLine* line = conf.options.find(option.word);
      if (option.of == Of::access && line != nullptr) listener.options.set(*line);
    }
  }
  conf.per_listener = true;
}

}  // namespace meshmq::config
