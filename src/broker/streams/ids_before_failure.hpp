#pragma once
// Recognizes the messages that a stream stored shortly before a failure was noticed.

#include <deque>

#include "broker/contract/streams/stored_records.hpp"
#include "broker/session/received_messages.hpp"

namespace meshmq::broker {

/// The journal remembers IDs of QoS 1 only once a member is known to be down, but earlier messages can be
/// replayed too. Hashing their IDs waits for the failure. Thread rule: one owner.
class IdsBeforeFailure {
 public:
  static constexpr std::size_t ids_max = unconfirmed_records_max;

  void add(std::uint64_t id) {
    if (newest_.size() == ids_max) newest_.pop_front();
    newest_.push_back(id);
  }
  /// `is_healthy`: no message can be replayed any more.
  bool contains(std::uint64_t id, bool is_healthy) {
    if (is_healthy) {
      if (!hashed_.empty()) hashed_ = MessageIds();
      return false;
    }
    for (; !newest_.empty() && hashed_.size() < 2 * ids_max; newest_.pop_back())
      hashed_.insert(newest_.back());
    return id != 0 && hashed_.contains(id);
  }

 private:
  std::deque<std::uint64_t> newest_;
  MessageIds hashed_;
};

}  // namespace meshmq::broker
