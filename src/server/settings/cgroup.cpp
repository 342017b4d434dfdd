#include "server/settings/cgroup.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <iterator>

#include "base/text.hpp"

namespace meshmq::server {

namespace {

/// Without a quota, v2 has `max` and v1 has -1.
std::optional<std::int64_t> cpu_quota_of(const Cgroup& group) {
  std::int64_t quota = 0;
  std::int64_t period = 0;
  if (group.v2) {
    std::ifstream(group.directory + "/cpu.max") >> quota >> period;
  } else {
    std::ifstream(group.directory + "/cpu.cfs_quota_us") >> quota;
    std::ifstream(group.directory + "/cpu.cfs_period_us") >> period;
  }
  if (quota <= 0 || period <= 0) return std::nullopt;
  return (quota - 1) / period + 1;
}

}  // namespace

std::vector<Cgroup> cgroups_of(std::string_view text, std::string_view controller) {
  std::vector<Cgroup> groups;
  while (!text.empty()) {
    const std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    const std::size_t kinds = line.find(':');
    const std::size_t path = kinds == std::string_view::npos ? kinds : line.find(':', kinds + 1);
    if (path == std::string_view::npos) continue;
    const std::vector<std::string> controllers = split_list(line.substr(kinds + 1, path - kinds - 1));
    const bool v2 = controllers.empty();
    if (!v2 && std::find(controllers.begin(), controllers.end(), controller) == controllers.end()) continue;
    const std::string root = v2 ? "/sys/fs/cgroup" : fmt::format("/sys/fs/cgroup/{}", controller);
    for (std::string_view group = line.substr(path + 1); group.starts_with('/') && group != "/";
         group = group.substr(0, group.rfind('/'))) {
      groups.push_back({fmt::format("{}{}", root, group), v2});
    }
    groups.push_back({root, v2});
  }
  return groups;
}

std::optional<std::int64_t> read_cpu_quota() {
  std::ifstream file("/proc/self/cgroup");
  const std::string text{std::istreambuf_iterator<char>(file), {}};
  std::optional<std::int64_t> tightest;
  for (const Cgroup& group : cgroups_of(text, "cpu")) {
    if (const auto quota = cpu_quota_of(group)) tightest = std::min(*quota, tightest.value_or(*quota));
  }
  return tightest;
}

}  // namespace meshmq::server
