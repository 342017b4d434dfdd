#include "os/process_identity.hpp"

#include <fmt/format.h>
#include <grp.h>
#include <linux/capability.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <fstream>
#include <map>
#include <sstream>
#include <system_error>

namespace meshmq::os {

namespace {

/// Drops all other capabilities. Ambient ones are kept across execve().
bool set_ambient_capabilities(std::uint64_t mask) {
  const auto low = static_cast<std::uint32_t>(mask);
  const auto high = static_cast<std::uint32_t>(mask >> 32);
  __user_cap_header_struct header{_LINUX_CAPABILITY_VERSION_3, 0};
  __user_cap_data_struct sets[] = {{low, low, low}, {high, high, high}};
  if (::syscall(SYS_capset, &header, sets) != 0) return false;
  for (unsigned long bit = 0; bit < 64; ++bit) {
    if ((mask >> bit & 1) != 0 && ::prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, bit, 0L, 0L) != 0)
      return false;
  }
  return true;
}

}  // namespace

Result<ProcessIdentity> identity_of(long pid) {
  std::ifstream status(fmt::format("/proc/{}/status", pid));
  std::map<std::string, std::istringstream> fields;
  for (std::string name, value; status >> name && std::getline(status, value);) fields[name].str(value);
  ProcessIdentity identity;
  if (!(fields["Uid:"] >> identity.user) || !(fields["Gid:"] >> identity.group))
    return fail(Errc::not_found, fmt::format("cannot read the user of process {}", pid));
  for (gid_t group = 0; fields["Groups:"] >> group;) identity.supplementary_groups.push_back(group);
  fields["CapAmb:"] >> std::hex >> identity.ambient_capabilities;
  return identity;
}

Result<void> assume_identity(const ProcessIdentity& identity) {
  const auto& [user, group, groups, capabilities] = identity;
  if (::prctl(PR_SET_KEEPCAPS, 1L) == 0 && ::setgroups(groups.size(), groups.data()) == 0 &&
      ::setresgid(group, group, group) == 0 && ::setresuid(user, user, user) == 0 &&
      set_ambient_capabilities(capabilities))
    return {};
  return fail(Errc::refused,
              fmt::format("cannot switch to user ID {}: {}", user, std::generic_category().message(errno)));
}

}  // namespace meshmq::os
