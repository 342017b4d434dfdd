#include "node/memory_guard.hpp"

#include <fmt/format.h>

#include <string>
#include <utility>

namespace meshmq::node {

using broker::MemoryUse;

bool MemoryGuard::look(MemoryReading reading, Now now) {
  const std::uint64_t mark = mark_of(reading);
  mark_ = mark;
  const MemoryUse next = mark == 0 ? MemoryUse::normal : judge(reading.used, mark);
  if (next == std::exchange(use_, next)) return false;
  std::string text;
  if (next != MemoryUse::normal) {
    text = fmt::format("{} MB of memory are in use, node.memory_mark is {} MB: {}", reading.used >> 20,
                       mark >> 20,
                       next == MemoryUse::high ? "the heaviest clients are rejected and throttled"
                                               : "all new load is rejected");
  }
  alarms_.set("memory_mark", text, now);
  return true;
}

std::size_t MemoryGuard::retained_growth_max() const {
  constexpr std::size_t small_message = 4096;
  if (use_ == MemoryUse::normal) return SIZE_MAX;
  return use_ == MemoryUse::high ? small_message : 0;
}

std::uint64_t MemoryGuard::mark_of(MemoryReading reading) const {
  constexpr std::uint64_t default_percent = 70;
  return config_.memory_mark != 0 ? config_.memory_mark : reading.limit / 100 * default_percent;
}

/// Hysteresis: a state ends a sixteenth below its threshold, so that it does not flap with every message.
MemoryUse MemoryGuard::judge(std::uint64_t used, std::uint64_t mark) const {
  const auto reaches = [&](std::uint64_t begin, MemoryUse state) {
    return used >= (use_ >= state ? begin - mark / 16 : begin);
  };
  if (reaches(mark + mark / 8, MemoryUse::full)) return MemoryUse::full;
  return reaches(mark, MemoryUse::high) ? MemoryUse::high : MemoryUse::normal;
}

}  // namespace meshmq::node
