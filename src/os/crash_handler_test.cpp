#include "os/crash_handler.hpp"

#include <gtest/gtest.h>
#include <sys/resource.h>
#include <unistd.h>

#include <csignal>
#include <stdexcept>

#include <fcntl.h>
#include "base/assert.hpp"
#include "os/thread.hpp"

namespace meshmq::os {
namespace {

using testing::KilledBySignal;

void crash_in_thread(const std::function<void()>& fault, bool json = false) {
  const rlimit no_core{0, 0};
  ::setrlimit(RLIMIT_CORE, &no_core);
  std::signal(SIGSEGV, SIG_DFL);  // takes the signal from a sanitizer
  install_crash_handler(
      {.build = "MeshMQ 9.9 (commit abc)", .program = "program", .json = json, .node = "n@h"});
  start_required_thread("a-name-that-is-too-long", fault).join();
}

int recurse(int depth) {
  volatile char frame[4096] = {};
  return depth < 0 ? 0 : recurse(depth + 1) + frame[0];
}

TEST(CrashHandlerDeathTest, ReportsAFailedAssertionWithBuildThreadAndStack) {
  EXPECT_EXIT(
      crash_in_thread([] { MESHMQ_ASSERT(::getpid() == 0, "the reason"); }), KilledBySignal(SIGABRT),
      "9.9 .commit abc. crashed in thread a-name-that-is-: .*crash_handler_test.cpp:[0-9]+: assertion "
      "failed: .*the reason.*#[0-9]+ program.0x.*addr2line");
}

TEST(CrashHandlerDeathTest, ReportsAnUncaughtExceptionAsOneJsonLine) {
  EXPECT_EXIT(crash_in_thread([] { throw std::runtime_error("a \"b\"\xff"); }, /*json=*/true),
              KilledBySignal(SIGABRT),
              R"("level":"critical","node":"n@h",.*uncaught exception: a \\"b\\"\?\\n  #0 )"
              "[^\n]*\"}\n$");
}

TEST(CrashHandlerDeathTest, ReportsAStackOverflow) {
  EXPECT_EXIT(crash_in_thread([] { ::_exit(recurse(0)); }), KilledBySignal(SIGSEGV),
              "SIGSEGV. at address 0x.*#40 ");
}

void crash_with_blocked_stderr() {
  int ends[2];
  if (::pipe2(ends, O_NONBLOCK) != 0) return;
  while (::write(ends[1], "12345678", 8) > 0) continue;
  ::fcntl(ends[1], F_SETFL, 0);
  ::dup2(ends[1], STDERR_FILENO);
  throw std::runtime_error("nobody reads this");
}

TEST(CrashHandlerDeathTest, EndsTheProcessIfTheReportBlocks) {
  EXPECT_EXIT(crash_in_thread(crash_with_blocked_stderr), KilledBySignal(SIGABRT), "");
}

}  // namespace
}  // namespace meshmq::os
