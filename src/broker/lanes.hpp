#pragma once
// The consumer's side of lanes: durable sessions that a sink reads instead of a client.

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.hpp"
#include "broker/contract/config.hpp"
#include "broker/contract/ports.hpp"
#include "broker/contract/queues/parking.hpp"
#include "broker/contract/settings/paging.hpp"
#include "mqtt/message.hpp"

namespace meshmq::broker {

class ArrivalBuffer;
class LaneReader;
class SessionLife;
struct Session;
struct World;

/// A lane is always offline, so it is journaled, paged, replicated and moved like other sessions, and no
/// publisher ever waits for its consumer. The batch that is being written is its in-flight window. Thread
/// rule: one owner.
class Lanes {
 public:
  static constexpr std::size_t batch_max = 10'000;
  static constexpr std::size_t window_max = 16'000;

  struct Backlog {
    std::size_t records = 0;  ///< including those in flight
    std::size_t bytes = 0;    ///< of the queue alone
    WallMillis next_at = 0;   ///< when the first record of the queue was made; 0: unknown
    std::size_t parked = 0;
  };

  Lanes(World& world, SessionLife& life, ArrivalBuffer& arrivals)
      : world_(world), life_(life), arrivals_(arrivals) {}

  /// Whether the cluster has a sink, a queue or a stream. Lanes are durable even if no zone is.
  bool in_use() const;
  void set_in_use(bool used) { in_use_ = used; }
  void set_ordering(OrderingKey (*key_of)(const mqtt::Message&)) { key_of_ = key_of; }

  /// Creates the lane, unless the cluster has it: then it moves here, as for a client's CONNECT.
  void open(const std::string& lane, Now now);
  /// Response to SessionPort::claim(). False: the token is not a lane's.
  bool claim_done(SessionToken token, bool superseded, Now now);
  /// Ends the lane and erases its records.
  void discard(std::string_view lane, Now now);
  /// Ends the empty lanes that have no route yet. No replica has them, so on a node that pauses they would
  /// later take records alone, and be discarded with the sessions that have failed over.
  void abandon_new(Now now);

  /// The lanes of sinks on this worker, sorted.
  std::vector<std::string> names();
  /// Whether a lane has arrived or received records since the last call.
  bool take_changed();
  std::optional<Backlog> backlog(std::string_view lane) const;
  /// While a sink is down, its lanes do not queue QoS 0 records.
  void set_down(std::string_view lane, bool down);

  /// The records that were taken and are not finished, oldest first.
  std::vector<mqtt::MessagePtr> in_flight(std::string_view lane) const;
  /// For a reader that has no records: those still in flight or, if there are none, as take_more(). Those
  /// with an ID in `except` do not count.
  LentRecords take(std::string_view lane, PageSize size, bool retries, Now now,
                   const std::set<std::uint64_t>& except = {});
  /// Adds the next records to those in flight. `retries`: also of parked keys whose delay has ended.
  LentRecords take_more(std::string_view lane, PageSize size, bool retries, Now now);
  void park(std::string_view lane, std::span<const ParkRequest> requests, Now now);
  /// These records no longer hold up their keys.
  void resume(std::string_view lane, std::span<const mqtt::MessagePtr> records);
  /// For a reader that has given up its records.
  void resume_all(std::string_view lane);
  ParkedSummary parked(std::string_view lane) const;
  /// Erases those of the records that are in flight.
  void finish(std::string_view lane, std::span<const mqtt::MessagePtr> records);

 private:
  void create(const std::string& lane, SessionToken token, Now now);
  const Config& zone(bool down);
  LaneReader reader_of(Session& session) const;

  World& world_;
  SessionLife& life_;
  ArrivalBuffer& arrivals_;
  bool in_use_ = false;
  OrderingKey (*key_of_)(const mqtt::Message&) = nullptr;
  std::map<SessionToken, std::string> claims_;
  /// The upper half of the tokens; Connecting uses the lower.
  SessionToken last_token_{Token{1} << 63};
};

}  // namespace meshmq::broker
