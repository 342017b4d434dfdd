#include "broker/session/watermarks.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>

namespace meshmq::broker {

MessageCut::MessageCut(std::vector<std::uint64_t> ids) : ids_(std::move(ids)) {
  std::ranges::sort(ids_);
}

CutPtr MessageCut::read(ByteReader& r) {
  std::vector<std::uint64_t> ids;
  for (std::uint64_t left = r.varint(); left > 0 && r.ok(); --left) ids.push_back(r.u64());
  return std::make_shared<const MessageCut>(std::move(ids));
}

void MessageCut::write(ByteWriter& w) const {
  w.varint(ids_.size());
  for (const std::uint64_t id : ids_) w.u64(id);
}

bool MessageCut::covers(std::uint64_t sequenced_id) const {
  const auto above = std::ranges::lower_bound(ids_, sequenced_id);
  return above != ids_.end() && *above - sequenced_id < span;
}

void Watermarks::flush() {
  if (latest_ != 0) raise({std::exchange(latest_, 0)});
}

void Watermarks::raise(Mark mark) {
  const auto above = std::ranges::lower_bound(marks_, mark.id, {}, &Mark::id);
  if (above != marks_.end() && above->id - mark.id < MessageCut::span) return;
  if (above != marks_.begin() && mark.id - std::prev(above)->id < MessageCut::span) {
    *std::prev(above) = mark;
  } else if (marks_.size() < sequences_max) {
    marks_.insert(above, mark);
  }
  cut_ = nullptr;
}

CutPtr Watermarks::cut() {
  flush();
  if (cut_) return cut_;
  std::vector<std::uint64_t> ids(marks_.size());
  std::ranges::transform(marks_, ids.begin(), &Mark::id);
  cut_ = std::make_shared<const MessageCut>(std::move(ids));
  return cut_;
}

std::weak_ptr<const MessageCut> Watermarks::checkpoint(TimePoint now) {
  if (checkpoints_.empty() || checkpoints_.back().first + std::chrono::seconds(1) <= now)
    checkpoints_.emplace_back(now, cut());
  return checkpoints_.back().second;
}

/// The age travels with a mark, or sessions that move back and forth would keep it alive forever.
void Watermarks::write(ByteWriter& w) {
  flush();
  w.varint(marks_.size());
  for (const Mark& mark : marks_) {
    w.u64(mark.id);
    w.varint(mark.idle_s);
  }
}

void Watermarks::merge(ByteReader& r) {
  for (std::uint64_t left = r.varint(); left > 0; --left) {
    const Mark mark{r.u64(), r.varint()};
    if (!r.ok()) return;
    raise(mark);
  }
}

void Watermarks::tick(TimePoint now, Duration retention, bool ages) {
  if (now < aged_at_ + std::chrono::seconds(1)) return;
  aged_at_ = now;
  flush();
  // A full table makes room for the sequences that are in use.
  const auto idle_max =
      static_cast<std::uint64_t>(marks_.size() < sequences_max ? retention.count() / 1000 : 1);
  if (ages || marks_.size() == sequences_max) {
    for (Mark& mark : marks_) ++mark.idle_s;
  }
  if (std::erase_if(marks_, [&](const Mark& mark) { return mark.idle_s > idle_max; }) != 0) cut_ = nullptr;
  while (!checkpoints_.empty() && checkpoints_.front().first + retention <= now) checkpoints_.pop_front();
}

}  // namespace meshmq::broker
