#include "net/io/thread_priority.hpp"

#include <gtest/gtest.h>
#include <sched.h>
#include <sys/resource.h>

#include <thread>

namespace meshmq::net {
namespace {

TEST(ThreadPriority, AThreadThatGivesWayKeepsItsNiceValue) {
  if (::sched_getscheduler(0) != SCHED_OTHER) GTEST_SKIP() << "the tests run under a policy of their own";
  std::thread([] {
    ASSERT_EQ(::setpriority(PRIO_PROCESS, 0, 19), 0);
    give_way_to_workers();
    EXPECT_EQ(::sched_getscheduler(0), SCHED_BATCH);
    EXPECT_EQ(::getpriority(PRIO_PROCESS, 0), 19);
  }).join();
  EXPECT_EQ(::sched_getscheduler(0), SCHED_OTHER);
}

TEST(ThreadPriority, ThePolicyOfAnOperatorStays) {
  std::thread([] {
    const sched_param none{};
    ASSERT_EQ(::sched_setscheduler(0, SCHED_IDLE, &none), 0);
    give_way_to_workers();
    EXPECT_EQ(::sched_getscheduler(0), SCHED_IDLE);
  }).join();
}

}  // namespace
}  // namespace meshmq::net
