#include "exhook/congestion_window.hpp"

#include <algorithm>

namespace meshmq::exhook {

void CongestionWindow::began(TimePoint now) {
  if (active_++ != 0) return;
  progress_at_ = now;
  probes_ = 0;
}

void CongestionWindow::ended(TimePoint sent_at, End end, TimePoint now) {
  if (sent_at < stragglers_before_) return;
  const bool was_full = active_-- >= size_;
  if (end == End::answered) {
    newest_answered_ = std::max(newest_answered_, sent_at);
    progress_at_ = now;
    probes_ = 0;
    adapt(now - sent_at, was_full, now);
  } else if (end == End::shed) {
    shedding_until_ = now + timeout_;
    size_ = std::min(size_, std::max(active_, size_ / 2) + 1);
    shrink();
  } else if (end == End::timed_out) {
    if (was_full) overloaded_until_ = now + 12 * timeout_;
    shrink();
  }
}

void CongestionWindow::adapt(Duration latency, bool was_full, TimePoint now) {
  latency_ = latency;
  // A call that runs alone shows what the handler itself takes.
  base_latency_ = active_ == 0 ? latency : std::min(base_latency_, latency);
  const bool has_queued = latency > base_latency_ * 5 / 4;
  if (has_queued && latency > timeout_ / 2) {
    // Once for each round trip: calls that were sent earlier say nothing about the new size.
    if (now - latency < reduced_at_) return;
    reduced_at_ = now;
    size_ = std::max<std::size_t>(std::min(size_, active_ + 1) / 2, 1);
    return;
  }
  const bool is_prompt = latency < timeout_ / 4;
  if (!was_full || (!is_prompt && now < overloaded_until_)) return;
  // The size doubles with each round trip, or grows by one when the server is near its limit.
  const bool is_near_limit = now < shedding_until_ || (has_queued && !is_prompt);
  if (is_near_limit && ++credit_ < size_) return;
  credit_ = 0;
  ++size_;
}

void CongestionWindow::shrink() {
  if (size_ > 1) --size_;
  credit_ = 0;
}

void CongestionWindow::tick(const std::map<CallId, Call*>& running, TimePoint now) {
  if (active_ == 0) return;
  const TimePoint overdue = now - 2 * latency_;
  stragglers_before_ = std::max(stragglers_before_, std::min(newest_answered_, overdue));
  active_ = static_cast<std::size_t>(std::ranges::count_if(running, [this](const auto& entry) {
    return entry.second->kind == kind_ && entry.second->sent_at >= stragglers_before_;
  }));
  const Duration probe_interval = std::max(timeout_ / 50, Duration(1));
  if (overdue > progress_at_) probes_ = static_cast<std::size_t>((overdue - progress_at_) / probe_interval);
}

}  // namespace meshmq::exhook
