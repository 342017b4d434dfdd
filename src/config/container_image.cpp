#include "config/container_image.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <system_error>

#include "config/run_file.hpp"
#include "config/schema/schema.hpp"

namespace meshmq::config {

namespace {

/// The built-in default is relative to the working directory. Where it works, a deployment may have mounted
/// its volume there, so it stays.
void default_to_volume(const std::filesystem::path& volume, Source& file) {
  std::error_code error;
  if (std::filesystem::exists(find_key("node.data_dir")->fallback, error)) return;
  // Root can write anywhere, but its commands must find the node of another user.
  if (::access(".", W_OK) == 0 && !std::filesystem::exists(volume / RunFile::name, error)) return;
  file.defaults.push_back({"node.data_dir", volume.string(), "installed"});
}

/// As shipped, the plugin files are readable, and this is their only setting.
bool is_edited_plugin_file(const std::filesystem::path& path) {
  const auto is_shipped = [](const Setting& setting) {
    return setting.key == "dashboard.listener.http" && setting.value == "127.0.0.1:18083";
  };
  const auto source = read_file(path.string());
  return !source || !source->errors.empty() || !std::ranges::all_of(source->settings, is_shipped);
}

void warn_of_ignored_plugin_files(const std::filesystem::path& directory, Source& file) {
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(directory, error)) {
    const std::filesystem::path& path = entry.path();
    const auto is_same = [&](const std::string& read) {
      return std::filesystem::equivalent(read, path, error);
    };
    if (path.extension() != ".conf" || std::ranges::any_of(file.files, is_same)) continue;
    if (!is_edited_plugin_file(path)) continue;
    file.warnings.push_back(fmt::format(
        "{0} is ignored. To apply its settings, add `include {0}` at the top of meshmq.conf", path.string()));
  }
}

}  // namespace

void adapt_to_container_image(const std::filesystem::path& installed, Source& file) {
  const std::filesystem::path directory = installed.parent_path();
  // Only the image has this file.
  if (std::error_code error; !std::filesystem::exists(directory / "acl.conf.stock", error)) return;
  default_to_volume(directory.parent_path().parent_path() / "var/lib/meshmq", file);
  warn_of_ignored_plugin_files(directory / "plugins", file);
}

}  // namespace meshmq::config
