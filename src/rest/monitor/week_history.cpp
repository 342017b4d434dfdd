#include "rest/monitor/week_history.hpp"

#include <bit>
#include <utility>

#include "base/bytes.hpp"
#include "base/hash.hpp"

namespace meshmq::rest {

namespace {

constexpr std::uint32_t RatePoint::*stored_sizes[] = {&RatePoint::connections, &RatePoint::subscriptions,
                                                      &RatePoint::topics};
constexpr float RatePoint::*stored_rates[] = {&RatePoint::received,       &RatePoint::sent,
                                              &RatePoint::dropped,        &RatePoint::forwarded,
                                              &RatePoint::bytes_received, &RatePoint::bytes_sent};

}  // namespace

void WeekHistory::Slot::add(const RatePoint& later, std::uint32_t weight) {
  samples += weight;
  const float share = static_cast<float>(weight) / static_cast<float>(samples);
  for (const auto size : stored_sizes) point.*size = later.*size;
  for (const auto rate : stored_rates) point.*rate += (later.*rate - point.*rate) * share;
}

std::string WeekHistory::Slot::encode() const {
  std::string bytes;
  ByteWriter out(bytes);
  out.u32(static_cast<std::uint32_t>(minute));
  out.u32(samples);
  for (const auto size : stored_sizes) out.u32(point.*size);
  for (const auto rate : stored_rates) out.u32(std::bit_cast<std::uint32_t>(point.*rate));
  out.u64(hash_bytes(bytes));
  return bytes;
}

std::optional<WeekHistory::Slot> WeekHistory::Slot::decode(std::string_view bytes) {
  ByteReader in(bytes);
  Slot slot{.minute = in.u32(), .samples = in.u32()};
  for (const auto size : stored_sizes) slot.point.*size = in.u32();
  for (const auto rate : stored_rates) slot.point.*rate = std::bit_cast<float>(in.u32());
  // Encoding it again verifies the length and the checksum.
  return slot.samples > 0 && slot.encode() == bytes ? std::optional(slot) : std::nullopt;
}

void WeekHistory::record(const RatePoint& point, WallMillis at) {
  if (at < 0) return;
  const std::int64_t minute = at / minute_ms;
  Slot& slot = ring_[minute % slots];
  if (slot.minute != minute) slot = {.minute = minute};
  slot.add(point, 1);
  unsaved_.insert(minute % slots);
}

std::vector<std::optional<RatePoint>> WeekHistory::points(std::int64_t first_minute, std::int64_t minutes,
                                                          std::int64_t count) const {
  std::vector<std::optional<RatePoint>> result;
  for (std::int64_t start = first_minute; start < first_minute + count * minutes; start += minutes) {
    Slot sum;
    for (std::int64_t minute = start; minute < start + minutes; ++minute) {
      const auto found = ring_.find(minute % slots);
      if (found != ring_.end() && found->second.minute == minute)
        sum.add(found->second.point, found->second.samples);
    }
    result.push_back(sum.samples > 0 ? std::optional(sum.point) : std::nullopt);
  }
  return result;
}

WeekHistory::Records WeekHistory::take_unsaved() {
  Records records;
  for (const std::int64_t index : std::exchange(unsaved_, {})) {
    const auto found = ring_.find(index);
    records[static_cast<std::size_t>(index) * record_bytes] =
        found == ring_.end() ? std::string(record_bytes, '\0') : found->second.encode();
  }
  return records;
}

std::size_t WeekHistory::load(std::string_view file) {
  std::size_t damaged = 0;
  for (std::int64_t index = 0; index < slots && !file.empty(); ++index) {
    const std::string_view bytes = file.substr(0, record_bytes);
    file.remove_prefix(bytes.size());
    if (bytes.find_first_not_of('\0') == std::string_view::npos) continue;
    if (const auto slot = Slot::decode(bytes)) {
      ring_[index] = *slot;
    } else {
      unsaved_.insert(index);
      ++damaged;
    }
  }
  return damaged;
}

}  // namespace meshmq::rest
