#include "admin/context/bulk_requests.hpp"

#include <gtest/gtest.h>

#include <utility>
#include <vector>

namespace meshmq::admin {
namespace {

struct BulkRequestsTest : ::testing::Test {
  void start(std::size_t count, std::size_t bytes, bool finish_at_once = false) {
    const auto next = [=, this](BulkRequests& requests, Now) {
      if (started == count) return false;
      ++started;
      finish_at_once ? requests.begin(bytes)() : in_flight.push_back(requests.begin(bytes));
      return true;
    };
    const auto done = [this] { ++completions; };
    BulkRequests::run(jobs, "test", next, done, Now{});
  }
  void run_jobs() {
    while (!jobs.idle()) jobs.run_slice(Now{});
  }
  void finish_in_flight() {
    for (const auto& finish : std::exchange(in_flight, {})) finish();
    run_jobs();
  }

  Jobs jobs;
  std::vector<BulkRequests::Done> in_flight;
  std::size_t started = 0;
  int completions = 0;
};

TEST_F(BulkRequestsTest, WaitsWhileTooManyAreInFlight) {
  start(BulkRequests::in_flight_max + 5, 0);
  EXPECT_EQ(started, Jobs::slice_units / Budget::heavy_row);
  run_jobs();
  EXPECT_EQ(in_flight.size(), BulkRequests::in_flight_max);
  finish_in_flight();
  EXPECT_EQ(in_flight.size(), 5U);
  EXPECT_EQ(completions, 0);
  finish_in_flight();
  EXPECT_EQ(completions, 1);
}

TEST_F(BulkRequestsTest, WaitsWhileTooManyBytesAreInFlight) {
  start(4, BulkRequests::in_flight_bytes_max / 2);
  EXPECT_EQ(started, 1U);
  run_jobs();
  EXPECT_EQ(started, 2U);
  finish_in_flight();
  finish_in_flight();
  EXPECT_EQ(completions, 1);
}

TEST_F(BulkRequestsTest, AFewImmediateRequestsNeedNoJob) {
  start(3, 0, /*finish_at_once=*/true);
  EXPECT_TRUE(jobs.idle());
  EXPECT_EQ(completions, 1);
}

}  // namespace
}  // namespace meshmq::admin
