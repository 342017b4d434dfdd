#pragma once
// How many sessions still need each stored message.

#include <cstdint>
#include <unordered_map>

#include "broker/contract/outgoing.hpp"

namespace meshmq::broker {

/// Counts belong to the node: after a start with other workers the readers of one row live on several. A
/// message with one reader takes no memory here. Thread rule: one owner.
class MessageReaders {
 public:
  void set(RowNumber message, std::uint32_t readers) {
    if (readers > 1) several_[message] = readers;
  }
  /// Readers leave one by one: true for the last.
  [[nodiscard]] bool release(RowNumber message) {
    const auto it = several_.find(message);
    if (it == several_.end()) return true;
    if (--it->second == 1) several_.erase(it);
    return false;
  }

 private:
  std::unordered_map<RowNumber, std::uint32_t> several_;
};

}  // namespace meshmq::broker
