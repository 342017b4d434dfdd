#include "node/sessions/store/surplus_limit.hpp"

#include <algorithm>

namespace meshmq::node {

namespace {

std::uint64_t amount_above(std::uint64_t value, std::uint64_t limit) {
  return value - std::min(value, limit);
}

}  // namespace

std::uint64_t SurplusLimit::store_excess() const {
  const std::uint64_t limit = config_.session_store_max;
  return limit == 0 ? 0 : amount_above(usage_().queued_bytes, limit / 10 * 9);
}

SurplusLimit::Excess SurplusLimit::excess() const {
  if (const std::uint64_t bytes = store_excess(); bytes != 0) return {bytes, broker::Shortage::store};
  const Usage usage = usage_();
  // Compaction and a failover each need about as much space again. An eviction also adds to the free space.
  if (const std::uint64_t bytes = amount_above(usage.disk_bytes(), usage.free_bytes / 2) / 2; bytes != 0)
    return {bytes, broker::Shortage::disk};
  const std::uint64_t messages = amount_above(surplus_.messages, usage.memory_mark / memory_per_message);
  if (usage.memory_mark == 0 || messages == 0) return {};
  return {messages * (surplus_.bytes / surplus_.messages + 1), broker::Shortage::memory};
}

std::uint64_t SurplusLimit::unevictable_bytes() const {
  return std::min(usage_().disk_bytes(), unevictable_.value_or(UINT64_MAX));
}

void SurplusLimit::handle(const SurplusGrew& m, Now) {
  surplus_.messages += m.messages;
  unevictable_ = unevictable_bytes();
}

void SurplusLimit::write_rows(Now now) {
  if (exhausted_ && store_excess() == 0) {
    exhausted_ = false;
    next_round_ = now.mono;
  }
  if (unanswered_ == 0 && next_round_ <= now.mono && excess().bytes != 0) begin_round({});
}

void SurplusLimit::begin_round(TrimSurplus request) {
  surplus_ = {};
  unanswered_ = config_.workers;
  ask_workers_(request);
}

void SurplusLimit::handle(const SurplusTrimmed& m, Now now) {
  surplus_.add(m.remaining);
  if (--unanswered_ != 0) return;
  exhausted_ = store_excess() > surplus_.bytes;
  unevictable_.reset();
  if (surplus_.bytes != 0) unevictable_ = amount_above(usage_().queued_bytes, surplus_.bytes);
  const Excess over = excess();
  // A round visits every session, so rounds are spaced and none cuts very little.
  next_round_ = now.mono + Duration(over.bytes == 0 ? 100 : 1000);
  if (over.bytes == 0 || surplus_.queues == 0) return;
  const std::uint64_t cut = std::max(surplus_.largest_bytes / 16, over.bytes / surplus_.queues) + 1;
  begin_round({amount_above(surplus_.largest_bytes, cut), over.shortage});
}

}  // namespace meshmq::node
