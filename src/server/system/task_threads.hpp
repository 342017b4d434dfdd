#pragma once
// Named threads that run tasks from one queue. Asio's thread_pool cannot name its threads.

#include <pthread.h>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <cstddef>
#include <ctime>
#include <string>
#include <utility>
#include <vector>

#include "os/thread.hpp"

namespace meshmq::server {

/// Thread rule: one owner.
class TaskThreads {
 public:
  TaskThreads(const std::string& name, std::size_t count) {
    while (threads_.size() < count)
      threads_.push_back(os::start_required_thread(name, [this] { io_.run(); }));
  }
  ~TaskThreads() { stop(); }

  template <class Task>
  void post(Task task) {
    boost::asio::post(io_, std::move(task));
  }
  /// The share of these threads in the CPU time of the process so far.
  double cpu_share() {
    double seconds = 0;
    for (std::thread& thread : threads_) {
      if (clockid_t id{}; ::pthread_getcpuclockid(thread.native_handle(), &id) == 0)
        seconds += seconds_of(id);
    }
    return seconds == 0 ? 0 : seconds / seconds_of(CLOCK_PROCESS_CPUTIME_ID);
  }
  /// Waits for all tasks, and ends the threads.
  void drain() {
    keep_running_.reset();
    for (std::thread& thread : std::exchange(threads_, {})) thread.join();
  }
  /// Ends the threads; tasks that have not begun are dropped.
  void stop() {
    io_.stop();
    drain();
  }

 private:
  static double seconds_of(clockid_t id) {
    timespec used{};
    ::clock_gettime(id, &used);
    return static_cast<double>(used.tv_sec) + static_cast<double>(used.tv_nsec) / 1e9;
  }

  boost::asio::io_context io_;
  boost::asio::executor_work_guard<boost::asio::io_context::executor_type> keep_running_{io_.get_executor()};
  std::vector<std::thread> threads_;
};

}  // namespace meshmq::server
