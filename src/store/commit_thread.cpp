#include "store/commit_thread.hpp"

#include <utility>
#include "os/thread.hpp"

namespace meshmq::store {

CommitThread::CommitThread(std::unique_ptr<Database> database, CommitOptions options, Logger log)
    : database_(std::move(database)),
      options_(std::move(options)),
      log_(log),
      reserve_(options_.reserve, log),
      thread_(os::start_required_thread(options_.thread_name, [this] { run(); })) {}

CommitThread::~CommitThread() {
  stop();
}

void CommitThread::put(node::StoreBatch batch, Done done) {
  submit({std::move(batch), std::move(done)});
}

void CommitThread::read(Reader reader) {
  submit({{}, {}, std::move(reader)});
}

void CommitThread::submit(Submission submission) {
  {
    const std::lock_guard lock(mutex_);
    if (stopping_) return;
    queue_.push_back(std::move(submission));
  }
  wake_.notify_one();
}

void CommitThread::stop() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  wake_.notify_one();
  if (thread_.joinable()) thread_.join();
}

bool CommitThread::take(std::vector<Submission>& submissions) {
  std::unique_lock lock(mutex_);
  const auto ready = [this] { return stopping_ || !queue_.empty(); };
  if (unsynced_ && options_.sync == SyncPolicy::interval) {
    // The fsync is due even if no further batch arrives.
    if (!wake_.wait_for(lock, options_.sync_interval, ready)) return true;
  } else if (database_->wants_reclaim()) {
    if (!wake_.wait_for(lock, std::chrono::seconds(1), ready)) return true;
  } else {
    wake_.wait(lock, ready);
  }
  submissions.swap(queue_);
  return !submissions.empty() || !stopping_;
}

void CommitThread::run() {
  database_->start_compactions();
  std::vector<Submission> submissions;
  auto synced_at = std::chrono::steady_clock::now();
  auto resumed_at = synced_at;
  while (take(submissions)) {
    serve(submissions);
    submissions.clear();
    const auto now = std::chrono::steady_clock::now();
    database_->reclaim(now);
    if (now - resumed_at >= std::chrono::seconds(2) && database_->compaction_lacks_space()) {
      if (reserve_.release()) log_.warning("Released {} to compact on a full disk", options_.reserve);
      database_->resume_compactions();
      resumed_at = std::chrono::steady_clock::now();
    }
    if (!unsynced_ || options_.sync != SyncPolicy::interval || now - synced_at < options_.sync_interval)
      continue;
    sync_now();
    synced_at = now;
  }
  sync_now();
  // A rolling downgrade then needs no extra step: a node that has handed its sessions over has little left.
  constexpr std::uint64_t downgrade_bytes_max = 16 * 1024 * 1024;
  if (const auto converted = database_->downgrade(downgrade_bytes_max); !converted)
    log_.info("The session store keeps its format: {}", converted.error().message);
  database_.reset();
}

void CommitThread::serve(std::span<Submission> submissions) {
  while (!submissions.empty()) {
    std::size_t writes = 0;
    while (writes < submissions.size() && !submissions[writes].reader) ++writes;
    writes == 0 ? submissions.front().reader(*database_) : commit(submissions.first(writes));
    submissions = submissions.subspan(std::max<std::size_t>(writes, 1));
  }
}

void CommitThread::commit(std::span<Submission> submissions) {
  batches_.clear();
  for (Submission& submission : submissions) batches_.push_back(std::move(submission.batch));
  const Result<void> result = write();
  const std::string short_of = result ? shortage() : std::string();
  const std::uint64_t available = reserve_.available();
  for (std::size_t i = 0; i < submissions.size(); ++i) {
    node::StoreOutcome outcome{result, {}, short_of, available};
    if (!result || batches_[i].size() <= options_.returned_rows_max)
      outcome.unwritten = std::move(batches_[i]);
    if (submissions[i].done) submissions[i].done(std::move(outcome));
  }
}

Result<void> CommitThread::write() {
  const bool sync = options_.sync == SyncPolicy::every;
  Result<void> result = database_->write(batches_, sync ? Sync::yes : Sync::no);
  // Retrying all batches is safe, because writes are idempotent. The caller retries a persistent failure.
  if (!result && (is_out_of_space(result.error()) ? reserve_.release() : !write_failed_)) {
    log_retry(result.error());
    result = database_->write(batches_, sync ? Sync::yes : Sync::no);
  }
  write_failed_ = !result;
  unsynced_ = unsynced_ || (result && !sync);
  return result;
}

void CommitThread::log_retry(const Error& error) {
  const auto now = std::chrono::steady_clock::now();
  if (now < next_retry_log_ && error.code == logged_error_) return;
  next_retry_log_ = now + std::chrono::seconds(10);
  logged_error_ = error.code;
  log_.error("A disk write failed: {}. Reopening the store", error.message);
}

std::string CommitThread::shortage() {
  if (options_.reserve.empty() || reserve_.take()) return {};
  return "the disk is full: writes now use the space reserved by " + options_.reserve;
}

void CommitThread::sync_now() {
  unsynced_ = false;
  const Result<void> result = database_->sync();
  if (result) {
    sync_failed_ = false;
  } else if (!std::exchange(sync_failed_, true)) {
    log_.critical("fsync failed, so recent writes may be lost on power failure: {}", result.error().message);
  }
}

}  // namespace meshmq::store
