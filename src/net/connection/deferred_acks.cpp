#include "net/connection/deferred_acks.hpp"

#include <utility>

namespace meshmq::net {

DeferredAcks::DeferredAcks(Poller& poller, Poller::Handler on_ready, std::function<void()> on_due)
    : poller_(poller),
      on_ready_(std::move(on_ready)),
      on_due_(std::move(on_due)),
      set_watcher_(poller, [this](std::uint32_t, Readiness) { on_due_(); }) {}

void DeferredAcks::note_read(TimePoint now) {
  rate_.note_read(now);
  if (active_ || !rate_.high()) return;
  if (set_ == nullptr) set_ = std::make_unique<Set>(on_ready_);
  if (set_->poller.error() != 0) set_.reset();
  // A node that is short of descriptors goes without, and tries again later.
  active_ = set_ != nullptr && set_waking(false);
  if (active_) return set_timer();
  rate_ = {};
}

std::size_t DeferredAcks::poll(TimePoint now) {
  polled_at_ = now;
  set_->poller.collect(Poller::Sleep::no);
  std::size_t count = 0;
  for (; set_->poller.has_events(); ++count) set_->poller.handle_next();
  return count;
}

/// A set is never writable. It stays registered, because the kernel walks all its sockets when it is added.
bool DeferredAcks::set_waking(bool wakes) {
  return set_watcher_.watch(set_->poller.descriptor(), 0, set_->watched, {.read = wakes, .write = !wakes});
}

void DeferredAcks::set_timer() {
  poller_.on_beat(longest, [this] {
    on_due_();
    rate_.pass_time(polled_at_);
    active_ = rate_.high() || !set_waking(true);
    if (active_) set_timer();
  });
}

}  // namespace meshmq::net
