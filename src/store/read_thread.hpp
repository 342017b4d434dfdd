#pragma once
// The thread that reads the pages of queues, so that draining and committing use two cores.

#include <condition_variable>
#include <deque>
#include <functional>
#include <mutex>
#include <thread>

namespace meshmq::store {

/// It starts with its first job; without a thread, jobs run in the caller. Thread rule: one owner.
class ReadThread {
 public:
  /// Finishes the remaining jobs.
  ~ReadThread();

  /// Jobs run in order.
  void post(std::function<void()> job);
  /// Until all jobs have run and have been destroyed.
  void wait();

 private:
  void run();

  std::mutex mutex_;
  std::condition_variable changed_;
  std::deque<std::function<void()>> jobs_;  ///< the first one may be running
  bool stopping_ = false;
  std::thread thread_;
};

}  // namespace meshmq::store
