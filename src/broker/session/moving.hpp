#pragma once
// A session on its way between two nodes: what Delivery has to know of it.

#include <array>
#include <boost/unordered/unordered_flat_set.hpp>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "base/time.hpp"
#include "broker/contract/outgoing.hpp"
#include "broker/session/dedup_window.hpp"
#include "broker/session/former_owners.hpp"

namespace meshmq::broker {

struct Session;

enum class Moving : std::uint8_t {
  none,
  arriving,  ///< from another node, which still sends what reaches it there
  settled,   ///< arrived; copies that waited for a link may still come
  leaving,   ///< to another node: what it would get is sent after it
  ending,    ///< it gets nothing any more; SessionLife has not come through all its subscriptions yet
};

/// Why a session leaves its node.
enum class Departure : std::uint8_t {
  to_client,  ///< which is elsewhere
  offline,    ///< the node ends: it goes on waiting elsewhere
};

/// How a message of its old home comes to a session.
enum class Relayed : std::uint8_t {
  in_order,
  /// By this node, where the session has come back to: older than what has come directly since, newer than
  /// what is still on its way there and back.
  own,
  /// By an old home that has caught up: the session gets it directly as well, if not already, but for the odd
  /// message that was buffered up.
  straggler,
};

/// A session on its way to the disk.
struct SessionSnapshot {
  std::string client_id;
  std::string snapshot;
};

/// One message makes several copies for a client whose subscriptions have different identifiers. The id of
/// the message itself stands for all of them.
inline std::uint64_t copy_id(const Outgoing& outgoing) {
  const auto ids = outgoing.subscription_ids.values();
  return outgoing.message->id() + (ids.empty() ? 0 : ids.front() * 0x9E3779B97F4A7C15);
}

/// The id of a copy that went out at QoS 0, of which the journal remembers nothing.
inline std::uint64_t downgraded_id(const mqtt::Message& message) {
  return ~message.id();
}

using MessageIds = boost::unordered_flat_set<std::uint64_t>;

/// What was delivered to a session: `ids` tell what came to its node, `filters` which of that it got.
struct Delivered {
  MessageIds ids;
  std::vector<std::string> filters;
};

/// What a session that has arrived remembers as long as copies of a message may come by two ways.
struct Arrival {
  MessageIds seen;  ///< ids of messages, or of copies, that it has got
  /// Came directly while older ones may still come from the old home.
  std::vector<Outgoing> buffered;
  std::ptrdiff_t buffered_own = 0;  ///< how many of them, at the front, the stub here has caught
  bool buffering = true;
  /// The old home still sends what reaches it there.
  bool relaying = true;
  /// When it stops to hold back, whatever the old home says; once it has settled: when it is forgotten.
  TimePoint due{};
  Delivered here;   ///< to the session here, by the time when it took in another one
  Delivered there;  ///< to those that it took in
  /// An older session is out of reach: what this one gets at QoS 2 is remembered until they become one.
  bool remember = false;
  FormerOwners former_owners;
  std::vector<DedupId> inherited;  ///< until the journal here has them
};

/// Decides for sessions that move, before Delivery does anything.
class Diversion {
 public:
  virtual ~Diversion() = default;
  /// True: nothing is left to do.
  virtual bool divert(Session& session, const Outgoing& outgoing, Now now) = 0;
};

/// The ids of the messages that a worker has dispatched last. Hot path: one store per message.
class RecentMessages {
 public:
  static constexpr std::size_t capacity = 4096;

  void add(const mqtt::Message& message, WallMillis now) {
    ring_[next_++ % capacity] = {message.id(), now, message.created_at(), message.qos()};
  }
  /// No message so far has been dispatched at this time, or later.
  WallMillis end() const { return ring_[(next_ - 1) % capacity].at + 1; }
  /// Calls visit(id, qos) for those since then, but for what was accepted before `accepted_from`.
  template <class Visit>
  void since(WallMillis oldest, WallMillis accepted_from, Visit&& visit) const {
    for (const Entry& entry : ring_) {
      if (entry.id != 0 && entry.at >= oldest && entry.accepted >= accepted_from) visit(entry.id, entry.qos);
    }
  }

 private:
  struct Entry {
    std::uint64_t id = 0;
    WallMillis at = 0;
    WallMillis accepted = 0;
    mqtt::QoS qos{};
  };
  std::array<Entry, capacity> ring_{};
  std::size_t next_ = 0;
};

}  // namespace meshmq::broker
