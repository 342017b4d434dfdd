#include "config/layers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <set>
#include <sstream>

#include <fstream>
#include "base/read_all.hpp"
#include "base/text.hpp"
#include "config/container_image.hpp"
#include "config/disabled_groups.hpp"
#include "config/emqx5/translate.hpp"
#include "config/emqx5_layer.hpp"
#include "config/installed.hpp"
#include "config/schema/schema.hpp"
#include "config/source/emqx_backends.hpp"

namespace meshmq::config {

namespace {

bool names_listener(std::string_view key) {
  for (const std::string_view pattern :
       {"listener.tcp.*", "listener.ssl.*", "listener.ws.*", "listener.wss.*", "listener.unix.*"}) {
    if (matches(pattern, key)) return true;
  }
  return false;
}

void add_fallbacks(Merged& merged, std::vector<Setting> fallbacks) {
  for (const auto& said : merged.settings) {
    std::erase_if(fallbacks,
                  [&](const Setting& one) { return backend_of_key(one.key) == backend_of_key(said.first); });
  }
  for (const Setting& setting : fallbacks) merged.settings[setting.key] = setting;
}

/// The API and the dashboard save a new listener with `enable`, so that the default listener stays open.
bool is_added_listener(const Source& source, const Setting& address) {
  return address.origin.starts_with("conf set") &&
         std::ranges::count(source.settings, address.key + ".enable", &Setting::key) > 0;
}

void add(Merged& merged, const Source& source) {
  merged.errors.insert(merged.errors.end(), source.errors.begin(), source.errors.end());
  merged.warnings.insert(merged.warnings.end(), source.warnings.begin(), source.warnings.end());
  for (const Setting& setting : source.settings) {
    merged.listener_named =
        merged.listener_named || (names_listener(setting.key) && !is_added_listener(source, setting));
    merged.dashboard_named = merged.dashboard_named || setting.key == "dashboard.listener.http" ||
                             (setting.explicit_one && names_listener(setting.key));
    if (setting.key == "dashboard.listener.http")
      merged.dashboard_closed_by = setting.value.empty() && !setting.explicit_one ? setting.origin : "";
    if (setting.value.empty()) {
      merged.settings.erase(setting.key);
    } else {
      merged.settings[setting.key] = setting;
    }
  }
}

/// The listeners that are written with MeshMQ's keys.
Values own_listeners(const Layers& layers) {
  std::set<std::string_view> translated;
  for (const Setting& setting : layers.emqx5.settings) translated.insert(setting.origin);
  Values own;
  for (const Source* source : {&layers.file, &layers.environment, &layers.arguments}) {
    for (const Setting& setting : source->settings) {
      if (names_listener(setting.key) && !translated.contains(setting.origin))
        own[setting.key] = setting.value;
    }
  }
  return own;
}

/// Own listeners replace EMQX's default ones. If they only restate the plaintext ones, `implies_tls` decides.
void add_emqx5_defaults(Merged& merged, const Layers& layers, bool implies_tls) {
  const Values own = own_listeners(layers);
  const bool keeps_all = implies_tls && own == emqx5::default_plaintext_listeners();
  for (const Setting& setting : layers.emqx5.defaults) {
    if (!own.empty() && names_listener(setting.key) && !setting.keeps_default_listener) {
      if (!keeps_all) continue;
      if (!own.contains(setting.key)) merged.implied_listeners.push_back(setting.key);
    }
    merged.settings[setting.key] = setting;
  }
  merged.listener_named = true;
  merged.dashboard_named = merged.settings.contains("dashboard.listener.http");
}

/// A pin may come from a later version, or from a member that has other files.
bool pin_applies(const std::string& key, const std::string& value, const Layers& layers) {
  const Key* row = find_key(key);
  if (row == nullptr || !parse_value(row->type, value, row->range, row->words)) return false;
  const std::string group = key.substr(0, key.rfind('.') + 1);
  const auto is_of_group = [&](const Setting& setting) { return setting.key.starts_with(group); };
  return !is_definition_key(key) || std::ranges::any_of(layers.emqx5.settings, is_of_group);
}

void add_pins(Merged& merged, const Layers& layers) {
  for (const auto& [key, value] : layers.saved.pinned) {
    if (!pin_applies(key, value, layers)) continue;
    if (key.find('*') == std::string::npos) merged.settings[key] = {key, value, pin_origin};
    for (const Setting& implied : layers.emqx5.defaults) {
      if (matches(key, implied.key)) merged.settings[implied.key] = {implied.key, value, pin_origin};
    }
  }
}

bool is_set_to(const Merged& merged, const std::string& key, std::string_view value) {
  const auto setting = merged.settings.find(key);
  return setting != merged.settings.end() && setting->second.value == value;
}

void add_unsupported(Merged& merged, const std::vector<std::string>& lines) {
  const bool ignores_tenants = is_set_to(merged, "migration.emqx_multi_tenancy", "ignore");
  for (const std::string& line : lines) {
    if (line.find(": multi_tenancy") == std::string::npos) {
      merged.unsupported.push_back(line);
    } else if (ignores_tenants) {
      merged.warnings.push_back(line + "; ignored, because migration.emqx_multi_tenancy = ignore");
    } else {
      merged.unsupported.push_back(line + "; migration.emqx_multi_tenancy = ignore starts without it");
    }
  }
}

/// The translation has options for listeners that it does not open, in case another source does.
void drop_options_of_closed_listeners(Merged& merged, const std::vector<Setting>& translated) {
  for (const Setting& setting : translated) {
    if (!matches("listener.*.*.**", setting.key)) continue;
    const std::size_t name = setting.key.find('.', setting.key.find('.') + 1) + 1;
    if (!merged.settings.contains(setting.key.substr(0, setting.key.find('.', name))))
      merged.settings.erase(setting.key);
  }
}

/// Version 0.2 started without EMQX's hook servers if told to ignore what it lacks. They may be long gone,
/// and would then lock all clients out.
void disable_ignored_hook_servers(Merged& merged, const std::vector<Setting>& translated) {
  const auto policy = merged.settings.find("migration.unsupported_emqx_settings");
  if (policy == merged.settings.end() || policy->second.value != "ignore") return;
  for (const auto& [key, url] : merged.settings) {
    if (!matches("exhook.server.*.url", key)) continue;
    if (!url.origin.starts_with("environment EMQX_") &&
        std::ranges::count(translated, key, &Setting::key) == 0)
      continue;
    const std::string enable = key.substr(0, key.rfind('.')) + ".enable";
    if (!merged.settings.try_emplace(enable, Setting{enable, "false", policy->second.origin}).second)
      continue;
    merged.warnings.push_back(
        fmt::format("{}: this hook server is not called, because {} is ignore; set {} = true", url.origin,
                    policy->first, enable));
  }
}

Source source_of(const Values& values, std::string_view origin) {
  Source source;
  for (const auto& [key, value] : values) source.settings.push_back({key, value, std::string(origin)});
  return source;
}

Result<Values> read_values(const std::filesystem::path& path) {
  Values values;
  std::error_code error;
  if (!std::filesystem::exists(path, error)) return values;
  auto source = read_file(path.string());
  if (!source) return tl::unexpected<Error>(std::move(source.error()));
  if (!source->errors.empty()) return fail(Errc::invalid_argument, source->errors.front());
  for (const Setting& setting : source->settings) values[setting.key] = setting.value;
  return values;
}

Result<Values> read_pins(const std::filesystem::path& path) {
  if (std::error_code error; !std::filesystem::exists(path, error)) return Values();
  std::ifstream file(path);
  if (!file) return fail(Errc::io, "cannot read " + path.string());
  return read_at_most(file, 16, path.string()).and_then(parse_pins);
}

std::string data_dir(const Merged& merged) {
  const auto setting = merged.settings.find("node.data_dir");
  if (setting != merged.settings.end()) return setting->second.value;
  return std::string(find_key("node.data_dir")->fallback);
}

/// `sources` are in the order of precedence, the lowest first.
std::map<std::string, Override> overrides_of(const Source& file, std::span<const Source* const> sources) {
  std::map<std::string_view, const Setting*> in_file;
  for (const Setting& setting : file.settings) in_file[setting.key] = &setting;
  std::map<std::string, Override> overridden;
  for (const Source* source : sources) {
    for (const Setting& setting : source->settings) {
      const auto line = in_file.find(setting.key);
      if (line == in_file.end() || line->second->value.empty()) continue;
      overridden[setting.key] = {line->second->origin, setting.origin};
      if (line->second->value == setting.value) overridden.erase(setting.key);
    }
  }
  return overridden;
}

/// The container image keeps a copy of its acl.conf, which has the built-in rules. Only a file that was
/// mounted or edited overrides the default rules of an EMQX 5 deployment.
bool is_stock_file(const std::filesystem::path& path) {
  std::ifstream stock(path.string() + ".stock");
  if (!stock) return false;
  std::ifstream file(path);
  const auto text = read_at_most(file, 1, path.string());
  return text && !text->empty() && *text == read_all(stock);
}

/// The acl.conf next to the installed configuration file is the default of acl_file.
void add_installed_acl(const std::string& config_file, Source& source) {
  std::error_code error;
  const auto installed = installed_file();
  if (!installed || !std::filesystem::equivalent(*installed, config_file, error)) return;
  const std::filesystem::path acl = std::filesystem::path(*installed).replace_filename("acl.conf");
  if (std::filesystem::exists(acl, error) && !is_stock_file(acl))
    source.defaults.push_back({"acl_file", acl.string(), "installed"});
}

/// Drops comments and line breaks, except in quotes.
std::string on_one_line(std::string_view text, std::string_view comment) {
  std::string line;
  char quote = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (quote == 0 && text.substr(i).starts_with(comment)) {
      i = std::min(text.find('\n', i), text.size()) - 1;
    } else if (quote == 0) {
      line += c == '\n' ? ' ' : c;
      if (c == '"' || c == '\'') quote = c;
    } else {
      line += c == '\\' ? text.substr(i++, 2) : text.substr(i, 1);
      if (c == quote) quote = 0;
    }
  }
  return std::string(trim(line));
}

void inherit_zone_settings(Merged& merged) {
  auto& settings = merged.settings;
  std::vector<Setting> inherited;  // those of nearer ancestors first
  for (const auto& [key, setting] : settings) {
    if (!matches("zone.*.inherits", key)) continue;
    const std::string heir = key.substr(0, key.rfind('.') + 1);
    std::set<std::string> seen;
    for (auto link = settings.find(key); link != settings.end() && seen.insert(link->first).second;) {
      const std::string base = fmt::format("zone.{}.", link->second.value);
      for (const auto& [name, one] : settings) {
        if (name.starts_with(base)) inherited.emplace_back(one).key = heir + name.substr(base.size());
      }
      link = settings.find(base + "inherits");
    }
  }
  for (const Setting& setting : inherited) settings.try_emplace(setting.key, setting);
}

Merged merge_layers(const Layers& layers, bool implies_tls) {
  Merged merged;
  if (layers.emqx5.found) add_emqx5_defaults(merged, layers, implies_tls);
  add_pins(merged, layers);
  for (const Setting& setting : layers.file.defaults) merged.settings[setting.key] = setting;
  add(merged, layers.file);
  add_fallbacks(merged, layers.environment.backend_fallbacks);
  const Source cluster = source_of(layers.saved.cluster, "conf set --cluster");
  const Source node = source_of(layers.saved.node, "conf set");
  const Source* const later[] = {&cluster, &node, &layers.environment, &layers.arguments};
  for (const Source* source : later) add(merged, *source);
  merged.overridden = overrides_of(layers.file, later);
  merged.files = layers.file.files;
  add_disabled_groups(merged, layers.emqx5);
  inherit_zone_settings(merged);
  drop_options_of_closed_listeners(merged, layers.emqx5.defaults);
  drop_options_of_closed_listeners(merged, layers.emqx5.settings);
  disable_ignored_hook_servers(merged, layers.emqx5.settings);
  merged.has_emqx5 = layers.emqx5.found;
  add_unsupported(merged, layers.emqx5.unsupported);
  return merged;
}

}  // namespace

