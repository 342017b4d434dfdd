#pragma once
// The durable sessions of a worker by their row numbers.

#include "broker/session/session.hpp"
#include "topic/sharded_slots.hpp"

namespace meshmq::broker {

/// Growth rehashes only a small part of the table. Thread rule: one owner.
class SessionsByNumber {
 public:
  Session* find(RowNumber number) const {
    const auto* slot = slots_.find(key_of(number));
    return slot == nullptr ? nullptr : slot->payload;
  }
  Session*& operator[](RowNumber number) {
    auto* slot = slots_.find(key_of(number));
    return (slot == nullptr ? slots_.insert(key_of(number)) : *slot).payload;
  }
  void erase(RowNumber number) {
    if (auto* slot = slots_.find(key_of(number))) slots_.erase(*slot);
  }
  std::size_t size() const { return slots_.size(); }

 private:
  /// Both steps are reversible, so different numbers have different keys.
  static std::uint64_t key_of(RowNumber number) {
    const std::uint64_t spread = (number + 1) * 0x9E3779B97F4A7C15ULL;
    return spread ^ spread >> 32;
  }

  topic::ShardedSlots<Session*> slots_;
};

}  // namespace meshmq::broker
