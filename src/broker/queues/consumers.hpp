#pragma once
// The connections of one worker that consume from queues.

#include <list>
#include <map>
#include <set>

#include "broker/channel/consumer_events.hpp"
#include "broker/queues/consumer.hpp"

namespace meshmq::broker {

class Closing;

/// Keeps one QueueConsumer for each subscription of a connected client that names a queue. Thread rule: one
/// owner.
class QueueConsumers final : public ConsumerEvents {
 public:
  QueueConsumers(ConsumerContext& context, Closing& closing)
      : context_(context), world_(context.world), closing_(closing) {}

  void groups_changed(const Session& session) override;
  void acknowledged(Session& session, const mqtt::Ack& packet, Now now) override;
  void disconnected(Session& session) override;

  void handle(LeaseSignal signal, Now now);
  void node_down(std::uint16_t node);
  /// Applies changed subscriptions, and sends what has waited for room.
  void work(Now now);
  bool has_work() const { return !changed_.empty(); }
  void tick(Now now);

 private:
  void bind(Session& session, Now now);
  void capture(Session& session, const std::string& group, SubscriptionOptions options);
  void close(ConnId conn, LeaseOutcome outcome);

  ConsumerContext& context_;
  World& world_;
  Closing& closing_;
  std::map<ConnId, std::list<QueueConsumer>> clients_;
  std::set<ConnId> changed_;
  std::set<ConnId> blocked_;  ///< with leases that wait for room
};

}  // namespace meshmq::broker
