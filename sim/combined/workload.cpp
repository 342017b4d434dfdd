// What the clients of the combined mode do.

#include <fmt/format.h>

#include <algorithm>

#include "node/contract/submissions.hpp"
#include "sim/combined/combined.hpp"
#include "sim/combined/hook_servers.hpp"
#include "sim/combined/queues.hpp"
#include "topic/shared_filter.hpp"

namespace meshmq::sim {

namespace {

constexpr std::size_t publish_window = 8;

bool has_durable_session(const ClientPlan& client) {
  return client.role == ClientPlan::Role::persistent || client.persistent_will;
}

}  // namespace

void Combined::add_client(const ClientPlan& plan) {
  const std::string id = fmt::format("d{}", clients_.size());
  Client& client = clients_.emplace_back(Client{plan, any_node()});
  const Device::Listener listener{
      [this, &client](MessageId message, bool retained) { received(client, message, retained); },
      [this, &client](MessageId message) { acknowledged(client, message); },
      [this, &client] { lost_session(client); },
      [this, id](const std::string& what) { violated(id + " " + what); },
      [this, &client] { connected(client); },
      [this, &client] { client.subscribed_at = std::min(client.subscribed_at, scheduler.now_us()); },
      [this, &client](MessageId message) { ledger_.retransmit(message, client.node, scheduler.now_us()); },
      [this, id](MessageId message) { released(id, message); }};
  const bool v5 = plan.role == ClientPlan::Role::transient || random_.percent(50);
  client.device =
      std::make_shared<Device>(id, v5 ? mqtt::Version::v5 : mqtt::Version::v3_1_1, plan.filter, listener);
  client.subscription =
      ledger_.subscription(topic::is_shared(plan.filter) ? plan.filter : id, plan.filter, plan.small_queue);
  if (consumes_queue(plan))
    client.subscription = queue_;
  else if (!plan.source.empty())
    client.subscription =
        plan.filter == "rejected" ? sink_ : ledger_.subscription("copies", plan.source, false);
  Device::Settings& settings = client.device->settings;
  settings.persistent = has_durable_session(plan);
  if (v5) settings.rejects = std::bind_front(rejects_job, plan);
  settings.clean_start = !settings.persistent && plan.role != ClientPlan::Role::transient;
  if (plan.role == ClientPlan::Role::clean) settings.subscription_qos = mqtt::QoS::at_least_once;
  if (plan_.resubscribing) add_second_subscription(client);
  if (plan.role != ClientPlan::Role::will) return;
  settings.will_topic = fmt::format("t/{}", random_.below(2));
  settings.will = ledger_.add({settings.will_topic});
}

void Combined::act() {
  scheduler.after(over_ ? 40_ms : up_to(pace_), [this] { act(); });
  Client& client = clients_[random_.below(clients_.size())];
  if (client.gone) return;
  if (client.device->idle()) return connect(client);
  if (client.device->is_served()) client.online.back().end = scheduler.now_us();
  if (over_ || quiet_ || !publishing_ || !client.device->ready()) return;
  const bool transient = client.plan.role == ClientPlan::Role::transient;
  if (disconnecting_ && random_.percent(transient ? 30 : 4)) return disconnect(client);
  change_subscriptions(client);
  const bool publishes = !transient && client.plan.role != ClientPlan::Role::will;
  if (publishes && client.device->in_flight() < publish_window) publish(client);
}

void Combined::connect(Client& client) {
  if (client.plan.role == ClientPlan::Role::will && publishing_) return owe_will(client);
  if (!over_ && publishing_ && (random_.percent(50) || scheduler.now_us() < client.offline_until)) return;
  if (plan_.wandering || std::ranges::count(names_, client.node) == 0) client.node = any_node();
  const auto process = serving(client.node);
  if (process == nullptr) return;
  if (client.plan.role == ClientPlan::Role::clean) ledger_.cancel(client.subscription);
  if (client.plan.role == ClientPlan::Role::transient)
    client.device->settings.persistent = random_.percent(60);
  note(client.device->id() + " connects to " + client.node);
  client.connecting_since = scheduler.now_us();
  client.device->settings.zone = plan_.zone_of(client.plan, configs_[client.node].broker);
  client.visited.insert(client.node);
  history_.visit(client.device->id(), client.node);
  client.device->connect(process);
}

/// A client that has missed a refusal sends that message again, after later ones that were accepted.
void Combined::connected(Client& client) {
  if (outcome_.faults == 0) bound_latency(client, "CONNACK", client.connecting_since, latency_max);
  history_.locate(client.device->id());
  client.online.push_back({scheduler.now_us(), scheduler.now_us()});
  const std::uint64_t refused = counted().refused;
  for (const auto& [message, refused_before] : client.refusable) {
    if (refused != refused_before && ledger_.entries()[message].acknowledged_at < 0)
      ledger_.suspect_refusal(message);
  }
}

void Combined::lost_session(Client& client) {
  const std::string& id = client.device->id();
  const Excuse excuse = excuses_.for_new_session({client.connecting_since, scheduler.now_us()});
  excuse.empty() ? violated(id + " lost its session")
                 : note(fmt::format("{} begins a new session: {}", id, excuse));
  history_.new_session(id);
  client.subscribed_at = client.second.change.end = client.second.held.begin = Span::open;
}

void Combined::disconnect(Client& client) {
  note(client.device->id() + " disconnects");
  if (random_.percent(client.plan.small_queue ? 50 : 15))
    client.offline_until = scheduler.now_us() + up_to(6_s);
  client.device->vanish();
}

void Combined::take_offline(std::size_t client, Micros time) {
  clients_[client].device->vanish();
  clients_[client].offline_until = scheduler.now_us() + time;
}

void Combined::move_client(std::size_t client) {
  std::string& node = clients_[client].node;
  const auto next = std::upper_bound(names_.begin(), names_.end(), node);
  node = next == names_.end() ? names_.front() : *next;
  clients_[client].device->vanish();
}

void Combined::visit(std::size_t client, const std::string& node, bool persistent) {
  Client& visitor = clients_[client];
  take_offline(client, 10_s);
  visitor.node = node;
  visitor.visited.insert(node);
  history_.visit(visitor.device->id(), node);
  visitor.connecting_since = scheduler.now_us();
  visitor.device->settings.persistent = persistent;
  visitor.device->settings.zone = plan_.zone_of(visitor.plan, configs_[node].broker);
  visitor.device->connect(find(node));
}

void Combined::owe_will(Client& client) {
  client.gone = true;
  // The will of a clean session is in memory only, and all nodes may crash together.
  if (plan_.faults == FaultKind::crashes && !client.plan.persistent_will) return;
  const MessageId will = *client.device->settings.will;
  note(fmt::format("{} is gone; its will is {}", client.device->id(), will));
  // The will may have been published already, so only subscriptions that have existed all along are owed it.
  Ledger::Subscriptions lasting = 0;
  for (const Client& other : clients_) {
    if (other.plan.role == ClientPlan::Role::persistent && !other.plan.late) lasting |= other.subscription;
  }
  ledger_.publish(will, lasting, scheduler.now_us());
  ledger_.acknowledge(will, scheduler.now_us());
}

Ledger::Subscriptions Combined::existing_subscriptions() const {
  Ledger::Subscriptions existing = sink_ | bridge_ | queue_ | faulty_sink_;
  for (const Client& client : clients_) {
    const bool promised = has_durable_session(client.plan) || plan_.faults == FaultKind::none;
    if (promised && client.device->subscribed()) existing |= client.subscription;
    if (is_in_force(client.second)) existing |= client.second.subscription;
  }
  return existing;
}

void Combined::publish(Client& client) {
  Publication publication = plan_.next_publication(random_);
  if (over_) publication.delay_s = 0;
  if (!publication.through_api && !publication.through_bridge) publication.publisher = client.device->id();
  // [MQTT5 4.6] Order is a matter of one session. Only a healthy cluster also keeps it across clean starts.
  if (plan_.faults != FaultKind::none && client.plan.role == ClientPlan::Role::clean &&
      !publication.publisher.empty())
    publication.publisher += fmt::format("/{}", client.connecting_since);
  const MessageId message = ledger_.add(publication);
  const Ledger::Subscriptions origin = publication.through_bridge ? bridge_ : 0;
  ledger_.publish(message, existing_subscriptions() & ~origin, scheduler.now_us());
  ++outcome_.published;
  if (plan_.hooks && !publication.through_bridge) publication.topic.insert(0, unhooked_prefix);
  const std::string topic = publication.delay_s == 0
                                ? publication.topic
                                : fmt::format("$delayed/{}/{}", publication.delay_s, publication.topic);
  if (publication.through_bridge) {
    const std::string payload = Device::payload_of(message);
    return receive_from_bridge(message, mqtt::Message::make({.topic = topic,
                                                             .payload = payload,
                                                             .qos = publication.qos,
                                                             .retain = publication.retain,
                                                             .expiry_s = publication.expiry_s}));
  }
  if (publication.through_api) return submit(message, topic);
  if (verbose_)
    note(fmt::format("{}@{} publishes {} to {} at QoS {}", client.device->id(), client.node, message, topic,
                     static_cast<int>(publication.qos)));
  if (client.device->version() == mqtt::Version::v5)
    client.refusable.emplace_back(message, counted().refused);
  ledger_.send_to(message, client.node);
  client.device->publish(message, topic, publication.qos, publication.retain, publication.expiry_s);
}

void Combined::submit_many(Publication publication, std::size_t count) {
  publication.through_api = true;
  for (; count > 0; --count) {
    const MessageId message = ledger_.add(publication);
    ledger_.publish(message, existing_subscriptions(), scheduler.now_us());
    submit(message, publication.topic);
  }
}

void Combined::submit(MessageId message, const std::string& topic) {
  const auto process = serving(api_node_.empty() ? any_node() : api_node_);
  if (process == nullptr) return;
  const Publication publication = ledger_.entries()[message].publication;
  note(fmt::format("the API of {} publishes {} to {}", process->name(), message, topic));
  ledger_.send_to(message, process->name());
  const auto done = [this, message, qos = publication.qos](broker::PublishRefusal refusal, Now) {
    if (refusal != broker::PublishRefusal::none || qos == mqtt::QoS::at_most_once) return;
    note(fmt::format("{} is acknowledged", message));
    ledger_.acknowledge(message, scheduler.now_us());
  };
  process->with_control([&](node::Control& control, Now now) {
    const std::string payload = Device::payload_of(message, publication.padding);
    const mqtt::MessagePtr made = mqtt::Message::make({.topic = topic,
                                                       .payload = payload,
                                                       .qos = publication.qos,
                                                       .retain = publication.retain,
                                                       .expiry_s = publication.expiry_s,
                                                       .created_at = now.wall});
    control.submissions().submit(made, broker::Origin::api, done, now);
  });
}

void Combined::bound_latency(const Client& client, std::string_view what, Micros since, Micros limit) {
  const Micros waited = scheduler.now_us() - std::max(since, client.connecting_since);
  if (waited > limit)
    violated(fmt::format("{} waits {} ms for {}", client.device->id(), waited / 1000, what));
}

void Combined::acknowledged(const Client& client, MessageId message) {
  if (verbose_) note(fmt::format("{} is acknowledged", message));
  ledger_.acknowledge(message, scheduler.now_us());
  if (acknowledgement_max_ != 0)
    bound_latency(client, "an acknowledgement", ledger_.entries()[message].published_at,
                  acknowledgement_max_);
}

void Combined::record(const Client& client, MessageId message, Ledger::Subscriptions subscription) {
  const Publication& publication = ledger_.entries()[message].publication;
  const bool job = is_ordered_job(plan_, client.plan, message);
  if (!job && (client.plan.role != ClientPlan::Role::persistent || !client.plan.source.empty())) return;
  const bool shared = !job && topic::is_shared(client.plan.filter);
  const Span held = client.second.held;
  const Micros second_since = ledger_.entries()[message].published_at < held.end ? held.begin : Span::open;
  deliveries_.push_back(
      {.message = message,
       .subscription = subscription,
       .client = client.device->id(),
       .session = job ? job_lane() : client.device->id(),
       .at = scheduler.now_us(),
       .subscribed_at = subscription == client.subscription ? client.subscribed_at : second_since,
       .group = shared ? client.plan.filter : "",
       .small_queue = client.plan.small_queue,
       .once = !job && publication.qos == mqtt::QoS::exactly_once,
       .ordered = !shared && publication.is_ordered()});
}

void Combined::released(const std::string& client_id, MessageId message) {
  const auto delivery = std::find_if(deliveries_.rbegin(), deliveries_.rend(), [&](const Delivery& one) {
    return one.message == message && one.client == client_id;
  });
  if (delivery != deliveries_.rend()) delivery->released_at = scheduler.now_us();
}

/// The other side of a partition may presume the client dead, and tell its own subscribers and rules.
void Combined::check_will(const Client& receiver, MessageId message) {
  if (!receiver.plan.source.empty()) return;
  const bool stayed_on_side = std::ranges::includes(same_side_, receiver.visited);
  for (const Client& owner : clients_) {
    const bool connected = owner.device->is_served() && serving(owner.node) != nullptr;
    const bool is_near = (receiver.visited.size() == 1 && owner.node == receiver.node) ||
                         (stayed_on_side && same_side_.contains(owner.node));
    if (owner.device->settings.will == message && connected && is_near)
      violated(fmt::format("{} receives the will of {}, which is connected", receiver.device->id(),
                           owner.device->id()));
  }
}

void Combined::received(const Client& client, MessageId message, bool retained) {
  ++outcome_.delivered;
  if (verbose_) note(fmt::format("{}@{} receives {}", client.device->id(), client.node, message));
  const bool by_second = ledger_.matches(message, client.second.subscription);
  if (!by_second && !ledger_.matches(message, client.subscription))
    return violated(fmt::format("{} receives {} without a subscription", client.device->id(), message));
  check_will(client, message);
  if (by_second) check_unsubscribed(client, message);
  const Ledger::Subscriptions subscription = by_second ? client.second.subscription : client.subscription;
  const bool first = ledger_.receive(message, subscription);
  // A retained message is delivered again with every SUBSCRIBE.
  if (retained) return;
  record(client, message, subscription);
  const Ledger::Entry& entry = ledger_.entries()[message];
  const bool direct =
      client.plan.source.empty() && !topic::is_shared(client.plan.filter) && entry.publication.delay_s == 0;
  if (first && direct && outcome_.faults == 0 && entry.acknowledged_at >= 0)
    bound_latency(client, "a message", entry.acknowledged_at, latency_max);
}

}  // namespace meshmq::sim
