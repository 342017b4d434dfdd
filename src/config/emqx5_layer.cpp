#include "config/emqx5_layer.hpp"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <netdb.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <memory>
#include <set>

#include "base/read_all.hpp"
#include "config/emqx5/translate.hpp"
#include "config/schema/schema.hpp"
#include "hocon/reader.hpp"

namespace meshmq::config {

namespace {

Result<std::string> read_bytes(const std::string& path) {
  // Opening a pipe waits for a writer, and these files are read more than once.
  if (std::error_code error; std::filesystem::is_fifo(path, error))
    return fail(Errc::io, fmt::format("cannot read {}: it is a pipe, not a file", path));
  errno = 0;
  std::ifstream file(path, std::ios::binary);
  auto bytes = read_at_most(file, hocon::megabytes_max, path);
  if (!bytes || (file.is_open() && !file.bad())) return bytes;
  const int code = errno != 0 ? errno : EIO;
  return fail(code == ENOENT || code == ENOTDIR ? Errc::not_found : Errc::io,
              fmt::format("cannot read {}: {}", path, std::strerror(code)));
}

/// A file behind a directory that the node may not enter must cause an error, not count as missing.
bool may_exist(const std::string& path) {
  return ::access(path.c_str(), F_OK) == 0 || errno == EACCES;
}

std::string host_name() {
  std::array<char, 256> name{};
  return ::gethostname(name.data(), name.size() - 1) == 0 ? name.data() : "";
}

std::string host_address() {
  addrinfo hints{};
  hints.ai_family = AF_INET;
  addrinfo* found = nullptr;
  if (::getaddrinfo(host_name().c_str(), nullptr, &hints, &found) != 0) return {};
  const std::unique_ptr<addrinfo, decltype(&::freeaddrinfo)> release(found, &::freeaddrinfo);
  std::array<char, INET_ADDRSTRLEN> text{};
  const auto* address = reinterpret_cast<const sockaddr_in*>(found->ai_addr);
  return ::inet_ntop(AF_INET, &address->sin_addr, text.data(), text.size()) != nullptr ? text.data() : "";
}

std::optional<std::string> with_absolute_path(const std::optional<std::string>& file) {
  std::error_code error;
  return file ? std::optional(std::filesystem::absolute(*file, error).lexically_normal().string()) : file;
}

bool is_from_environment(const Setting& setting) {
  return setting.origin.starts_with(emqx5::variable_origin);
}

/// EMQX 5 ignores the variables of EMQ X 4, and many deployments still have them. They apply here, except
/// where they contradict the EMQX 5 configuration or would open what that closes.
void drop_stale_variables(std::vector<Setting>& settings, const std::vector<Setting>& translated) {
  std::set<std::string_view> keys;
  for (const Setting& setting : translated) keys.insert(setting.key);
  const bool authenticates = keys.contains("allow_anonymous");
  const bool authorizes = keys.contains("acl_nomatch") || keys.contains("acl_file");
  std::erase_if(settings, [&](const Setting& setting) {
    if (!setting.origin.starts_with("environment EMQX_")) return false;
    const std::string line = setting.key.substr(setting.key.rfind('.') + 1) + "=" + setting.value;
    return keys.contains(setting.key) ||
           (authenticates && (line == "allow_anonymous=true" || line == "bypass_auth_plugins=true")) ||
           (authorizes && (line == "acl_nomatch=allow" || line == "enable_acl=off"));
  });
}

/// A deployment of EMQ X 4 that has a stray variable of EMQX 5 gets no further listeners from it.
void drop_defaults_that_open(std::vector<Setting>& defaults) {
  std::erase_if(defaults, [](const Setting& setting) {
    return setting.key.starts_with("dashboard.") || setting.key.starts_with("management.") ||
           (setting.key.starts_with("listener.w") && !setting.keeps_default_listener);
  });
}

template <class Item>
void append_all(std::vector<Item>& to, const std::vector<Item>& more) {
  to.insert(to.end(), more.begin(), more.end());
}

void add_translation(emqx5::Translated translated, Layers& layers) {
  const auto is_of_v4 = [](const Setting& setting) {
    return setting.origin.starts_with("environment EMQX_");
  };
  if (layers.emqx5.files.empty() && std::ranges::any_of(layers.environment.settings, is_of_v4))
    drop_defaults_that_open(translated.defaults);
  drop_stale_variables(layers.environment.settings, translated.settings);
  // MESHMQ_... variables come last.
  std::vector<Setting> variables;
  for (const Setting& setting : translated.settings)
    (is_from_environment(setting) ? variables : layers.file.settings).push_back(setting);
  layers.environment.settings.insert(layers.environment.settings.begin(), variables.begin(), variables.end());
  append_all(layers.file.errors, translated.errors);
  append_all(layers.file.warnings, translated.warnings);
  layers.emqx5.settings = std::move(translated.settings);
  layers.emqx5.disabled = std::move(translated.disabled);
  layers.emqx5.defaults = std::move(translated.defaults);
  layers.emqx5.unsupported = std::move(translated.unsupported);
}

/// With `closed`, no client can connect until the operator removes some lines.
std::string format_settings(const Merged& merged, bool closed) {
  std::string text(
      merged.dashboard_named && !merged.settings.contains("dashboard.listener.http") ? no_dashboard : "");
  std::vector<std::string> listeners;
  for (const auto& [key, setting] : merged.settings) {
    text += format_line(key, setting.value);
    if (matches("listener.*.*", key)) listeners.push_back(key);
  }
  // A file that names no listener would open the default one.
  if (listeners.empty()) {
    text += format_line(listeners.emplace_back("listener.tcp.external"), "127.0.0.1:0");
    closed = true;
  }
  if (!closed) return text;
  text += "\n## Remove these lines to accept clients.\n";
  for (const std::string& listener : listeners) text += format_line(listener + ".access.0", "deny all");
  return text;
}

}  // namespace

bool is_emqx5_file(const std::string& path) {
  const auto bytes = read_bytes(path);
  return bytes && emqx5::is_configuration(*bytes);
}

void read_environment_and_emqx5(const std::optional<std::string>& file, const Variables& variables,
                                Layers& layers) {
  const emqx5::Host host{variables, read_bytes, may_exist, host_name, host_address};
  const auto found = emqx5::find_deployment(with_absolute_path(file), host);
  if (!found) layers.file.errors.push_back(found.error().message);
  layers.emqx5.found = !found || found->has_value();
  if (!found || !found->has_value()) {
    layers.environment = read_environment(variables);
    return;
  }
  const emqx5::Deployment& deployment = **found;
  emqx5::Translated translated = emqx5::translate(deployment, host);
  Variables rest = variables;
  std::erase_if(rest, [&](const auto& variable) {
    return deployment.variables.contains(variable.first) &&
           !translated.left_to_v4.contains(std::string(emqx5::variable_origin) + variable.first);
  });
  layers.environment = read_environment(rest);
  layers.emqx5.files = deployment.layers;
  append_all(layers.file.files, deployment.layers);
  append_all(layers.file.files, deployment.includes);
  add_translation(std::move(translated), layers);
}

Translation translate_emqx5(const std::string& file, Variables variables) {
  std::erase_if(variables, [](const auto& variable) { return variable.first.starts_with("MESHMQ_"); });
  Layers layers;
  read_environment_and_emqx5(file, variables, layers);
  // A file cannot express DisabledGroup::when_enabled.
  layers.emqx5.disabled.clear();
  const Merged merged = merge(layers);
  Translation result{
      .text = {}, .dangers = merged.unsupported, .notes = merged.warnings, .errors = merged.errors};
  result.text = fmt::format("## Translated from {} (EMQX 5).\n",
                            fmt::join(merged.files.empty() ? std::vector{file} : merged.files, ", "));
  for (const std::string& danger : result.dangers) result.text += fmt::format("## !!!! {}\n", danger);
  result.text += format_settings(merged, !result.dangers.empty() || !result.errors.empty());
  const auto is_of_dashboard = [](const std::string& path) {
    return path.find("/configs/") != std::string::npos;
  };
  if (result.errors.empty() && std::ranges::none_of(merged.files, is_of_dashboard)) {
    result.notes.push_back(file +
                           ": data/configs/cluster.hocon was not found, so settings that were made in EMQX's "
                           "dashboard are not included");
  }
  return result;
}

Result<emqx5::TranslatedExport> translate_emqx5_export(std::string_view cluster_hocon,
                                                       const Request& request) {
  const bool names_emqx5 = request.file && is_emqx5_file(*request.file);
  return emqx5::translate_export(cluster_hocon, names_emqx5 ? with_absolute_path(request.file) : std::nullopt,
                                 {request.environment, read_bytes, may_exist, host_name, host_address});
}

}  // namespace meshmq::config
