#pragma once
// Resource limits that Linux control groups put on this process.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace meshmq::server {

struct Cgroup {
  std::string directory;
  bool v2 = false;
};
/// The groups whose limits for `controller` apply, from the text of /proc/self/cgroup: the process's own and
/// those above it. A container sees its own group as the root.
std::vector<Cgroup> cgroups_of(std::string_view text, std::string_view controller);

/// The tightest CPU quota, in cores, rounded up; nothing if there is none.
std::optional<std::int64_t> read_cpu_quota();

}  // namespace meshmq::server
