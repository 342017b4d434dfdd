#include "net/loop/worker_thread.hpp"

#include <gtest/gtest.h>
#include <pthread.h>
#include <sys/eventfd.h>

#include <atomic>
#include <chrono>
#include <future>
#include <memory>
#include <stdexcept>
#include <string>
#include <thread>
#include <vector>

#include "base/large_block_cache.hpp"
#include "net/io/unique_fd.hpp"
#include "net/loop/forward_transport.hpp"
#include "net/testing/raw_client.hpp"
#include "net/testing/test_node.hpp"
#include "node/worker.hpp"

namespace meshmq::net {
namespace {

using testing::payload_of;
using testing::pingreq_packet;
using testing::publish_packet;
using testing::RawClient;
using testing::TestNode;
using testing::TestNodeOptions;

/// A client whose home is the given worker, under a name that begins with `stem`.
RawClient client_of_worker(TestNode& node, std::size_t worker, const std::string& stem) {
  for (int i = 0;; ++i) {
    const auto before = node.worker(worker).stats().connections;
    RawClient client(node.port());
    EXPECT_EQ(client.connect(stem + std::to_string(i)), 0);
    if (TestNode::eventually([&] {
          std::size_t all = 0;
          for (WorkerThread* w : node.workers()) all += w->stats().connections;
          return all == node.listener().stats().connections;
        }) &&
        node.worker(worker).stats().connections == before + 1) {
      return client;
    }
    client.send(testing::disconnect_packet());
    client.closed_by_peer();
    TestNode::eventually([&] { return node.listener().stats().connections == node.connections(); });
  }
}

/// Workers change their thread as often as they can.
constexpr SharingLimits restless{.spread_percent = 0,
                                 .spread_window_us = 500,
                                 .spread_cpu_percent = 0,
                                 .share_percent = UINT64_MAX,
                                 .share_window_us = 500,
                                 .pair_percent = 100};

/// The thread that serves a worker; it is kept busy for `work`.
std::thread::id thread_of(WorkerThread& worker, Duration work = {}) {
  std::promise<std::thread::id> promise;
  auto id = promise.get_future();
  worker.post([work, promise = std::move(promise)](WorkerScope&) mutable {
    promise.set_value(std::this_thread::get_id());
    std::this_thread::sleep_for(work);
  });
  return id.get();
}

TEST(WorkerThread, KeepsTheBlockOfALargeMessageForAWhile) {
  TestNode node(TestNodeOptions{});
  const auto kept_behind_message = [&](std::size_t payload_bytes) {
    std::promise<std::size_t> promise;
    auto kept = promise.get_future();
    node.worker(0).post([payload_bytes, promise = std::move(promise)](WorkerScope&) mutable {
      mqtt::Message::make({.topic = "t", .payload = std::string(payload_bytes, 'x')});
      promise.set_value(LargeBlockCache::kept_bytes());
    });
    return kept.get();
  };
  EXPECT_GE(kept_behind_message(3'000'000), 3'000'000U);
  EXPECT_TRUE(TestNode::eventually([&] { return kept_behind_message(100) == 0; }));
}

TEST(WorkerThread, WorkersShareAThreadOnlyWhileTheLoadIsSmall) {
  TestNodeOptions options;
  options.workers = 2;
  options.sharing.spread_cpu_percent = 0;
  TestNode node(options);
  const std::thread::id first = thread_of(node.worker(0));
  const auto shared = [&] { return thread_of(node.worker(1)) == first; };
  EXPECT_TRUE(TestNode::eventually(shared));
  EXPECT_TRUE(TestNode::eventually([&] { return thread_of(node.worker(1), Duration(50)) != first; }));
  EXPECT_TRUE(TestNode::eventually(shared));
  node.worker(1).stop();
  EXPECT_EQ(thread_of(node.worker(0)), first) << "a guest stops without its host";
}

TEST(WorkerThread, RunsTasksOnItsOwnThreadInOrder) {
  TestNode node;
  std::atomic<int> done{0};
  std::string name;
  bool in_order = true;
  for (int i = 0; i < 100; ++i) {
    node.worker(0).post([&, i, owned = std::make_unique<int>(i)](WorkerScope& scope) {
      char buffer[16] = "";
      pthread_getname_np(pthread_self(), buffer, sizeof buffer);
      name = buffer;
      in_order = in_order && done == *owned && i == *owned && scope.now().wall > 0;
      ++done;
    });
  }
  ASSERT_TRUE(TestNode::eventually([&] { return done == 100; }));
  EXPECT_EQ(name, "worker-0");
  EXPECT_TRUE(in_order);
}

TEST(WorkerThread, SleepsWhenNothingHappens) {
  TestNodeOptions options;
  options.workers = 2;
  TestNode node(options);
  RawClient client(node.port());
  ASSERT_EQ(client.connect("quiet"), 0);
  std::this_thread::sleep_for(std::chrono::milliseconds(50));
  const auto all_turns = [&] { return node.worker(0).stats().turns + node.worker(1).stats().turns; };
  const auto start = std::chrono::steady_clock::now();
  const auto before = all_turns();
  std::this_thread::sleep_for(std::chrono::seconds(1));
  const auto turns = all_turns() - before;
  const auto ticks = (std::chrono::steady_clock::now() - start) / options.node.broker.tick_interval;
  EXPECT_LE(turns, static_cast<std::uint64_t>(2 * ticks + 4)) << "each worker ticks, and no more";
}

TEST(WorkerThread, MessagesToAnotherWorkerStayInOrderAndNoneIsLostWhenItsMailboxIsFull) {
  TestNodeOptions options;
  options.workers = 2;
  options.mailbox.messages_max = 50;
  options.sharing = restless;
  options.node.broker.output_bytes_max = 64 * 1024 * 1024;
  TestNode node(options);
  RawClient subscriber = client_of_worker(node, 1, "sub-");
  ASSERT_TRUE(subscriber.subscribe("cross"));
  RawClient publisher = client_of_worker(node, 0, "pub-");
  constexpr int count = 30'000;
  std::thread sending([&] {
    std::string bytes;
    for (int i = 0; i < count; ++i) bytes += publish_packet("cross", std::to_string(i));
    publisher.send(bytes + pingreq_packet());
  });
  for (int i = 0; i < count; ++i) {
    const auto packet = subscriber.receive();
    ASSERT_TRUE(packet) << i;
    ASSERT_EQ(payload_of(*packet), std::to_string(i));
  }
  const auto answer = publisher.receive();
  sending.join();
  ASSERT_TRUE(answer) << "the publisher was let go on";
  EXPECT_EQ(answer->type, 13);
  EXPECT_EQ(node.worker(1).stats().mailbox_messages, 0U);
}

TEST(WorkerThread, AllWorkersPublishToEachOtherAtOnce) {
  constexpr std::uint16_t workers = 3;
  constexpr int each = 2000;
  TestNodeOptions options;
  options.workers = workers;
  options.mailbox.messages_max = 20;
  options.sharing = restless;
  options.node.broker.output_bytes_max = 64 * 1024 * 1024;
  TestNode node(options);
  std::vector<RawClient> clients;
  for (std::uint16_t i = 0; i < workers; ++i) {
    clients.push_back(client_of_worker(node, i, "all" + std::to_string(i) + "-"));
    ASSERT_TRUE(clients.back().subscribe("everybody"));
  }
  std::vector<std::thread> threads;
  for (RawClient& client : clients) {
    threads.emplace_back([&client] {
      std::thread sending([&client] {
        for (int i = 0; i < each; ++i) client.send(publish_packet("everybody", std::to_string(i)));
      });
      int received = 0;
      while (received < each * workers && client.receive()) ++received;
      sending.join();
      EXPECT_EQ(received, each * workers);
    });
  }
  for (std::thread& thread : threads) thread.join();
}

TEST(WorkerThread, StopsInTheMiddleOfTraffic) {
  for (int round = 0; round < 5; ++round) {
    TestNodeOptions options;
    options.workers = 3;
    options.mailbox.messages_max = 20;
    options.sharing = restless;
    auto node = std::make_unique<TestNode>(options);
    const std::uint16_t port = node->port();
    std::atomic<bool> over{false};
    std::vector<std::thread> threads;
    for (int t = 0; t < 3; ++t) {
      threads.emplace_back([&, t] {
        for (int i = 0; !over; ++i) {
          try {
            RawClient client(port);
            if (client.connect("busy-" + std::to_string(t) + "-" + std::to_string(i % 5)) != 0) continue;
            client.send(testing::subscribe_packet(1, "all/#", 0));
            for (int k = 0; k < 200; ++k) client.send(publish_packet("all/" + std::to_string(k), "x"));
            client.receive(10);
          } catch (const std::runtime_error&) {
            return;
          }
        }
      });
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(60));
    node.reset();
    over = true;
    for (std::thread& thread : threads) thread.join();
  }
}

// ---------------------------------------------------------------- forwarding links

/// A link that counts what is sent, until the test breaks it.
class FakeLink final : public ForwardLink {
 public:
  struct Record {
    std::atomic<int> sent{0};
    std::atomic<int> made{0};
    std::atomic<int> broken{0};  ///< so many of the first ones
    std::atomic<int> destroyed{0};
  };

