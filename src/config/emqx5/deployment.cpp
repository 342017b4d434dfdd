#include "config/emqx5/deployment.hpp"

#include <algorithm>
#include <map>

#include "base/text.hpp"
#include "config/schema/schema.hpp"
#include "config/source/emqx_settings.hpp"
#include "config/source/source.hpp"
#include "hocon/reader.hpp"

namespace meshmq::config::emqx5 {

namespace {

using Path = std::filesystem::path;

constexpr std::string_view image_root = "/opt/emqx";

/// Lists of names are separated by blanks.
constexpr std::string_view roots_shared_with_v4 =
    "node cluster log rpc mqtt broker dashboard retainer prometheus rule_engine exhook alarm sysmon "
    "slow_subs "
    "trace plugins telemetry statsd license";
constexpr std::string_view roots_new_in_v5 =
    "listeners zones authentication authentication_settings authorization api_key banned flapping_detect "
    "psk_authentication gateway connectors actions sources bridges delayed rewrite auto_subscribe "
    "topic_metrics sys_topics durable_sessions durable_storage force_gc force_shutdown overload_protection "
    "conn_congestion crl_cache limiter stats opentelemetry file_transfer schema_registry schema_validation "
    "message_transformation";
/// Below the shared roots.
constexpr std::string_view keys_new_in_v5 =
    "dashboard.listeners dashboard.default_username dashboard.default_password dashboard.token_expired_time "
    "dashboard.bootstrap_users_file cluster.discovery_strategy cluster.core_nodes cluster.links "
    "cluster.dns.record_type cluster.etcd.ssl_options node.role node.db_role log.console log.console_handler "
    "log.file_handlers log.file.level log.file.enable log.file.default prometheus.enable_basic_auth "
    "exhook.servers rule_engine.rules plugins.states retainer.backend retainer.enable "
    "retainer.msg_expiry_interval";

constexpr std::string_view list_keys =
    "authentication sources access_rules seeds servers actions topics rewrite client_attrs_init ciphers "
    "versions excludes states";

bool is_at_or_below_any(std::string_view key, std::string_view groups) {
  while (!groups.empty()) {
    const std::string_view group = groups.substr(0, groups.find(' '));
    groups.remove_prefix(std::min(group.size() + 1, groups.size()));
    if (key.starts_with(group) && (key.size() == group.size() || key[group.size()] == '.')) return true;
  }
  return false;
}

bool is_new_in_v5(const std::string& key) {
  if (find_key(key) != nullptr) return false;
  // EMQ X 4 has these in zones and listeners.
  if (key.starts_with("mqtt.") && !key.starts_with("mqtt.sn.")) {
    const std::string name = key.substr(key.find('.') + 1);
    return find_key("zone.default." + name) != nullptr || name.starts_with("peer_cert_as_") ||
           is_at_or_below_any(name,
                              "client_attrs_init clientid_override keepalive_multiplier "
                              "shared_subscription_strategy");
  }
  return is_at_or_below_any(key, roots_new_in_v5) || is_at_or_below_any(key, keys_new_in_v5);
}

struct Variable {
  std::string key;
  std::string value;
};

/// By name, the order in which EMQX applies them.
std::map<std::string, Variable> settings_among(const Host& host) {
  constexpr std::string_view prefix = "EMQX_";
  std::map<std::string, Variable> found;
  for (auto [name, value] : host.variables) {
    // A file of variables was saved on Windows.
    if (value.ends_with('\r')) value.pop_back();
    if (!name.starts_with(prefix) || value.empty()) continue;
    std::string key = key_of_words(std::string_view(name).substr(prefix.size()));
    if (key == "node_name" || key == "node_cookie") key[key.find('_')] = '.';
    // These keys of EMQ X 4 have both a value and keys below them, which a tree cannot hold.
    if (is_at_or_below_any(key, "dashboard.listener log.rotation")) continue;
    if (is_root(key.substr(0, key.find('.')))) found[name] = {std::move(key), value};
  }
  return found;
}

Result<void> apply_variables(hocon::Value& tree, const Host& host) {
  for (const auto& [name, variable] : settings_among(host)) {
    std::vector<std::string> keys(1);
    for (const char c : variable.key) {
      if (c != '.') {
        keys.back() += c;
      } else if (keys.size() < hocon::depth_max) {
        keys.emplace_back();
      }
    }
    const std::string origin = std::string(variable_origin) + name;
    // These are read by EMQX's start script, not as HOCON.
    hocon::Value value =
        variable.key == "node.cookie" && !variable.value.starts_with('"')
            ? hocon::Value{.kind = hocon::Kind::text, .text = variable.value, .origin = origin}
            : hocon::read_variable(variable.value, origin);
    if (auto merged = hocon::merge(tree, hocon::nested(keys, std::move(value))); !merged) return merged;
  }
  return {};
}

/// `authentication.1.backend` begins a list if there is none, and a single authenticator needs no brackets.
Result<void> make_lists(hocon::Value& value) {
  const auto is_element = [](const hocon::Value& one) { return hocon::position_of(one.name) != 0; };
  const bool is_list = value.name == "authentication" || (is_at_or_below_any(value.name, list_keys) &&
                                                          std::ranges::all_of(value.items, is_element));
  if (value.kind == hocon::Kind::object && is_list && !value.items.empty()) {
    hocon::Value first{.origin = value.origin};
    hocon::Value elements;
    for (hocon::Value& item : value.items)
      (is_element(item) ? elements : first).items.push_back(std::move(item));
    value.kind = hocon::Kind::list;
    value.items.clear();
    if (!first.items.empty()) value.items.push_back(std::move(first));
    if (auto merged = hocon::merge(value, std::move(elements)); !merged) return merged;
  }
  for (hocon::Value& item : value.items) {
    if (auto made = make_lists(item); !made) return made;
  }
  return {};
}

class Finder {
 public:
  Finder(const std::optional<std::string>& file, const Host& host)
      : host_(host), is_named_(file.has_value()) {
    const Path home = host.variable("EMQX_HOME");
    const Path etc = host.variable("EMQX_ETC_DIR");
    found_.etc = file ? Path(*file).parent_path() : etc;
    found_.root = found_.etc.filename() == "etc" ? found_.etc.parent_path() : found_.etc;
    if (!home.empty() || found_.etc.empty()) found_.root = home.empty() ? image_root : home;
    if (found_.etc.empty()) found_.etc = found_.root / "etc";
    main_ = file && Path(*file).filename() != "base.hocon" ? Path(*file) : found_.etc / "emqx.conf";
    found_.data = found_.root / "data";
    found_.data = data_directory();
  }

