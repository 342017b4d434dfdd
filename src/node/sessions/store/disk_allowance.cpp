#include "node/sessions/store/disk_allowance.hpp"

#include <algorithm>

namespace meshmq::node {

namespace {

std::uint64_t bytes_beyond(std::uint64_t bytes, std::uint64_t mark) {
  return bytes - std::min(bytes, mark);
}

}  // namespace

std::uint64_t DiskAllowance::update(const Usage& usage, TimePoint now) {
  std::uint64_t limit = usage.free.backlog_max_with_streams();
  // SurplusLimit evicts at half of the free space.
  if (usage.evicts_surplus) limit = std::min(limit, usage.free.bytes / 3);
  if (usage.streams + usage.others <= limit) {
    shortage_.reset();
  } else {
    follow_disk(usage, now);
    const std::uint64_t deficit = useful_deficit(usage, now);
    if (deficit != 0 && !shortage_->trimming_since) {
      shortage_->trimming_since = now;
      shortage_->backlog = std::min(shortage_->backlog, usage.streams + usage.others);
    }
    limit = std::max(limit, bytes_beyond(shortage_->backlog, deficit));
  }
  return limit == UINT64_MAX ? limit : std::max(bytes_beyond(limit, usage.others), history_min);
}

void DiskAllowance::follow_disk(const Usage& usage, TimePoint now) {
  const std::uint64_t backlog = usage.streams + usage.others;
  if (!shortage_) shortage_ = Shortage{backlog, usage.free.bytes};
  Shortage& shortage = *shortage_;
  if (shortage.trimming_since) {
    const std::uint64_t awaited = bytes_beyond(shortage.backlog, backlog);
    const std::uint64_t returned = bytes_beyond(usage.free.bytes, shortage.free_bytes);
    if (usage.is_failing) shortage.trimming_since = now;
    const bool is_overdue = *shortage.trimming_since + compaction_wait <= now;
    shortage.backlog -= is_overdue ? awaited : std::min(awaited, returned);
    if (is_overdue) shortage.trimming_since.reset();
  }
  shortage.free_bytes = usage.free.bytes;
  if (!shortage.skipping_since) shortage.skipping_since = now;
  if (usage.free.bytes >= append_free_min) shortage.skipping_since.reset();
}

std::uint64_t DiskAllowance::useful_deficit(const Usage& usage, TimePoint now) const {
  const std::uint64_t attainable =
      usage.free.bytes + bytes_beyond(shortage_->backlog, usage.others + history_min);
  // Each freed byte saves some of a surplus.
  std::uint64_t wanted = usage.evicts_surplus ? 3 * usage.others : 0;
  // Publishers are refused below the margin, and a compaction needs a head start.
  if (const std::uint64_t margin = usage.free.needed_for(usage.others); margin <= attainable)
    wanted = std::max(wanted, margin / 2 * 3);
  // Old messages make room for new ones only if the disk stays full.
  const std::optional<TimePoint>& skipping = shortage_->skipping_since;
  if (skipping && *skipping + compaction_wait <= now && append_free_min <= attainable)
    wanted = std::max(wanted, append_free_min / 2 * 3);
  return bytes_beyond(wanted, usage.free.bytes);
}

}  // namespace meshmq::node
