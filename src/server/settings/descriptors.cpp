#include "server/settings/descriptors.hpp"

#include <fcntl.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <limits>

namespace meshmq::server {

DescriptorMarks descriptor_marks() {
  constexpr rlim_t highest = std::numeric_limits<int>::max();
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) limit.rlim_cur = highest;
  const int count = static_cast<int>(std::min(limit.rlim_cur, highest));
  const int kept = std::min(count / 4, 1024);
  return {.clients = count - kept, .scarce = count - kept / 3};
}

void reserve_descriptors() {
  constexpr int reserved_max = 128 * 1024;  // one megabyte of the kernel's
  const int last = std::min(descriptor_marks().clients, reserved_max) - 1;
  if (const int fd = ::fcntl(STDERR_FILENO, F_DUPFD_CLOEXEC, last); fd >= 0) ::close(fd);
}

}  // namespace meshmq::server
