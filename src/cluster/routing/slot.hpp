#pragma once
// Destinations of a message inside a node's route table.

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "base/strong_id.hpp"

namespace meshmq::cluster {

/// A destination: slots [0, workers) are this node's workers, and higher ones are other nodes in the order of
/// first contact. A slot is never reassigned during the life of the process.
using Slot = StrongId<struct SlotTag, std::uint32_t>;

/// A set of slots; grows as needed and is meant to be reused (clear() keeps the memory). The first 64 need no
/// memory and no loop: most clusters have no more.
class SlotSet {
 public:
  void clear() {
    first_ = 0;
    more_.clear();
  }
  void insert(Slot slot) {
    const std::size_t index = slot.value / 64;
    if (index > more_.size()) more_.resize(index, 0);
    (index == 0 ? first_ : more_[index - 1]) |= bit(slot);
  }
  void erase(Slot slot) {
    const std::size_t index = slot.value / 64;
    if (index <= more_.size()) (index == 0 ? first_ : more_[index - 1]) &= ~bit(slot);
  }
  bool contains(Slot slot) const { return (word(slot.value / 64) & bit(slot)) != 0; }
  bool empty() const {
    return first_ == 0 && (more_.empty() || std::all_of(more_.begin(), more_.end(),
                                                        [](std::uint64_t one) { return one == 0; }));
  }
  void unite(const SlotSet& other) {
    first_ |= other.first_;
    if (other.more_.empty()) return;
    if (other.more_.size() > more_.size()) more_.resize(other.more_.size(), 0);
    for (std::size_t i = 0; i < other.more_.size(); ++i) more_[i] |= other.more_[i];
  }
  /// Keeps only what `mask` holds too.
  void intersect(const SlotSet& mask) {
    first_ &= mask.first_;
    for (std::size_t i = 0; i < more_.size(); ++i) more_[i] &= mask.word(i + 1);
  }
  /// Calls visit(Slot) in ascending order.
  template <class Visit>
  void for_each(Visit&& visit) const {
    std::uint64_t rest = first_;
    for (std::size_t index = 0;; rest = more_[index++]) {
      for (; rest != 0; rest &= rest - 1)
        visit(
            Slot(static_cast<std::uint32_t>(index * 64 + static_cast<std::size_t>(std::countr_zero(rest)))));
      if (index >= more_.size()) return;
    }
  }
  /// Compares the members only, ignoring spare words.
  friend bool operator==(const SlotSet& a, const SlotSet& b) {
    for (std::size_t index = 0; index <= std::max(a.more_.size(), b.more_.size()); ++index) {
      if (a.word(index) != b.word(index)) return false;
    }
    return true;
  }

 private:
  static std::uint64_t bit(Slot slot) { return std::uint64_t{1} << (slot.value % 64); }
  std::uint64_t word(std::size_t index) const {
    if (index == 0) return first_;
    return index <= more_.size() ? more_[index - 1] : 0;
  }

  std::uint64_t first_ = 0;
  std::vector<std::uint64_t> more_;
};

}  // namespace meshmq::cluster
