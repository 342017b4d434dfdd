#include "server/init/init_directory.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <fstream>
#include <sstream>

#include "os/private_file.hpp"
#include "server/disk/data_dir.hpp"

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
    if (std::filesystem::exists(entry.path() / "meshmq.conf", error))
      found.push_back(entry.path().filename());
  }
  std::ranges::sort(found);
  return found;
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
    if (written) written = replace_file(path_ / name, *content, 0600);
  }
  return written;
}

}  // namespace meshmq::server
