#include "broker/session/outbox_ranges.hpp"

#include <algorithm>

namespace meshmq::broker {

bool OutboxRanges::contains(const HintNumber& hint) const {
  return std::ranges::any_of(ranges_, [&](const Range& range) {
    return range.outbox == hint.outbox && range.first <= hint.number && hint.number <= range.last;
  });
}

bool OutboxRanges::add(const HintNumber& hint) {
  const bool is_new = !contains(hint);
  Range added{hint.outbox, hint.number, hint.number, hint.run};
  for (const Range& range : ranges_) {
    if (range.outbox == hint.outbox && range.run == hint.run)
      added.first = std::min(added.first, range.first);
  }
  const std::size_t absorbed = std::erase_if(ranges_, [&](const Range& range) {
    if (range.outbox != added.outbox || range.last + 1 < added.first || added.last + 1 < range.first)
      return false;
    added.first = std::min(added.first, range.first);
    added.last = std::max(added.last, range.last);
    return true;
  });
  ranges_.push_back(added);
  return is_new || absorbed > 1;
}

void OutboxRanges::interrupt(std::uint64_t outbox) {
  for (Range& range : ranges_) {
    if (range.outbox == outbox) range.run = 0;
  }
}

bool OutboxRanges::trim(std::size_t limit) {
  if (ranges_.size() <= limit) return false;
  ranges_.erase(ranges_.begin());
  return true;
}

void OutboxRanges::intersect(const OutboxRanges& other) {
  std::vector<Range> common;
  for (const Range& a : ranges_) {
    for (const Range& b : other.ranges_) {
      const Range both{a.outbox, std::max(a.first, b.first), std::min(a.last, b.last)};
      if (a.outbox == b.outbox && both.first <= both.last) common.push_back(both);
    }
  }
  ranges_ = std::move(common);
}

void OutboxRanges::write(ByteWriter& w) const {
  w.varint(ranges_.size());
  for (const Range& range : ranges_) {
    w.u64(range.outbox);
    w.varint(range.first);
    w.varint(range.last);
  }
}

void OutboxRanges::read(ByteReader& r) {
  for (std::uint64_t left = r.varint(); left > 0 && r.ok(); --left)
    ranges_.push_back({r.u64(), r.varint(), r.varint()});
}

}  // namespace meshmq::broker
