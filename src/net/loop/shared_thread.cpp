#include "net/loop/shared_thread.hpp"

#include <utility>

#include "base/block_cache.hpp"
#include "base/large_block_cache.hpp"
#include "net/io/clock.hpp"
#include "net/loop/worker_loop.hpp"

namespace meshmq::net {

namespace {

thread_local SharedThread* running_here = nullptr;

}  // namespace

SharedThread::SharedThread(const std::vector<WorkerLoop*>& loops, const SharingLimits& limits)
    : host_(*loops.front()),
      watcher_(host_.poller(),
               [this](std::uint32_t worker, Readiness) {
                 if (worker >= seats_.size()) return;
                 seats_[worker].has_events = true;
                 rouse(seats_[worker]);
               }),
      gauge_(limits, monotonic_us()) {
  for (WorkerLoop* loop : loops) seats_.push_back({loop});
}

void SharedThread::run() {
  running_here = this;
  while (!host_.stopping()) {
    if (awake_.empty()) host_.rest(moderation_);
    host_.poller().collect(Poller::Sleep{awake_.empty() && host_.prepare_to_sleep()});
    host_.take_turn(moderation_);
    balance(host_);
    if (loans_.waiting()) seat_lent_loops();
    if (!awake_.empty()) serve_lent_loops();
  }
  loans_.close();
  for (Seat& seat : seats_) give_back(seat);
  running_here = nullptr;
}

bool SharedThread::rouse_here(const WorkerLoop& loop) {
  if (running_here == nullptr) return false;
  Seat& seat = running_here->seats_[loop.index().value];
  if (!seat.loan) return false;
  running_here->rouse(seat);
  return true;
}

void SharedThread::rouse(Seat& seat) {
  if (!std::exchange(seat.awake, true)) awake_.push_back(&seat);
}

/// One turn for each guest that has something to do.
void SharedThread::serve_lent_loops() {
  std::swap(awake_, serving_);
  for (Seat* seat : serving_) {
    seat->awake = false;
    if (!seat->loan) continue;
    WorkerLoop& loop = *seat->loop;
    if (std::exchange(seat->has_events, false)) loop.poller().collect(Poller::Sleep::no);
    loop.take_turn(moderation_);
    if (loop.stopping()) {
      give_back(*seat);
      continue;
    }
    if (!loop.prepare_to_sleep()) rouse(*seat);
    balance(loop);
  }
  serving_.clear();
}

// ---------------------------------------------------------------- coming and going

void SharedThread::balance(const WorkerLoop& served) {
  if (!gauge_.is_due(served.turn_ended_us())) return;
  LoadGauge::Reading reading{.now_us = served.turn_ended_us(), .cpu_us = thread_cpu_us()};
  for (const Seat& seat : seats_) {
    const WorkerThreadStats stats = seat.loop->stats();
    reading.busy_us += stats.busy_us;
    reading.solo_us.push_back(stats.solo_us);
    reading.connections += stats.connections;
  }
  const bool shared = gauge_.shares();
  gauge_.judge(std::move(reading));
  if (gauge_.shares() == shared) return;
  for (std::size_t i = 1; i < seats_.size(); ++i) {
    const auto worker = static_cast<std::uint16_t>(i);
    shared ? give_back(seats_[i]) : seats_[i].loop->between_turns([this, worker] { lend(worker); });
  }
}

void SharedThread::lend(std::uint16_t worker) {
  std::promise<void> promise;
  const std::future<void> back = promise.get_future();
  loans_.put({worker, std::move(promise)});
  host_.poller().wake();
  BlockCache::trim();
  LargeBlockCache::trim();
  back.wait();
}

void SharedThread::seat_lent_loops() {
  std::vector<Loan> loans;
  loans_.take(loans);
  // The load may have risen since they were invited.
  if (!gauge_.shares()) return;
  for (Loan& loan : loans) {
    Seat& seat = seats_[loan.worker];
    if (!watcher_.watch(seat.loop->poller().descriptor(), loan.worker, seat.watched, {.read = true}))
      continue;
    seat.loan = std::move(loan);
    rouse(seat);
  }
}

void SharedThread::give_back(Seat& seat) {
  if (!seat.loan) return;
  watcher_.watch(seat.loop->poller().descriptor(), seat.loan->worker, seat.watched, {});
  seat.loan.reset();
}

}  // namespace meshmq::net
