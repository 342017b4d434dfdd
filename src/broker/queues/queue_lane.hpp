#pragma once
// The storage of a queue: single messages of its lane.

#include <optional>
#include <vector>

#include "broker/queues/backlog_of.hpp"
#include "broker/queues/lane_reader.hpp"
#include "broker/queues/leases.hpp"

namespace meshmq::broker {

/// A view of the lane's session. Loaded messages stay in the lane's in-flight window until they
/// are erased, so they are part of its replicas and snapshots.
class QueueLane final : public LeaseStorage {
 public:
  /// Ends the parking of an earlier reader, which may have had other keys.
  QueueLane(World& world, Session& session, DispatchStrategy strategy);

  /// What an earlier owner has loaded, oldest first. Those with deliveries were leased.
  std::vector<LoadedMessage> loaded() const;
  /// Nothing if the lane is empty, is being copied, or must read from the disk first.
  std::optional<LoadedMessage> load(Now now);
  void erase(const LoadedMessage& loaded);
  void unsubscribe(const std::string& filter);

  void set_leased(const LoadedMessage& loaded, bool leased) override;
  void park(const LoadedMessage& loaded, TimePoint retry_at) override;
  void resume(OrderingKey key) override { reader_.resume(key); }
  /// For dead messages, while the dead letters are full.
  void park_dead(const LoadedMessage& loaded);
  void resume_dead();
  const LaneReader& reader() const { return reader_; }

  // --- the messages that are not loaded
  std::size_t size() const;
  std::size_t bytes() const;
  bool has_qos0() const;
  bool has_parked_rows() const;
  /// Drops the oldest QoS 0 message or, if there is none, the oldest one. False if it cannot.
  bool evict();
  /// The number of messages that the session itself has dropped since the last call, such as expired ones.
  std::uint64_t take_dropped();

 private:
  InflightEntry* find(const LoadedMessage& loaded) const;
  LoadedMessage make_loaded(const mqtt::MessagePtr& stored, mqtt::PacketId slot) const;

  World& world_;
  Session& session_;
  const LaneReader::Options options_;
  LaneReader reader_;
};

/// A message for one lane only: a dead letter or, without a reason, one that is requeued. It does not expire.
mqtt::MessagePtr addressed_to_lane(std::string_view lane, const mqtt::Message& message,
                                   std::string_view dead_reason, std::uint64_t id, Now now);

}  // namespace meshmq::broker