std::string Override::describe(std::string_view key) const {
  std::string text = fmt::format("{} is overridden by {}", file_line, by);
  if (!by_saved_value()) return text;
  return fmt::format("{}; `meshmq_ctl conf unset {}{}` applies the file's value", text, key,
                     by.ends_with("--cluster") ? " --cluster" : "");
}

Layers read_layers(const Request& request) {
  Layers layers;
  const bool names_emqx5 = request.file && is_emqx5_file(*request.file);
  if (request.file && !names_emqx5) {
    auto source = read_file(*request.file);
    if (source) {
      layers.file = std::move(*source);
      add_installed_acl(*request.file, layers.file);
    } else {
      layers.file.errors.push_back(source.error().message);
    }
  }
  if (const auto installed = installed_file()) adapt_to_container_image(*installed, layers.file);
  layers.saved = request.saved;
  read_environment_and_emqx5(names_emqx5 ? request.file : std::nullopt, request.environment, layers);
  layers.arguments = read_arguments(request.arguments);
  return layers;
}

Result<Saved> read_saved(const Request& request) {
  const std::filesystem::path directory = data_dir(merge(read_layers(request)));
  auto cluster = read_values(directory / Saved::cluster_file);
  if (!cluster) return tl::unexpected<Error>(std::move(cluster.error()));
  cluster->merge(read_values(directory / Saved::acl_copy_file).value_or(Values()));
  auto node = read_values(directory / Saved::node_file);
  if (!node) return tl::unexpected<Error>(std::move(node.error()));
  auto pinned = read_pins(directory / Saved::pinned_file);
  if (!pinned) return tl::unexpected<Error>(std::move(pinned.error()));
  return Saved{.cluster = std::move(*cluster), .node = std::move(*node), .pinned = std::move(*pinned)};
}