  explicit FakeLink(Record& record) : record_(record), number_(++record.made) {}
  ~FakeLink() override { ++record_.destroyed; }
  int descriptor() const override { return silent_.get(); }
  bool broken() const override { return number_ <= record_.broken; }
  std::size_t queued() const override { return 0; }
  void read(Now, const Receiver&) override {}
  void send(Gathered, Now) override { ++record_.sent; }
  void write() override {}
  Duration tick(Now) override { return Duration(10); }

 private:
  Record& record_;
  int number_;
  UniqueFd silent_{::eventfd(0, EFD_CLOEXEC)};
};

TEST(WorkerThread, DialsAPeerGreetsItAndDialsAgainWhenTheLinkIsLost) {
  TestNodeOptions options;
  options.node.redial_min = std::chrono::milliseconds(20);
  options.node.redial_max = std::chrono::milliseconds(40);
  options.node.broker.tick_interval = std::chrono::milliseconds(10);
  FakeLink::Record record;
  std::atomic<int> dials{0};
  TestNode node(options);
  node.transport().on_dial = [&](WorkerThread& worker, cluster::Slot slot, const std::string& name) {
    EXPECT_EQ(name, "peer@host");
    if (++dials == 1) return worker.forward_failed(slot);
    worker.forward_connected(slot, std::make_unique<FakeLink>(record));
  };
  node.worker(0).send(node::PeerUp{.slot = cluster::Slot(5), .node = "peer@host", .incarnation = 1});
  const auto greeted = [&](int times) { return TestNode::eventually([&] { return record.sent >= times; }); };
  ASSERT_TRUE(greeted(1));
  EXPECT_EQ(dials, 2) << "a failed dial is tried again";
  TestNode::eventually([&] { return node.worker(0).stats().links == 1; });
  record.broken = 1;
  ASSERT_TRUE(greeted(2));
  EXPECT_EQ(record.destroyed, 1);
  EXPECT_EQ(record.made, 2);
  node.worker(0).send(node::PeerDown{cluster::Slot(5)});
  EXPECT_TRUE(TestNode::eventually([&] { return record.destroyed == 2; }))
      << "a link to a node that is down is closed";
}

}  // namespace
}  // namespace meshmq::net
