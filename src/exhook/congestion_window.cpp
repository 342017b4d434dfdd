#include "exhook/congestion_window.hpp"

#include <algorithm>

namespace meshmq::exhook {

CongestionWindow::Ticket CongestionWindow::began(TimePoint now) {
  if (now - needed_at_ > 2 * timeout_) size_ = unlimited;
  return {now, ++sent_, answered_, ++running_};
}

bool CongestionWindow::ended(const Ticket& ticket, End end, TimePoint now) {
  const bool was_full = running_-- >= size_;
  if (was_full) needed_at_ = now;
  if (end == End::shed) shrink(running_, now);
  if (end == End::answered) {
    ++answered_;
    const Duration latency = now - ticket.sent_at;
    if (latency > timeout_ / 2) {
      slow_answer_at_ = now;
    } else {
      newest_prompt_ = std::max(newest_prompt_, ticket.sequence);
    }
    if (was_full) grow(latency, now);
  }
  if (end != End::timed_out) return false;
  // A queue also delays the calls before this one, and lets no later one through. Otherwise the call hung.
  if (newest_prompt_ > ticket.sequence) return false;
  // Calls from before the last reduction say nothing about the new size.
  if (ticket.sent_at > shrunk_at_) {
    if (slow_answer_at_ <= ticket.sent_at) return false;
    shrink((answered_ - ticket.answered) / 2, now);
  }
  return ticket.running > size_;
}

/// The size doubles with each round trip, or grows by one when the server is near its limit.
void CongestionWindow::grow(Duration latency, TimePoint now) {
  if (latency > timeout_ * 3 / 4) return;
  const bool is_near_limit = latency > timeout_ / 4 || now - shrunk_at_ < timeout_;
  if (is_near_limit && ++credit_ < size_) return;
  credit_ = 0;
  ++size_;
}

void CongestionWindow::shrink(std::size_t size, TimePoint now) {
  size_ = std::clamp<std::size_t>(size, 1, size_);
  credit_ = 0;
  shrunk_at_ = needed_at_ = now;
}

}  // namespace meshmq::exhook