  bool is_there() const {
    const auto variables = settings_among(host_);
    const auto is_new = [](const auto& variable) {
      return is_at_or_below_any(variable.second.key, roots_new_in_v5) || is_new_in_v5(variable.second.key);
    };
    if (is_named_ || std::ranges::any_of(variables, is_new)) return true;
    // Files that belong to a complete installation are those of a broker next to this one.
    if (host_.exists(found_.root / "releases")) return false;
    const auto text = host_.read(main_);
    return (text && is_configuration(*text)) || host_.exists(found_.etc / "base.hocon") ||
           host_.exists(configs("cluster.hocon")) || host_.exists(configs("cluster-override.conf"));
  }

  Result<Deployment> read() {
    const bool is_of_5_0 = host_.exists(configs("cluster-override.conf"));
    auto done = is_of_5_0 ? add({main_}) : add({found_.etc / "base.hocon", configs("cluster.hocon"), main_});
    if (done) done = apply_variables(found_.tree, host_);
    if (done && is_of_5_0) done = add({configs("cluster-override.conf"), configs("local-override.conf")});
    if (done) done = make_lists(found_.tree);
    if (!done) return tl::unexpected<Error>(std::move(done.error()));
    found_.variables = {"EMQX_NAME", "EMQX_HOST", "EMQX_ETC_DIR"};
    for (const auto& variable : settings_among(host_)) found_.variables.insert(variable.first);
    return std::move(found_);
  }

  Result<Deployment> read_with_export(std::string_view cluster_hocon) {
    exported_ = {"cluster.hocon", std::string(cluster_hocon)};
    if (is_there()) return read();
    auto tree = hocon::read(*exported_);
    if (!tree) return tl::unexpected<Error>(std::move(tree.error()));
    found_.tree = std::move(*tree);
    return make_lists(found_.tree).map([this] { return std::move(found_); });
  }

 private:
  Path configs(std::string_view name) const { return found_.data / "configs" / name; }

  /// The first of the likely places that has what the dashboard wrote.
  Path data_directory() const {
    Finder draft = *this;
    // Mistakes are reported when the files are read in earnest.
    static_cast<void>(draft.add({found_.etc / "base.hocon", main_}).has_value());
    static_cast<void>(apply_variables(draft.found_.tree, host_).has_value());
    const hocon::Value* named = draft.found_.tree.find("node.data_dir");
    std::vector<Path> places = {named != nullptr ? Path(found_.locate(named->text, host_)) : found_.data,
                                found_.data, found_.etc / "data"};
    if (!is_named_ && host_.variable("EMQX_HOME").empty()) places.push_back(Path(image_root) / "data");
    const auto place =
        std::ranges::find_if(places, [this](const Path& one) { return host_.exists(one / "configs"); });
    return place == places.end() ? places.front() : *place;
  }

