#include "server/system/work_pool.hpp"

#include <gtest/gtest.h>

#include <future>

namespace meshmq::server {
namespace {

TEST(WorkPool, ACheckFinishesOnceAndNeedNotWaitForTheEventLoop) {
  boost::asio::io_context io;
  std::promise<void> checked;
  WorkPool pool(io, 1);
  std::string order;
  pool.run([] {}, [&] { order += "other "; });
  pool.run_check([] {}, [&] { order += "check "; });
  pool.run([&] { checked.set_value(); }, [] {});
  checked.get_future().wait();
  EXPECT_TRUE(pool.finish_checks());
  io.poll();
  EXPECT_EQ(order, "check other ");
}

}  // namespace
}  // namespace meshmq::server
