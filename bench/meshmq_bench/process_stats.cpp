#include "bench/meshmq_bench/process_stats.hpp"

#include <fmt/format.h>

#include <ctime>
#include <fstream>
#include <string>

namespace meshmq::bench {
namespace {

/// The process's own clock: /proc counts in hundredths of a second, too coarse for a small load.
Result<double> read_cpu_seconds(pid_t pid) {
  clockid_t clock{};
  timespec used{};
  if (clock_getcpuclockid(pid, &clock) != 0 || clock_gettime(clock, &used) != 0)
    return fail(Errc::not_found, fmt::format("there is no process {}", pid));
  return static_cast<double>(used.tv_sec) + static_cast<double>(used.tv_nsec) / 1e9;
}

std::uint64_t read_anonymous_bytes(pid_t pid) {
  std::ifstream file(fmt::format("/proc/{}/status", pid));
  std::string line;
  while (std::getline(file, line)) {
    if (line.starts_with("RssAnon:")) return std::stoull(line.substr(8)) * 1024;
  }
  return 0;
}

}  // namespace

Result<ProcessStats> read_process_stats(const std::vector<pid_t>& pids) {
  ProcessStats sum;
  for (const pid_t pid : pids) {
    const Result<double> cpu = read_cpu_seconds(pid);
    if (!cpu) return tl::unexpected(cpu.error());
    sum.cpu_seconds += *cpu;
    sum.anonymous_bytes += read_anonymous_bytes(pid);
  }
  return sum;
}

}  // namespace meshmq::bench
