#pragma once
// Retained messages that wait to be sent to a session.

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <unordered_map>
#include <utility>

#include "base/hash.hpp"
#include "base/time.hpp"
#include "broker/contract/outgoing.hpp"
#include "broker/contract/ring.hpp"

namespace meshmq::broker {

/// First in, first out, except that a message is skipped if the client has since been sent a newer one of the
/// same topic. Costs a live message one look-up. Owned by one session.
class RetainedBacklog {
 public:
  /// Includes outdated messages that have not been skipped yet.
  std::size_t size() const { return waiting_.size(); }
  bool empty() const { return waiting_.empty(); }

  void push_back(Outgoing outgoing) { waiting_.push_back(std::move(outgoing)); }
  /// Another message of this topic is being sent, so waiting ones accepted up to `until` are outdated.
  void outdate(std::string_view topic, WallMillis until = INT64_MAX) {
    if (outdated_.size() >= 2 * waiting_.size() + 64) compact();
    outdated_[hash_bytes(topic)] = {first_ + waiting_.size(), until};
  }
  /// What is to be sent next; nullptr: nothing.
  const Outgoing* next() {
    while (!waiting_.empty() && is_outdated(waiting_.front(), first_)) (void)pop_front();
    return waiting_.empty() ? nullptr : &waiting_.front();
  }
  Outgoing pop_front() {
    ++first_;
    return waiting_.pop_front();
  }
  /// Drops what is out of date.
  void compact() {
    Ring<Outgoing> rest;
    for (std::uint64_t number = first_; !waiting_.empty(); ++number) {
      Outgoing outgoing = waiting_.pop_front();
      if (!is_outdated(outgoing, number)) rest.push_back(std::move(outgoing));
    }
    waiting_ = std::move(rest);
    outdated_.clear();
    first_ = 0;
  }
  template <class Visit>
  void for_each(Visit&& visit) const {
    waiting_.for_each(std::forward<Visit>(visit));
  }

 private:
  bool is_outdated(const Outgoing& outgoing, std::uint64_t number) const {
    if (outdated_.empty()) return false;
    const auto it = outdated_.find(hash_bytes(outgoing.message->topic()));
    return it != outdated_.end() && number < it->second.end &&
           outgoing.message->created_at() <= it->second.until;
  }

  struct Outdated {
    std::uint64_t end = 0;  ///< number of the first one that came later
    WallMillis until = 0;
  };

  Ring<Outgoing> waiting_;
  std::uint64_t first_ = 0;                                 ///< number of the front
  std::unordered_map<std::uint64_t, Outdated> outdated_{};  ///< by the topic's hash
};

}  // namespace meshmq::broker
