#include "net/io/poller.hpp"

#include <sys/eventfd.h>
#include <sys/timerfd.h>

#include <algorithm>
#include <cerrno>
#include <utility>

#include "net/io/clock.hpp"

namespace meshmq::net {

namespace {

constexpr unsigned tag_bits = 32;

epoll_event event_for(std::uint64_t watcher, std::uint32_t tag, std::uint32_t events) {
  return {.events = events, .data = {.u64 = watcher << tag_bits | tag}};
}

}  // namespace

Poller::Watcher::Watcher(Poller& poller, Handler handler) : poller_(poller), handler_(std::move(handler)) {
  std::vector<Watcher*>& all = poller.watchers_;
  index_ = static_cast<std::size_t>(std::find(all.begin(), all.end(), nullptr) - all.begin());
  if (index_ == all.size()) all.emplace_back();
  all[index_] = this;
}

bool Poller::Watcher::watch(int fd, std::uint32_t tag, Readiness& watched, Readiness wanted) {
  if (watched == wanted) return true;
  int operation = watched == Readiness{} ? EPOLL_CTL_ADD : EPOLL_CTL_MOD;
  // A broken socket is reported as long as it is in the set, whatever it is watched for.
  if (wanted == Readiness{}) operation = EPOLL_CTL_DEL;
  epoll_event event = event_for(index_, tag, (wanted.read ? +EPOLLIN : 0U) | (wanted.write ? +EPOLLOUT : 0U));
  if (::epoll_ctl(poller_.descriptor(), operation, fd, &event) != 0) return false;
  watched = wanted;
  return true;
}

Poller::Poller()
    : epoll_(::epoll_create1(EPOLL_CLOEXEC)),
      bell_(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)),
      timer_(::timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC | TFD_NONBLOCK)),
      own_(*this, [this](std::uint32_t tag, Readiness) {
        if (tag == timer_tag) sound_alarms();
      }) {
  // Edge-triggered, so that neither has to be read.
  const auto add = [this](const UniqueFd& fd, OwnTag tag) {
    epoll_event event = event_for(own_.index_, tag, EPOLLIN | EPOLLET);
    return fd && ::epoll_ctl(descriptor(), EPOLL_CTL_ADD, fd.get(), &event) == 0;
  };
  if (!epoll_ || !add(bell_, bell_tag) || !add(timer_, timer_tag)) error_ = errno;
}

void Poller::collect(Sleep sleep) {
  if (has_events()) return;
  const int count = ::epoll_wait(descriptor(), events_.data(), events_max, sleep == Sleep::yes ? -1 : 0);
  next_ = 0;
  count_ = static_cast<std::size_t>(std::max(count, 0));
}

void Poller::handle_next() {
  const epoll_event event = events_[next_++];
  const Watcher* watcher = watchers_[event.data.u64 >> tag_bits];
  if (watcher == nullptr) return;
  const auto has = [&](std::uint32_t bit) { return (event.events & (bit | EPOLLERR | EPOLLHUP)) != 0; };
  watcher->handler_(static_cast<std::uint32_t>(event.data.u64), {has(EPOLLIN), has(EPOLLOUT)});
}

void Poller::wake() {
  ::eventfd_write(bell_.get(), 1);
}

// ---------------------------------------------------------------- alarms

void Poller::after(Duration wait, std::function<void()> alarm) {
  at(read_clock().mono + wait, std::move(alarm));
}

void Poller::on_beat(Duration interval, std::function<void()> alarm) {
  at(next_beat(interval), std::move(alarm));
}

void Poller::at(TimePoint time, std::function<void()> alarm) {
  const auto added = alarms_.emplace(time, std::move(alarm));
  if (added == alarms_.begin()) set_timer();
}

void Poller::set_timer() {
  if (alarms_.empty()) return;
  // The time is relative, because libfaketime shifts absolute ones of the monotonic clock too.
  const std::int64_t due_us = alarms_.begin()->first.time_since_epoch().count() * 1000;
  const std::int64_t us = std::max<std::int64_t>(due_us - static_cast<std::int64_t>(monotonic_us()), 1);
  const itimerspec when{.it_interval = {},
                        .it_value = {.tv_sec = us / 1'000'000, .tv_nsec = us % 1'000'000 * 1000}};
  ::timerfd_settime(timer_.get(), 0, &when, nullptr);
}

void Poller::sound_alarms() {
  const TimePoint now = read_clock().mono;
  while (!alarms_.empty() && alarms_.begin()->first <= now) alarms_.extract(alarms_.begin()).mapped()();
  set_timer();
}

}  // namespace meshmq::net
