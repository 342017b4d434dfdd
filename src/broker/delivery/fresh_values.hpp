#pragma once
// Values of retained topics that were dispatched while retained messages were being fetched.

#include <cstddef>
#include <cstdint>
#include <unordered_map>

#include "base/hash.hpp"
#include "mqtt/message.hpp"

namespace meshmq::broker {

/// A new value may reach subscribers before the local table of retained messages has it, and the old value
/// must then not follow it. Owned by one worker. Holds up to `topics_max` topics, and only during a fetch.
class FreshValues {
 public:
  static constexpr std::size_t topics_max = 10'000;

  struct Value {
    std::uint64_t number = 0;
    mqtt::MessagePtr message;
  };

  /// Whether a fetch is in progress.
  void watch(bool watching) {
    watching_ = watching;
    if (!watching) values_.clear();
  }
  /// Hot path: every message that is dispatched.
  void note(const mqtt::MessagePtr& message) {
    if (!watching_ || !message->retain()) return;
    if (values_.size() >= topics_max) values_.clear();
    values_.insert_or_assign(hash_bytes(message->topic()), Value{++last_, message});
  }
  std::size_t size() const { return values_.size(); }
  /// What is noted from now on has greater numbers.
  std::uint64_t last() const { return last_; }
  /// The value that was dispatched after `message` was accepted; nullptr: there is none.
  const Value* newer_than(const mqtt::Message& message) const {
    if (values_.empty()) return nullptr;
    const auto it = values_.find(hash_bytes(message.topic()));
    const bool newer = it != values_.end() && it->second.message->id() != message.id() &&
                       it->second.message->created_at() >= message.created_at();
    return newer ? &it->second : nullptr;
  }

 private:
  bool watching_ = false;
  std::uint64_t last_ = 0;
  std::unordered_map<std::uint64_t, Value> values_{};  ///< by the topic's hash
};

}  // namespace meshmq::broker
