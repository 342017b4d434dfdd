#pragma once
// The user, groups and capabilities with which a process runs.

#include <sys/types.h>

#include <cstdint>
#include <vector>

#include "base/result.hpp"

namespace meshmq::os {

struct ProcessIdentity {
  uid_t user = 0;
  gid_t group = 0;
  std::vector<gid_t> supplementary_groups;
  std::uint64_t ambient_capabilities = 0;  ///< such as the right to listen on port 443
};

Result<ProcessIdentity> identity_of(long pid);

/// Gives up root's privileges for good. The process must have one thread, and should exit if this fails.
Result<void> assume_identity(const ProcessIdentity& identity);

}  // namespace meshmq::os
