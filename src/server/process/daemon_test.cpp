#include "server/process/daemon.hpp"

#include <gtest/gtest.h>

#include <cstdlib>
#include <thread>

namespace meshmq::server {
namespace {

/// The child needs four seconds, and its parent waits for two.
Result<std::string> start_slow_daemon(bool reports_progress) {
  return daemonise("/dev/null", std::chrono::seconds(2), [&](ReadyPipe& parent) -> int {
    for (int step = 0; step < 40; ++step) {
      if (reports_progress) parent.progress();
      std::this_thread::sleep_for(std::chrono::milliseconds(100));
    }
    parent.ready("a warning");
    std::_Exit(0);
  });
}

TEST(Daemon, OnlyProgressExtendsTheWaitOfTheParent) {
  EXPECT_FALSE(start_slow_daemon(false));
  EXPECT_EQ(start_slow_daemon(true).value_or("failed"), "a warning");
}

}  // namespace
}  // namespace meshmq::server
