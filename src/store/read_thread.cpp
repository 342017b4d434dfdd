#include "store/read_thread.hpp"

#include <utility>

#include "os/thread.hpp"

namespace meshmq::store {

ReadThread::~ReadThread() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  changed_.notify_all();
  if (thread_.joinable()) thread_.join();
}

void ReadThread::post(std::function<void()> job) {
  if (!thread_.joinable()) {
    auto started = os::start_thread("journal-reader", [this] { run(); });
    if (!started) return job();
    thread_ = std::move(*started);
  }
  {
    const std::lock_guard lock(mutex_);
    jobs_.push_back(std::move(job));
  }
  changed_.notify_all();
}

void ReadThread::wait() {
  std::unique_lock lock(mutex_);
  changed_.wait(lock, [this] { return jobs_.empty(); });
}

void ReadThread::run() {
  for (std::unique_lock lock(mutex_);;) {
    changed_.wait(lock, [this] { return stopping_ || !jobs_.empty(); });
    if (jobs_.empty()) return;
    std::function<void()> job = std::move(jobs_.front());
    lock.unlock();
    std::exchange(job, nullptr)();
    lock.lock();
    jobs_.pop_front();
    changed_.notify_all();
  }
}

}  // namespace meshmq::store

#ifdef __SANITIZE_THREAD__
// RocksDB synchronizes the readers and the writer of a memtable with atomics, which ThreadSanitizer cannot
// see in a library that is not instrumented.
extern "C" [[gnu::visibility("default")]] const char* __tsan_default_suppressions() {
  return "race:librocksdb.so\n";
}
#endif
