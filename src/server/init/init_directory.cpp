#include "server/init/init_directory.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <fstream>
#include <sstream>
#include <tuple>

#include "config/source/source.hpp"
#include "os/private_file.hpp"
#include "server/disk/data_dir.hpp"
#include "server/init/cluster_plan.hpp"

namespace meshmq::server {

namespace {

using CreatedPaths = std::vector<std::filesystem::path>;

Result<void> make_private_directories(const std::filesystem::path& path, CreatedPaths& created) {
  std::filesystem::path parent;
  for (const std::filesystem::path& level : path) {
    if (!is_missing(parent /= level)) continue;
    if (::mkdir(parent.c_str(), 0700) != 0)
      return fail(Errc::io, fmt::format("cannot create {}: {}", parent.string(), std::strerror(errno)));
    created.push_back(parent);
  }
  return {};
}

/// A node that runs from the folder must still be able to read the file, even if root has replaced it.
Result<void> replace_keeping_access(const std::string& path, std::string_view content) {
  const std::string temporary = path + ".new";
  ::unlink(temporary.c_str());
  if (auto written = os::create_private_file(temporary, content); !written) return written;
  struct stat former {};
  if (::stat(path.c_str(), &former) == 0) {
    const int file = ::open(temporary.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC);
    // Only root may give a file away. For other users, a failure must not prevent the renewal.
    std::ignore = ::fchown(file, former.st_uid, former.st_gid);
    ::fchmod(file, former.st_mode & 0777);
    ::close(file);
  }
  return rename_durably(temporary, path);
}

/// The host in node.name; empty if the file does not set it.
std::string configured_host(const std::string& conf) {
  std::string host;
  for (const config::Setting& setting : config::parse_file(conf, "meshmq.conf").settings) {
    if (setting.key == "node.name") host = setting.value.substr(setting.value.find('@') + 1);
  }
  return host;
}

}  // namespace

Result<std::string> InitDirectory::read(const std::string& name) const {
  const std::string path = path_ / name;
  const std::ifstream file(path, std::ios::binary);
  if (!file) return fail(Errc::io, fmt::format("cannot read {}: {}", path, std::strerror(errno)));
  std::ostringstream text;
  if (!(text << file.rdbuf())) return fail(Errc::io, path + " is empty or unreadable");
  return text.str();
}

std::vector<std::string> InitDirectory::hosts() const {
  std::vector<std::string> found;
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(path_, error)) {
    const std::string name = entry.path().filename();
    if (kind_of_host(name) != HostKind::invalid && !is_missing(entry.path() / "meshmq.conf"))
      found.push_back(name);
  }
  // A backup such as 10.0.0.1.bak has a valid host name too, but configures the node of another folder.
  const std::vector<std::string> folders = found;
  std::erase_if(found, [&](const std::string& folder) {
    const std::string host = configured_host(read(folder + "/meshmq.conf").value_or(""));
    return host != folder && std::ranges::count(folders, host) != 0;
  });
  std::ranges::sort(found);
  return found;
}

bool InitDirectory::has(const std::string& name) const {
  return !is_missing(path_ / name);
}

std::string InitDirectory::warnings() const {
  std::string text;
  for (const std::string& folder : hosts()) {
    const std::string host = configured_host(read(folder + "/meshmq.conf").value_or(""));
    if (host.empty() || host == folder) continue;
    text += fmt::format(
        "\nWarning: the folder {0} was taken for a host, but its node.name has {1}. Rename it to {1} or move "
        "it away, and run --renew.",
        folder, host);
  }
  return text;
}

Result<void> InitDirectory::create(const Files& files) const {
  std::error_code ignored;
  for (const auto& [name, content] : files) {
    if (!content) return tl::unexpected(content.error());
    if (std::filesystem::exists(path_ / name, ignored)) {
      return fail(Errc::already_exists,
                  (path_ / name).string() +
                      " exists, so nothing was written. Use another --out, or --add or --renew.");
    }
  }
  CreatedPaths created;
  for (const auto& [name, content] : files) {
    const std::filesystem::path file = path_ / name;
    auto written = make_private_directories(file.parent_path(), created);
    if (written) written = os::create_private_file(file, *content);
    if (!written) {
      for (; !created.empty(); created.pop_back()) std::filesystem::remove(created.back(), ignored);
      return written;
    }
    created.push_back(file);
  }
  return {};
}

Result<void> InitDirectory::supersede(const Files& files) const {
  Files former;
  for (const auto& [name, content] : files) {
    if (!content) return tl::unexpected(content.error());
    int number = 1;
    for (std::error_code error; std::filesystem::exists(path_ / fmt::format("{}.{}", name, number), error);)
      ++number;
    if (!is_missing(path_ / name)) former[fmt::format("{}.{}", name, number)] = read(name);
  }
  auto written = create(former);
  for (const auto& [name, content] : files) {
    if (written) written = replace_keeping_access(path_ / name, *content);
  }
  return written;
}

}  // namespace meshmq::server
