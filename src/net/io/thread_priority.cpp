#include "net/io/thread_priority.hpp"

#include <sched.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cstdint>

namespace meshmq::net {

namespace {

/// sched_attr of sched_setattr(2), which glibc declares from 2.41 on only.
struct SchedulingAttributes {
  std::uint32_t size = sizeof(SchedulingAttributes);
  std::uint32_t policy = 0;
  std::uint64_t flags = 0;
  std::int32_t nice = 0;
  std::uint32_t priority = 0;
  std::uint64_t runtime_ns = 0;
  std::uint64_t deadline_ns = 0;
  std::uint64_t period_ns = 0;
};

/// Slices are 3 ms at most by default, and the thread with the shorter one may interrupt the other.
constexpr std::uint64_t long_slice_ns = 4'000'000;

}  // namespace

void give_way_to_workers() {
  if (::sched_getscheduler(0) != SCHED_OTHER) return;
  const SchedulingAttributes batch{
      .policy = SCHED_BATCH, .nice = ::getpriority(PRIO_PROCESS, 0), .runtime_ns = long_slice_ns};
  // A refusal leaves all as it was, which is only slower.
  (void)::syscall(SYS_sched_setattr, 0, &batch, 0);
}

}  // namespace meshmq::net
