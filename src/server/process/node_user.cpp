#include "server/process/node_user.hpp"

#include <fmt/format.h>
#include <sys/resource.h>
#include <unistd.h>

#include <fstream>

#include "os/process_identity.hpp"
#include "server/disk/data_dir.hpp"

namespace meshmq::server {

namespace {

bool runs_as_packaged_service(long pid) {
  std::ifstream groups(fmt::format("/proc/{}/cgroup", pid));
  for (std::string line; std::getline(groups, line);) {
    if (line.ends_with("/meshmq.service")) return true;
  }
  return false;
}

}  // namespace

Result<bool> switch_to_node_user(const std::string& data_dir) {
  const long pid = DataDir::holder(data_dir);
  if (::geteuid() != 0 || pid == 0) return false;
  const auto identity = os::identity_of(pid);
  if (!identity) return tl::unexpected<Error>(identity.error());
  if (identity->user == 0) return false;
  // The node's user can write any process ID into the lock file, and must not gain another user's rights.
  if (!DataDir::is_locked_by(data_dir, pid))
    return fail(Errc::refused,
                fmt::format("process {} does not hold the lock of {}: restart the node as its own user", pid,
                            data_dir));
  if (runs_as_packaged_service(pid))
    fmt::print(stderr,
               "warning: the new process will run outside systemd; prefer `systemctl restart meshmq`\n");
  if (rlimit files{}; ::prlimit(static_cast<pid_t>(pid), RLIMIT_NOFILE, nullptr, &files) == 0)
    ::setrlimit(RLIMIT_NOFILE, &files);
  return os::assume_identity(*identity).map([] { return true; });
}

}  // namespace meshmq::server
