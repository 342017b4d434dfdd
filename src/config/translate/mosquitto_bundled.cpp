#include "config/translate/mosquitto_bundled.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace meshmq::config {

namespace {

constexpr std::string_view file_options[] = {"password_file", "acl_file"};

bool is_bundled(const MosquittoLine& plugin, std::string_view name) {
  const std::string file = plugin.value.substr(plugin.value.find_last_of("/\\ \t") + 1);
  return file.starts_with(fmt::format("mosquitto_{}.", name));
}

void drop_harmless_plugins(MosquittoConf& conf, std::vector<MosquittoLine>& plugins,
                           std::vector<std::string>& notes) {
  constexpr std::pair<std::string_view, std::string_view> harmless[] = {
      {"persist_sqlite",
       "MeshMQ has its own store, and does not read this database (docs/migrate/mosquitto.md)"},
      {"sparkplug_aware", "births are not republished below $sparkplug/certificates"}};
  for (const auto& [name, text] : harmless) {
    const auto is_it = [wanted = name](const MosquittoLine& line) { return is_bundled(line, wanted); };
    const auto found = std::ranges::find_if(plugins, is_it);
    if (found != plugins.end()) notes.push_back(fmt::format("{}: {}", found->text(), text));
    if (std::erase_if(plugins, is_it) > 0) conf.needs_2_1 = true;
  }
}

/// mosquitto consults a listener's options after its plugins, so only the last plugins can become options.
void replace_file_plugins(const MosquittoConf& conf, std::vector<MosquittoLine>& plugins,
                          MosquittoOptions& access) {
  for (; !plugins.empty(); plugins.pop_back()) {
    const std::string_view word = file_option_of(plugins.back());
    const auto options = conf.plugin_options.find(plugins.back().origin);
    if (word.empty() || options == conf.plugin_options.end()) return;
    const std::string file = options->second.value(word);
    if (file.empty() || (access.find(word) != nullptr && access.value(word) != file)) return;
    access.set(*options->second.find(word));
  }
}

/// mosquitto consults the global files before a listener's own plugins, which MeshMQ cannot do. Listed as
/// plugins, these files close the listener.
void list_global_files_first(const MosquittoConf& conf, std::vector<MosquittoLine>& plugins) {
  if (plugins.size() <= conf.plugins.size()) return;
  for (const std::string_view word : file_options) {
    if (const MosquittoLine* file = conf.options.find(word)) plugins.insert(plugins.begin(), *file);
  }
}

/// Without any other listener, the translation would open the default one.
void drop_api_listeners(MosquittoConf& conf, std::vector<std::string>& notes) {
  const auto is_api = [](const MosquittoListener& one) {
    return one.options.value("protocol") == "http_api";
  };
  if (std::ranges::all_of(conf.listeners, is_api)) return;
  for (const MosquittoListener& listener : conf.listeners) {
    if (is_api(listener))
      notes.push_back(listener.line.text() +
                      ": http_api is not served; MeshMQ's API is at dashboard.listener.http");
  }
  std::erase_if(conf.listeners, is_api);
}

}  // namespace

std::string_view file_option_of(const MosquittoLine& plugin) {
  for (const std::string_view word : file_options) {
    if (is_bundled(plugin, word)) return word;
  }
  return {};
}

void resolve_bundled(MosquittoConf& conf, std::vector<std::string>& notes) {
  drop_api_listeners(conf, notes);
  drop_harmless_plugins(conf, conf.plugins, notes);
  for (MosquittoListener& listener : conf.listeners) drop_harmless_plugins(conf, listener.plugins, notes);
  const auto has_plugins = [](const MosquittoListener& one) { return !one.plugins.empty(); };
  if (conf.listeners.empty() || (!conf.per_listener && std::ranges::none_of(conf.listeners, has_plugins)))
    return replace_file_plugins(conf, conf.plugins, conf.options);
  if (!conf.per_listener) set_access_per_listener(conf);
  for (MosquittoListener& listener : conf.listeners) {
    listener.plugins.insert(listener.plugins.begin(), conf.plugins.begin(), conf.plugins.end());
    replace_file_plugins(conf, listener.plugins, listener.options);
    list_global_files_first(conf, listener.plugins);
  }
  conf.plugins.clear();
}

}  // namespace meshmq::config
