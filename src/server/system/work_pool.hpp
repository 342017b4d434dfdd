#pragma once
// Threads for work that takes too long for the control thread, such as hashing passwords.

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <cstddef>
#include <functional>
#include <utility>
#include <vector>

#include "net/io/mailbox.hpp"
#include "net/io/thread_priority.hpp"
#include "server/system/task_threads.hpp"

namespace meshmq::server {

/// Its queue is bounded by the callers (auth.max_pending).
/// Thread rule: used by the control thread, whose loop is `io`.
class WorkPool {
 public:
  WorkPool(boost::asio::io_context& io, std::size_t threads, const std::string& name = "password-hash")
      : io_(io), pool_(name, threads) {}

  /// Runs `work` on some thread, then `done` on the control thread. Not after stop().
  template <class Work, class Done>
  void run(Work work, Done done) {
    pool_.post([this, work = std::move(work), done = std::move(done)]() mutable {
      net::give_way_to_workers();
      work();
      boost::asio::post(io_, std::move(done));
    });
  }
  /// Like run(), but `done` may also be called earlier, by finish_checks().
  template <class Work>
  void run_check(Work work, std::function<void()> done) {
    auto check = [this, work = std::move(work), done = std::move(done)]() mutable {
      work();
      checked_.put(std::move(done));
    };
    run(std::move(check), [this] { finish_checks(); });
  }
  /// Each finished password check starts the next, so a long step of the control thread calls this to keep
  /// the threads busy. Returns whether there were any.
  bool finish_checks() {
    if (!checked_.waiting()) return false;
    std::vector<std::function<void()>> finished;
    checked_.take(finished);
    for (const auto& done : finished) done();
    return true;
  }
  double cpu_share() { return pool_.cpu_share(); }
  /// Stops the threads; work that has not begun is dropped.
  void stop() { pool_.stop(); }

 private:
  boost::asio::io_context& io_;
  net::Mailbox<std::function<void()>> checked_;
  TaskThreads pool_;
};

}  // namespace meshmq::server
