#pragma once
// The members that the sticky strategy has chosen.

#include <cstddef>
#include <cstdint>
#include <unordered_map>

namespace meshmq::broker {

/// Stores choices by hash; colliding keys share a choice. At `entries_max` it is cleared, which costs each
/// publisher at most one change of member. Thread rule: one owner.
class StickyTable {
 public:
  static constexpr std::size_t entries_max = 65536;

  /// nullptr: nothing has been chosen yet.
  const std::uint32_t* find(std::uint64_t key) const {
    const auto it = choices_.find(key);
    return it == choices_.end() ? nullptr : &it->second;
  }
  void set(std::uint64_t key, std::uint32_t choice) {
    if (choices_.size() >= entries_max) choices_.clear();
    choices_[key] = choice;
  }

 private:
  std::unordered_map<std::uint64_t, std::uint32_t> choices_;
};

}  // namespace meshmq::broker
