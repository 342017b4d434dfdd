// What a crash report contains if a part of the process or of the machine hangs.

#include <gtest/gtest.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <future>

#include "os/crash_handler.hpp"
#include "os/thread.hpp"

namespace meshmq::os {
namespace {

void install_without_core(const CrashOptions& options) {
  const rlimit no_core{0, 0};
  ::setrlimit(RLIMIT_CORE, &no_core);
  install_crash_handler(options);
}

TEST(CrashOrderDeathTest, PrintsTheCauseIfTheDiskHangs) {
  // Opening a FIFO waits for a reader.
  const std::string fifo = ::testing::TempDir() + "meshmq-crash-" + std::to_string(::getpid());
  ASSERT_EQ(::mkfifo(fifo.c_str(), 0600), 0);
  EXPECT_EXIT((install_without_core({.report_file = fifo}), std::abort()), ::testing::KilledBySignal(SIGABRT),
              "crashed in thread control: fatal signal 6 .SIGABRT.\n$");
  ::unlink(fifo.c_str());
}

/// The depth tells this thread's trace from that of the main thread.
int stall_at_depth(int depth, std::promise<void>& stalled) {
  volatile int frame = 0;
  if (depth > 0) return stall_at_depth(depth - 1, stalled) + frame;
  stalled.set_value();
  return ::pause();
}

void stall_a_thread() {
  install_without_core({});
  static std::promise<void> stalled;
  auto done = stalled.get_future();
  start_required_thread("stuck", [] { stall_at_depth(100, stalled); }).detach();
  done.wait();
  set_stalled_thread("stuck");
}

TEST(CrashOrderDeathTest, AnAbortOfTheProcessTracesTheStalledThread) {
  EXPECT_EXIT((stall_a_thread(), ::kill(::getpid(), SIGABRT)), ::testing::KilledBySignal(SIGABRT),
              "in thread stuck: [^\n]*stalled\n  #0 .*#40 ");
}

TEST(CrashOrderDeathTest, AThreadThatHasRecoveredIsNotReported) {
  EXPECT_EXIT((stall_a_thread(), set_stalled_thread(""), ::kill(::getpid(), SIGABRT)),
              ::testing::KilledBySignal(SIGABRT), "in thread control: ");
}

TEST(CrashOrderDeathTest, AnotherThreadsOwnCrashIsNotBlamedOnTheStalledOne) {
  EXPECT_EXIT((stall_a_thread(), std::abort()), ::testing::KilledBySignal(SIGABRT), "in thread control: ");
}

}  // namespace
}  // namespace meshmq::os
