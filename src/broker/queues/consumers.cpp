#include "broker/queues/consumers.hpp"

#include <algorithm>

#include "broker/channel/connect/closing.hpp"
#include "broker/channel/subscribe/session_acl.hpp"
#include "broker/channel/world.hpp"

namespace meshmq::broker {

namespace {

constexpr std::size_t consumer_credit_max = 1000;

std::map<std::string, SubscriptionOptions> memberships_of(const Session& session) {
  std::map<std::string, SubscriptionOptions> groups;
  if (!session.shared) return groups;
  for (const SharedRef& ref : *session.shared)
    groups.emplace(ref.group->name->text(), ref.group->members[ref.index].options);
  return groups;
}

/// The queue that a stored group would name if the client subscribed now.
const DeclaredQueue* queue_meant_by(const QueueCatalog& queues, std::string_view group,
                                    std::string_view mountpoint) {
  if (const std::string_view name = queue_name_in(group); !name.empty())
    return queues.named_by({"$queue", name}, mountpoint);
  const auto parts = topic::parse_shared(group);
  if (!parts || !parts->filter.starts_with(mountpoint)) return nullptr;
  return queues.named_by({parts->group, parts->filter.substr(mountpoint.size())}, mountpoint);
}

}  // namespace

// ---------------------------------------------------------------- subscriptions

void QueueConsumers::groups_changed(const Session& session) {
  if (session.online && (session.shared || clients_.contains(session.conn))) changed_.insert(session.conn);
}

void QueueConsumers::bind(Session& session, Now now) {
  const QueueCatalog& queues = *world_.queues;
  for (const auto& [group, options] : memberships_of(session)) capture(session, group, options);
  auto groups = memberships_of(session);
  std::erase_if(groups, [&](const auto& item) { return queues.of_group(item.first) == nullptr; });

  std::list<QueueConsumer>& consumers = clients_[session.conn];
  std::list<QueueConsumer> bound;
  for (const auto& item : groups) {
    const DeclaredQueue& queue = *queues.of_group(item.first);
    auto it =
        std::ranges::find_if(consumers, [&](const auto& one) { return one.is(item.first, queue.lane); });
    if (it == consumers.end()) it = consumers.emplace(it, context_, session, item.first, queue.lane);
    const std::size_t share = session.inflight.window() / groups.size();
    it->subscribe(queue, item.second, std::clamp<std::size_t>(share, 1, consumer_credit_max), now);
    bound.splice(bound.end(), consumers, it);
  }
  for (QueueConsumer& consumer : consumers) consumer.unsubscribe(now);
  consumers.splice(consumers.end(), bound);
}

/// A client may subscribe to `$queue/NAME` before that queue is declared.
void QueueConsumers::capture(Session& session, const std::string& group, SubscriptionOptions options) {
  const DeclaredQueue* queue = queue_meant_by(*world_.queues, group, session.mountpoint());
  if (queue == nullptr) return;
  const std::string wanted = consumer_group(*queue);
  if (wanted == group) return;
  const bool allowed = may_inherit_subscription(world_, session, wanted, options.qos());
  world_.log.about(about(session), allowed ? LogLevel::info : LogLevel::warning,
                   "client '{}' ({}) subscribed to queue '{}' before it was declared, and {}",
                   session.client_id, session.peername, queue->name,
                   allowed ? "now consumes from it" : "is not authorized for its topic filter");
  if (!allowed) return;
  world_.journal.subscribe(session, wanted, options.packed());
  world_.node.router.share(wanted, world_.groups.join(session, wanted, options).group.weight());
  world_.journal.unsubscribe(session, group);
  world_.node.router.share(group, *world_.groups.leave(session, group));
}

// ---------------------------------------------------------------- connections

void QueueConsumers::acknowledged(Session& session, const mqtt::Ack& packet, Now now) {
  std::list<QueueConsumer>& consumers = clients_.at(session.conn);
  const auto it = std::ranges::find_if(consumers, [&](auto& one) { return one.acknowledge(packet, now); });
  MESHMQ_ASSERT(it != consumers.end(), "a leased message in flight has a consumer");
  // Queues take turns in a window that is too small for all of them.
  consumers.splice(consumers.end(), consumers, it);
  for (QueueConsumer& consumer : consumers) consumer.pump(now);
}

void QueueConsumers::disconnected(Session& session) {
  close(session.conn, session.interrupted ? LeaseOutcome::interrupted : LeaseOutcome::disconnected);
}

void QueueConsumers::close(ConnId conn, LeaseOutcome outcome) {
  changed_.erase(conn);
  const auto client = clients_.extract(conn);
  if (!client) return;
  for (QueueConsumer& consumer : client.mapped()) consumer.close(outcome);
}

// ---------------------------------------------------------------- queues and time

void QueueConsumers::handle(LeaseSignal signal, Now now) {
  const auto it = context_.attached.find(signal.consumer);
  if (it == context_.attached.end()) return;
  QueueConsumer& consumer = *it->second;
  consumer.handle(std::move(signal), now);
  if (consumer.has_unsent()) blocked_.insert(consumer.session().conn);
}

void QueueConsumers::node_down(std::uint16_t node) {
  for (auto& [conn, consumers] : clients_) {
    for (QueueConsumer& consumer : consumers) consumer.node_down(node);
  }
}

void QueueConsumers::work(Now now) {
  for (const ConnId conn : std::exchange(changed_, {})) bind(*world_.channels.find(conn)->session, now);
  std::erase_if(blocked_, [&](ConnId conn) {
    const auto client = clients_.find(conn);
    if (client == clients_.end()) return true;
    for (QueueConsumer& consumer : client->second) consumer.pump(now);
    return std::ranges::none_of(client->second, &QueueConsumer::has_unsent);
  });
}

void QueueConsumers::tick(Now now) {
  std::vector<ConnId> hung;
  for (auto& [conn, consumers] : clients_) {
    consumers.remove_if([](const QueueConsumer& one) { return one.is_finished(); });
    const bool holds_messages = std::ranges::any_of(consumers, &QueueConsumer::holds_messages);
    for (QueueConsumer& consumer : consumers) consumer.tick(holds_messages, now);
    if (std::ranges::any_of(consumers, [&](const auto& one) { return one.has_timed_out(now); }))
      hung.push_back(conn);
  }
  std::erase_if(clients_, [](const auto& client) { return client.second.empty(); });
  for (const ConnId conn : hung) {
    close(conn, LeaseOutcome::timeout);
    closing_.fail_hung(conn, "no PUBACK within the queue's ack_timeout", now);
  }
}

}  // namespace meshmq::broker
