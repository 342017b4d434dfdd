#pragma once
// The unfinished calls of one hook server, and their order.

#include <cstddef>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <unordered_map>
#include <vector>

#include "exhook/channel.hpp"
#include "exhook/congestion_window.hpp"
#include "exhook/responses.hpp"

namespace meshmq::exhook {

/// Each class has its own limit: see CallLimits.
enum class CallClass : std::uint8_t {
  access,
  message,
  unordered_message,  ///< from the API, which the handler of another message may be calling
  awaited_event,      ///< a client waits for a call that follows it
  event,
};

struct Call {
  using Done = std::function<void(const Result<ReturnedValue>&, Now)>;

  Hook hook = Hook::client_connect;
  std::string order_key{};  ///< see Job
  std::string request{};
  std::string v1_fields{};
  Done done{};  ///< not set for events
  TimePoint overtakes_at{};
  CallId id = 0;
  PoolIndex home = 0;
  CallClass kind = CallClass::event;
  TimePoint waiting_since{};
  // --- of its attempts
  PoolIndex sent_on = 0;
  TimePoint sent_at{};
  CongestionWindow::Ticket ticket{};
  int refusals = 0;
  int interruptions = 0;
  std::optional<TimePoint> probed_at{};

  std::size_t footprint() const { return 2 * sizeof(Call) + order_key.size() + request.size(); }
};

/// The events and messages of one key run one at a time, in the order of their IDs, with two exceptions. A
/// message does not wait for queued events about messages, which a busy subscriber always has. And from
/// Call::overtakes_at on, it waits for no event. An access call waits for the same events, but holds nothing
/// up, because anyone can attempt a login with another client's ID. Thread rule: one owner.
class CallQueue {
 public:
  using HasRoom = std::function<bool(CallClass, PoolIndex)>;

  void push(Call call);
  /// The next call to send: an access call, or else the oldest. It stays valid until finish().
  Call* pop(const HasRoom& has_room);
  /// Makes a popped call available again. It has kept its place.
  void put_back(const Call& call) { ready_.insert(place_of(call)); }
  /// Removes a call that was popped.
  Call finish(CallId id);
  /// Ends the waits for events that are due at `time`.
  void overtake(TimePoint time, TimePoint now);
  /// Pops the calls of a hook, which is no event, that have been waiting for room since `time` or earlier.
  std::vector<CallId> pop_waiting(Hook hook, TimePoint time);

  bool empty() const { return calls_.empty(); }
  std::size_t event_bytes() const { return event_bytes_; }

 private:
  /// Events and messages stay in their sets until they are finished.
  struct Sequence {
    std::set<CallId> client_events;
    std::set<CallId> message_events;
    std::set<CallId> messages;
    std::set<CallId> access;
    CallId overtaken = 0;  ///< earlier events hold nothing up
    CallId offered_message = 0;
    CallId offered_event = 0;
    bool event_is_running = false;

    std::set<CallId>& list_of(Hook hook);
  };
  using Sequences = std::unordered_map<std::string, Sequence>;
  using Place = std::tuple<CallClass, PoolIndex, CallId>;

  static Place place_of(const Call& call) { return {call.kind, call.home, call.id}; }
  /// Makes available what the sequence allows, or erases it if it is empty.
  void offer(Sequences::iterator entry);
  void offer_event(Sequence& sequence);
  void release(CallId id);

  std::unordered_map<CallId, Call> calls_;
  Sequences sequences_;
  std::set<Place> ready_;
  std::set<std::pair<TimePoint, CallId>> held_;  ///< by Call::overtakes_at
  std::size_t event_bytes_ = 0;
};

}  // namespace meshmq::exhook
