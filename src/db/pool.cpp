#include "db/pool.hpp"

#include <pthread.h>

#include <csignal>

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
  const std::lock_guard lock(mutex_);
  queue_.emplace(id, std::move(job));
  if (queue_.size() > idle_ && threads_.size() < options_.pool) threads_.emplace_back([this] { serve(); });
  changed_.notify_one();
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
  sigset_t signals;
  sigfillset(&signals);
  pthread_sigmask(SIG_SETMASK, &signals, nullptr);
  pthread_setname_np(pthread_self(), (options_.user + "-" + options_.name).c_str());
  Sockets sockets(options_.tls, tls_.get(), stop_);
  CachedConnection cached;
  while (const auto job = next_job()) {
    // A library's farewell to the server gets no time.
    sockets.set_deadline({});
    if (cached.generation != generation_) cached.connection.reset();
    sockets.set_deadline(Sockets::Clock::now() + options_.timeout);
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
    result = cached.connection->open();
  }
  if (result) result = job.work(*cached.connection);
  if (!result && result.error().code != Errc::invalid_argument) cached.connection.reset();
  return result;
}

}  // namespace meshmq::db
