#include "server/settings/config_sources.hpp"
#include "base/printable.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <string_view>
#include <utility>

namespace meshmq::server {

namespace {

/// Where the image of EMQX reads settings, ACL rules and users.
constexpr std::string_view emqx_acl_file = "/opt/emqx/etc/acl.conf";
constexpr std::string_view emqx_files[] = {
    "/opt/emqx/etc/emqx.conf",
    "/opt/emqx/etc/base.hocon",
    emqx_acl_file,
    "/opt/emqx/etc/auth-built-in-db-bootstrap.csv",
    "/opt/emqx/data/configs/cluster.hocon",
    "/opt/emqx/data/configs/cluster-override.conf",
    "/opt/emqx/data/configs/local-override.conf",
};

bool is_unread(std::string_view path, const config::Loaded& loaded) {
  std::error_code error;
  if (!std::filesystem::exists(path, error) || std::filesystem::is_empty(path, error)) return false;
  const auto is_same = [&](const std::string& file) {
    return std::filesystem::equivalent(file, path, error);
  };
  if (path == emqx_acl_file && is_same(loaded.config.access.acl_file)) return false;
  return std::ranges::none_of(loaded.merged.files, is_same);
}

/// Otherwise all nodes would have the same name.
bool discovers_without_name(const config::Loaded& loaded) {
  const auto& settings = loaded.merged.settings;
  const auto discovery = settings.find("cluster.discovery");
  if (discovery == settings.end() || discovery->second.value == "manual") return false;
  const auto name = settings.find("node.name");
  return (name == settings.end() || config::is_default_origin(name->second.origin)) &&
         loaded.config.node.name.find("@127.") != std::string::npos;
}

std::vector<std::string> emqx_problems(const config::Loaded& loaded) {
  std::vector<std::string> problems;
  for (const std::string& line : loaded.merged.unsupported) problems.push_back("!!!! " + line);
  if (loaded.merged.has_emqx5 && discovers_without_name(loaded)) {
    problems.push_back(fmt::format("{}: other nodes cannot reach {}; set EMQX_NODE__NAME or EMQX_HOST",
                                   loaded.merged.settings.at("cluster.discovery").origin,
                                   loaded.config.node.name));
  }
  for (const std::string_view path : emqx_files) {
    if (!loaded.merged.has_emqx5 && is_unread(path, loaded))
      problems.push_back(
          fmt::format("{}: this EMQX file may restrict access, and MeshMQ does not read it", path));
  }
  return problems;
}

}  // namespace

void check_emqx_leftovers(config::Loaded& loaded) {
  std::vector<std::string> problems = emqx_problems(loaded);
  if (problems.empty()) return;
  const bool ignored = loaded.config.access.ignores_unsupported_emqx_settings;
  if (!ignored) {
    // A node that does not start has no log, and the operator should learn of all obstacles at once.
    for (const std::string& warning : std::exchange(loaded.warnings, {}))
      problems.push_back("warning: " + warning);
    problems.emplace_back(
        "Express the unsupported EMQX settings with MeshMQ's keys and remove them, or set "
        "migration.unsupported_emqx_settings = ignore to start without them.");
  }
  std::vector<std::string>& lines = ignored ? loaded.warnings : loaded.errors;
  lines.insert(lines.end(), problems.begin(), problems.end());
}

std::vector<std::string> describe_sources(const config::Request& request, const config::Loaded& loaded) {
  std::vector<std::string> files = loaded.merged.files;
  const std::filesystem::path data_dir = loaded.config.data_dir;
  if (!request.saved.pinned.empty())
    files.insert(files.begin(), (data_dir / config::Saved::pinned_file).string());
  if (!request.saved.cluster.empty()) files.push_back((data_dir / config::Saved::cluster_file).string());
  if (!request.saved.node.empty()) files.push_back((data_dir / config::Saved::node_file).string());
  if (files.empty()) files.emplace_back("none (built-in defaults)");
  const std::string& acl_file = loaded.config.access.acl_file;
  std::vector<std::string> lines = {
      fmt::format("Configuration files: {}", fmt::join(files, ", ")),
      "ACL file: " + (acl_file.empty() ? "none (built-in rules)" : shortened(acl_file, 1000))};
  for (const auto& [key, by] : loaded.merged.overridden)
    lines.push_back(fmt::format("{}: {}", key, by.describe(key)));
  return lines;
}

}  // namespace meshmq::server
