#include "broker/queues/consumers.hpp"

#include <algorithm>

#include "broker/channel/connect/closing.hpp"
#include "broker/channel/subscribe/judge.hpp"

namespace meshmq::broker {

namespace {

constexpr std::size_t consumer_credit_max = 1000;

/// The queue that a stored group would name if the client subscribed now.
const DeclaredQueue* queue_meant_by(const QueueCatalog& queues, std::string_view group,
                                    std::string_view mountpoint) {
  if (const std::string_view name = queue_name_in(group); !name.empty())
    return queues.named_by({"$queue", name}, mountpoint);
  const auto parts = topic::parse_shared(group);
  if (!parts || !parts->filter.starts_with(mountpoint)) return nullptr;
  return queues.named_by({parts->group, parts->filter.substr(mountpoint.size())}, mountpoint);
}

bool concerns_queue(const QueueCatalog& queues, std::string_view group, const Session& session) {
  return queues.of_group(group) != nullptr || queue_meant_by(queues, group, session.mountpoint()) != nullptr;
}

std::map<std::string, SubscriptionOptions> memberships_of(const Session& session,
                                                          const QueueCatalog& queues) {
  std::map<std::string, SubscriptionOptions> groups;
  if (!session.shared) return groups;
  for (const SharedRef& ref : *session.shared) {
    const std::string_view group = ref.group->name->text();
    if (concerns_queue(queues, group, session)) groups.emplace(group, ref.group->members[ref.index].options);
  }
  return groups;
}

}  // namespace

// ---------------------------------------------------------------- subscriptions

void QueueConsumers::groups_changed(const Session& session) {
  if (session.online && (session.shared || clients_.contains(session.conn))) changed_.insert(session.conn);
}

void QueueConsumers::subscription_changed(const Session& session, std::string_view filter) {
  if (concerns_queue(*world_.queues, filter, session)) groups_changed(session);
}

void QueueConsumers::catalog_changed(const QueueCatalog& before) {
  const QueueCatalog& queues = *world_.queues;
  world_.groups.for_each([&](const SharedGroup& group) {
    const std::string_view name = group.name->text();
    const DeclaredQueue* former = before.of_group(name);
    if (former != nullptr && former == queues.of_group(name)) return;
    for (const GroupMember& member : group.members) {
      if (former != nullptr || concerns_queue(queues, name, *member.session)) groups_changed(*member.session);
    }
  });
}

void QueueConsumers::bind(Session& session, Now now) {
  const QueueCatalog& queues = *world_.queues;
  for (const auto& [group, options] : memberships_of(session, queues)) capture(session, group, options);
  auto groups = memberships_of(session, queues);
  std::erase_if(groups, [&](const auto& item) { return queues.of_group(item.first) == nullptr; });

  Client& client = clients_[session.conn];
  std::list<QueueConsumer>& consumers = client.consumers;
  // A client may acknowledge a job of its previous connection, which must not match one of this.
  if (consumers.empty() && !groups.empty() && !(session.journal && session.journal->qos2_ids))
    session.inflight.diverge(world_.random.next());
  std::list<QueueConsumer> bound;
  for (const auto& item : groups) {
    const DeclaredQueue& queue = *queues.of_group(item.first);
    auto it =
        std::ranges::find_if(consumers, [&](const auto& one) { return one.is(item.first, queue.lane); });
    if (it == consumers.end())
      it = consumers.emplace(it, context_, session, client.load, item.first, queue.lane);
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
  const bool allowed =
      !session.is_suspended(wanted) && permits(Judge(world_, session).subscription(wanted, options.qos()));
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
  Client& client = clients_.at(session.conn);
  std::list<QueueConsumer>& consumers = client.consumers;
  const auto it = std::ranges::find_if(consumers, [&](auto& one) { return one.acknowledge(packet, now); });
  MESHMQ_ASSERT(it != consumers.end(), "a leased message in flight has a consumer");
  // Queues take turns in a window that is too small for all of them.
  consumers.splice(consumers.end(), consumers, it);
  pump(client, now);
}

bool QueueConsumers::pump(Client& client, Now now) {
  bool yields = false;
  for (QueueConsumer& consumer : client.consumers) {
    consumer.pump(yields, now);
    yields = yields || consumer.has_turn();
  }
  return std::ranges::any_of(client.consumers, &QueueConsumer::awaits_room);
}

void QueueConsumers::disconnected(Session& session, bool cleanly) {
  const LeaseOutcome own = cleanly ? LeaseOutcome::left_alone : LeaseOutcome::disconnected;
  close(session.conn, session.interrupted ? LeaseOutcome::interrupted : own);
}

void QueueConsumers::close(ConnId conn, LeaseOutcome outcome) {
  changed_.erase(conn);
  const auto client = clients_.extract(conn);
  if (!client) return;
  if (client.mapped().load.held > 1 && outcome != LeaseOutcome::interrupted)
    outcome = outcome == LeaseOutcome::left_alone ? LeaseOutcome::left : LeaseOutcome::lost;
  for (QueueConsumer& consumer : client.mapped().consumers) consumer.close(outcome);
}

// ---------------------------------------------------------------- queues and time

void QueueConsumers::handle(LeaseSignal signal, Now now) {
  const auto it = context_.attached.find(signal.consumer);
  if (it == context_.attached.end()) return;
  QueueConsumer& consumer = *it->second;
  consumer.handle(std::move(signal), now);
  const ConnId conn = consumer.session().conn;
  if (signalled_.empty() || signalled_.back() != conn) signalled_.push_back(conn);
}

void QueueConsumers::end_batch(Now now) {
  for (const ConnId conn : signalled_) {
    const auto client = clients_.find(conn);
    if (client != clients_.end() && pump(client->second, now)) blocked_.insert(conn);
  }
  signalled_.clear();
}

void QueueConsumers::node_down(std::uint16_t node) {
  for (auto& [conn, client] : clients_) {
    for (QueueConsumer& consumer : client.consumers) consumer.node_down(node);
  }
}

void QueueConsumers::work(Now now) {
  for (const ConnId conn : std::exchange(changed_, {})) bind(*world_.channels.find(conn)->session, now);
  std::erase_if(blocked_, [&](ConnId conn) {
    const auto client = clients_.find(conn);
    return client == clients_.end() || !pump(client->second, now);
  });
}

void QueueConsumers::tick(Now now) {
  std::vector<ConnId> hung;
  for (auto& [conn, client] : clients_) {
    std::list<QueueConsumer>& consumers = client.consumers;
    consumers.remove_if([](const QueueConsumer& one) { return one.is_finished(); });
    for (QueueConsumer& consumer : consumers) consumer.tick(now);
    if (std::ranges::any_of(consumers, [&](const auto& one) { return one.has_timed_out(now); }))
      hung.push_back(conn);
  }
  std::erase_if(clients_, [](const auto& client) { return client.second.consumers.empty(); });
  for (const ConnId conn : hung) {
    close(conn, LeaseOutcome::timeout);
    closing_.fail_hung(conn, "no PUBACK within the queue's ack_timeout", now);
  }
}

}  // namespace meshmq::broker