  Result<void> add(const std::vector<Path>& paths) {
    std::vector<hocon::File> files;
    for (const Path& path : paths) {
      if (exported_ && path == main_) files.push_back(*exported_);
      auto bytes = host_.read(path);
      if (!bytes && bytes.error().code != Errc::not_found) return tl::unexpected<Error>(bytes.error());
      if (!bytes || bytes->empty()) continue;
      found_.layers.push_back(path);
      files.push_back({path, std::move(*bytes)});
    }
    auto tree = hocon::read(
        files, [this](const std::string& name, const std::string& from) { return include(name, from); });
    if (!tree) return tl::unexpected<Error>(std::move(tree.error()));
    return hocon::merge(found_.tree, std::move(*tree));
  }

  Result<hocon::File> include(const std::string& name, const std::string& from) {
    for (const Path& path :
         {Path(from).parent_path() / name, configs(name), Path(found_.locate(name, host_))}) {
      auto bytes = host_.read(path);
      if (!bytes && bytes.error().code == Errc::not_found) continue;
      if (!bytes) return tl::unexpected<Error>(std::move(bytes.error()));
      found_.includes.push_back(path);
      return hocon::File{path, std::move(*bytes)};
    }
    return fail(Errc::not_found, "the included file " + name + " does not exist");
  }

  const Host& host_;
  bool is_named_;
  Path main_;
  std::optional<hocon::File> exported_;
  Deployment found_;
};

}  // namespace

std::string Host::variable(std::string_view wanted) const {
  for (const auto& [key, value] : variables) {
    if (key == wanted) return value;
  }
  return {};
}

std::string Deployment::locate(std::string written, const Host& host) const {
  if (const std::size_t end = written.find('}'); written.starts_with("${") && end != std::string::npos) {
    const std::string name = written.substr(2, end - 2);
    std::string value = host.variable(name);
    if (value.empty() && name == "EMQX_ETC_DIR") value = etc;
    if (!value.empty()) written.replace(0, end + 1, value);
  }
  std::string path = (root / written).lexically_normal();
  if (host.exists(path)) return path;
  const std::pair<std::string_view, const Path*> moved[] = {
      {"etc/", &etc},   {"/opt/emqx/etc/", &etc},   {"/etc/emqx/", &etc},
      {"data/", &data}, {"/opt/emqx/data/", &data}, {"/var/lib/emqx/", &data}};
  if (written.starts_with("./")) written.erase(0, 2);
  for (const auto& [prefix, directory] : moved) {
    if (written.starts_with(prefix)) return *directory / written.substr(prefix.size());
  }
  return path;
}

bool is_root(std::string_view name) {
  return is_at_or_below_any(name, roots_shared_with_v4) || is_at_or_below_any(name, roots_new_in_v5);
}

bool is_configuration(std::string_view text) {
  const std::string plain = plain_text(text);
  const Source lines = parse_file(plain, "");
  if (!lines.errors.empty() && has_blocks(plain)) return true;
  const auto is_own = [](const Setting& line) { return is_at_or_below_any(line.key, "listener zone"); };
  if (std::ranges::any_of(lines.settings, is_own)) return false;
  return std::ranges::any_of(lines.settings, [](const Setting& line) {
    const bool is_object = line.value.starts_with('{') && line.key.find('.') == std::string::npos;
    const bool is_quoted_name = line.key == "node.name" && line.value.starts_with('"');
    // `mqtt.max_inflight` in a file of MeshMQ is a mistake, and gets a suggestion.
    return (is_object && is_root(line.key)) || is_quoted_name ||
           (is_root(line.key.substr(0, line.key.find('.'))) && !line.key.starts_with("mqtt.") &&
            is_new_in_v5(line.key));
  });
}

Result<std::optional<Deployment>> find_deployment(const std::optional<std::string>& file, const Host& host) {
  Finder finder(file, host);
  if (!finder.is_there()) return std::nullopt;
  auto deployment = finder.read();
  if (!deployment) return tl::unexpected<Error>(std::move(deployment.error()));
  return std::optional(std::move(*deployment));
}

Result<Deployment> deployment_with_export(std::string_view cluster_hocon,
                                          const std::optional<std::string>& file, const Host& host) {
  return Finder(file, host).read_with_export(cluster_hocon);
}

}  // namespace meshmq::config::emqx5
