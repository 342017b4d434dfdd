#pragma once
// The calls that wait for one hook server, and their order.

#include <cstddef>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>

#include "exhook/channel.hpp"
#include "exhook/responses.hpp"

namespace meshmq::exhook {

struct Call {
  using Done = std::function<void(const Result<ReturnedValue>&, Now)>;

  Hook hook = Hook::client_connect;
  std::string order_key{};  ///< see Job
  std::string request{};
  std::string v1_fields{};
  Done done{};  ///< not set for events
  CallId id = 0;
  TimePoint deadline{};
  int attempts = 0;

  std::size_t footprint() const { return 2 * sizeof(Call) + order_key.size() + request.size(); }
};

/// Calls with the same key leave one at a time, in the order of their IDs. There is one exception: a publish
/// does not wait for events about messages, or a busy subscriber's own messages would time out.
/// A call is urgent if a client waits for it, or for a call behind it. Thread rule: one owner.
class CallQueue {
 public:
  void push(Call call);
  /// The next call that may be sent, urgent ones first. Its key is blocked until release().
  std::optional<Call> pop(bool only_urgent);
  void release(const std::string& order_key);
  /// Removes the oldest call that is no event, if its deadline is not after `time`.
  std::optional<Call> pop_expired(TimePoint time);

  bool empty() const { return calls_.empty(); }
  std::size_t event_bytes() const { return event_bytes_; }

 private:
  struct Sequence {
    std::set<CallId> message_events;
    std::set<CallId> others;
    std::size_t awaited = 0;
    bool blocked = false;
    CallId offered = 0;  ///< in urgent_ or ready_

    std::set<CallId>& list_of(Hook hook) {
      return is_event(hook) && is_about_message(hook) ? message_events : others;
    }
  };
  using Sequences = std::unordered_map<std::string, Sequence>;

  Call remove(CallId id, bool blocks);
  /// Makes the next call of the sequence available, or erases the sequence if it has none.
  void offer(Sequences::iterator entry);

  std::unordered_map<CallId, Call> calls_;
  Sequences sequences_;
  std::set<CallId> urgent_;
  std::set<CallId> ready_;
  std::set<CallId> awaited_;
  std::size_t event_bytes_ = 0;
};

}  // namespace meshmq::exhook
