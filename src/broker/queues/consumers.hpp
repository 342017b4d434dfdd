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
  void subscription_changed(const Session& session, std::string_view filter) override;
  void disconnected(Session& session, bool cleanly) override;
  void catalog_changed(const QueueCatalog& before);

  void handle(LeaseSignal signal, Now now);
  /// Sends the leases that handle() has received.
  void end_batch(Now now);
  void node_down(std::uint16_t node);
  /// Applies changed subscriptions, and sends what has waited for room.
  void work(Now now);
  bool has_work() const { return !changed_.empty(); }
  void tick(Now now);

 private:
  struct Client {
    ConnectionLoad load{};
    std::list<QueueConsumer> consumers{};
  };

  /// Returns whether a consumer still waits for room.
  static bool pump(Client& client, Now now);
  void bind(Session& session, Now now);
  void capture(Session& session, const std::string& group, SubscriptionOptions options);
  /// `outcome` applies to a message that the connection held alone.
  void close(ConnId conn, LeaseOutcome outcome);

  ConsumerContext& context_;
  World& world_;
  Closing& closing_;
  std::map<ConnId, Client> clients_;
  std::vector<ConnId> signalled_;
  std::set<ConnId> changed_;
  std::set<ConnId> blocked_;  ///< with leases that wait for room
};

}  // namespace meshmq::broker
