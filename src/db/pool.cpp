#include "db/pool.hpp"

#include <utility>

#include "os/thread.hpp"

namespace meshmq::db {

Pool::~Pool() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  changed_.notify_all();
  stop_.raise();
  for (std::thread& thread : threads_) thread.join();
}

void Pool::submit(std::uint64_t id, Job job) {
  std::unique_lock lock(mutex_);
  if (queue_.size() >= idle_ && threads_.size() < options_.pool) {
    if (const auto added = add_thread(); !added && threads_.empty()) {
      lock.unlock();
      return job.done(added);
    }
  }
  queue_.emplace(id, std::move(job));
  changed_.notify_one();
}

Result<void> Pool::add_thread() {
  auto thread = os::start_thread(options_.user + "-" + options_.name, [this] { serve(); });
  const bool was_short = std::exchange(short_of_threads_, !thread);
  if (thread) {
    threads_.push_back(std::move(*thread));
    return {};
  }
  if (!was_short)
    log_.warning("The {} pool has only {} of {} connections: {}", options_.name, threads_.size(),
                 options_.pool, thread.error().message);
  return error_of(thread);
}

void Pool::cancel(std::uint64_t id) {
  const std::lock_guard lock(mutex_);
  queue_.erase(id);
}

std::optional<Pool::Job> Pool::next_job() {
  std::unique_lock lock(mutex_);
  ++idle_;
  changed_.wait(lock, [this] { return stopping_ || !queue_.empty(); });
  --idle_;
  if (stopping_) return std::nullopt;
  return std::move(queue_.extract(queue_.begin()).mapped());
}

void Pool::serve() {
  Sockets sockets(options_.tls, tls_.get(), stop_, hints_);
  CachedConnection cached;
  while (const auto job = next_job()) {
    // A library's farewell to the server gets no time.
    sockets.set_deadline({});
    if (cached.generation != generation_ || job->skipped_servers != 0) cached.connection.reset();
    sockets.set_deadline(Sockets::Clock::now() + options_.timeout);
    sockets.on_overdue(job->overdue);
    const bool reused = cached.connection != nullptr;
    auto result = perform(*job, cached, sockets);
    if (reused && !cached.connection && sockets.time_left() > Duration(0))
      result = perform(*job, cached, sockets);
    if (!result && sockets.time_left() == Duration(0)) {
      ++generation_;
      result.error().code = Errc::timed_out;
    }
    job->done(result);
  }
}

Result<void> Pool::perform(const Job& job, CachedConnection& cached, Sockets& sockets) {
  Result<void> result;
  if (!cached.connection) {
    cached = {driver_.make(options_, sockets), generation_};
    cached.connection->skip_servers(job.skipped_servers);
    result = cached.connection->open();
  }
  if (result) result = job.work(*cached.connection);
  if (job.skipped_servers != 0 || (!result && result.error().code != Errc::invalid_argument))
    cached.connection.reset();
  return result;
}

}  // namespace meshmq::db
