#include "net/io/socket_batch.hpp"

#include <gtest/gtest.h>
#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <future>
#include <string>
#include <vector>

namespace meshmq::net {
namespace {

/// With an io_uring, and without.
class SocketBatchTest : public ::testing::TestWithParam<bool> {
 protected:
  void SetUp() override {
    const bool has_ring = std::async(std::launch::async, &SocketBatch::has_ring, &batch).get();
    if (GetParam() && !has_ring) GTEST_SKIP() << "this kernel does not allow io_uring";
    for (std::size_t i = 0; i < SocketBatch::calls_max; ++i) {
      std::array<int, 2> ends{};
      ASSERT_EQ(::socketpair(AF_UNIX, SOCK_STREAM, 0, ends.data()), 0);
      near.emplace_back(ends[0]);
      far.emplace_back(ends[1]);
    }
  }
  void add_send(const UniqueFd& fd, std::string front, std::string back = {}) {
    const std::array<iovec, 2> parts{{{front.data(), front.size()}, {back.data(), back.size()}}};
    batch.add_send(fd.get(), parts);
  }
  /// A thread of its own touches the ring, whose end would interrupt the calls of later tests.
  std::span<const SocketCall> run() {
    return std::async(std::launch::async, &SocketBatch::run, &batch).get();
  }
  std::vector<int> results() {
    std::vector<int> all;
    for (const SocketCall& call : run()) all.push_back(call.result);
    return all;
  }

  SocketBatch batch{GetParam()};
  std::vector<UniqueFd> near;
  std::vector<UniqueFd> far;
};

TEST_P(SocketBatchTest, EachSocketGetsItsOwnBytesInBatchAfterBatch) {
  for (std::size_t count = 1; count <= SocketBatch::calls_max; ++count) {
    const std::string filling(SocketBatch::call_bytes_max - count - 2, 'x');
    for (std::size_t i = 0; i < count; ++i) add_send(near[i], std::to_string(i), filling);
    run();
    for (std::size_t i = 0; i < count; ++i) batch.add_receive(far[i].get());
    const auto reads = run();
    ASSERT_EQ(reads.size(), count);
    for (std::size_t i = 0; i < count; ++i) {
      ASSERT_GT(reads[i].result, 0);
      ASSERT_EQ(std::string(reads[i].bytes.data(), reads[i].result), std::to_string(i) + filling);
    }
  }
}

TEST_P(SocketBatchTest, ReadsDoNotWaitAndOneThatFailsHindersNoOther) {
  far[1] = UniqueFd();
  ASSERT_EQ(::send(far[2].get(), "abc", 3, 0), 3);
  for (const int fd : {near[0].get(), -1, near[1].get(), near[2].get()}) batch.add_receive(fd);
  EXPECT_EQ(results(), (std::vector<int>{-EAGAIN, -EBADF, 0, 3}));
}

TEST_P(SocketBatchTest, WritesDoNotWaitAndRaiseNoSignal) {
  const std::string filling(1000, 'x');
  while (::send(near[0].get(), filling.data(), filling.size(), MSG_DONTWAIT) > 0) continue;
  far[1] = UniqueFd();
  for (std::size_t i = 0; i < 4; ++i) add_send(near[i], "abc");
  EXPECT_EQ(results(), (std::vector<int>{-EAGAIN, -EPIPE, 3, 3}));
}

INSTANTIATE_TEST_SUITE_P(Ring, SocketBatchTest, ::testing::Bool());

}  // namespace
}  // namespace meshmq::net