std::string format_saved(const Values& values) {
  std::string text = "## Written by `meshmq_ctl conf set`; read after the configuration file.\n";
  for (const auto& [key, value] : values) text += fmt::format("{} = {}\n", key, value);
  return text;
}

std::string format_pins(const Values& pins) {
  std::string text = "## Written by an upgrade. To override a line, set its key in the configuration.\n";
  for (const auto& [key, value] : pins) text += fmt::format("{} = {}\n", key, value);
  return text;
}

Result<Values> parse_pins(const std::string& text) {
  Values pins;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines >> std::ws, line);) {
    if (line.starts_with('#')) continue;
    const std::size_t equals = line.find('=');
    if (equals == std::string::npos)
      return fail(Errc::malformed,
                  fmt::format("{}: expected `key = value`, not '{}'", Saved::pinned_file, line));
    pins.emplace(trim(line.substr(0, equals)), trim(line.substr(equals + 1)));
  }
  return pins;
}

bool can_be_saved(std::string_view key, std::string_view value) {
  const Source read = parse_file(fmt::format("{} = {}\n", key, value), "");
  return read.errors.empty() && read.settings.size() == 1 && read.settings[0].key == key &&
         read.settings[0].value == value;
}

std::string shareable(const std::string& key, const std::string& value) {
  if (key == "acl_file" && value.starts_with('{')) return on_one_line(value, "%");
  // In MySQL, `#` may begin a comment too.
  return key.ends_with("_query") && value.find('#') == std::string::npos ? on_one_line(value, "--") : value;
}

Merged merge(const Layers& layers) {
  Merged merged = merge_layers(layers, true);
  // Any source can set this key, and it decides about the lowest layer.
  if (!merged.implied_listeners.empty() && is_set_to(merged, "migration.implied_tls_listeners", "off"))
    return merge_layers(layers, false);
  return merged;
}

}  // namespace meshmq::config
