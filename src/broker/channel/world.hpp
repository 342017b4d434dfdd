#pragma once
// The state shared by the handlers of one broker.

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string_view>

#include "base/coverage_marks.hpp"
#include "base/hash.hpp"
#include "base/jobs.hpp"
#include "base/log.hpp"
#include "base/random.hpp"
#include "broker/channel/access.hpp"
#include "broker/channel/channel_table.hpp"
#include "broker/channel/consumer_events.hpp"
#include "broker/channel/paced_jobs.hpp"
#include "broker/channel/packet_sender.hpp"
#include "broker/channel/stream_subscriptions.hpp"
#include "broker/channel/timer_wheel.hpp"
#include "broker/contract/config.hpp"
#include "broker/contract/metrics.hpp"
#include "broker/contract/node_ports.hpp"
#include "broker/contract/ports.hpp"
#include "broker/contract/ports/hook_port.hpp"
#include "broker/contract/queues/queue_catalog.hpp"
#include "broker/contract/settings/flapping.hpp"
#include "broker/contract/settings/memory_use.hpp"
#include "broker/contract/streams/stream_catalog.hpp"
#include "broker/contract/zone_history.hpp"
#include "broker/delivery/delivery.hpp"
#include "broker/delivery/dispatcher.hpp"
#include "broker/delivery/shared_dispatch.hpp"
#include "broker/delivery/shared_groups.hpp"
#include "broker/delivery/subscription_table.hpp"
#include "broker/observe/observation.hpp"
#include "broker/session/session_registry.hpp"

namespace meshmq::broker {

class SessionChecks;

/// State and output ports; the handlers (Connecting, Publishing, ...) contain the logic. Thread rule: one
/// owner.
struct World {
  World(const Config& config_of_node, WorkerIndex index, Output& out, const NodePorts& ports, Logger logger,
        std::uint64_t seed)
      : config(config_of_node),
        zones(config),
        self(index),
        output(out),
        node(ports),
        log(logger),
        random(seed),
        observation(logger, config.slow_subscribers, &sessions),
        sessions(random.next()),
        subscriptions(random.next()),
        access(metrics),
        sender(config, output, metrics),
        delivery(config, output, metrics, observation, journal, sessions),
        dispatcher(subscriptions, delivery, metrics, observation),
        groups(random.next()),
        shared(config, sessions, groups, delivery, metrics, observation, journal, node.router, random.next()),
        last_message_id(ports.entropy.next()) {}
  World(const World&) = delete;
  World& operator=(const World&) = delete;

  /// Settings marked "node" are read from here, the others through channels and sessions.
  Config config;
  ZoneHistory zones;
  const WorkerIndex self;
  Output& output;
  const NodePorts node;
  HookPort* hooks = nullptr;  ///< nullptr: there are no hook servers
  const Logger log;
  Random random;
  Metrics metrics;
  Observation observation;
  bool paused = false;      ///< see Clients::pause()
  bool turns_away = false;  ///< new connections are refused
  Allowance allowance;      ///< memory allowance of each client
  Jobs jobs;                ///< outlives the sessions, which leave their retained messages to it
  ChannelTable channels;
  TimerWheel timers;
  SessionRegistry sessions;
  SessionJournal journal{config};
  SubscriptionTable subscriptions;
  Access access;
  PacketSender sender;
  Delivery delivery;
  Dispatcher dispatcher;
  SharedGroups groups;
  SharedDispatch shared;
  /// Both are null until the first queue is declared.
  QueueCatalogPtr queues;
  ConsumerEvents* consumers = nullptr;
  /// Both are null until the first stream is declared.
  StreamCatalogPtr streams;
  StreamSubscriptions* stream_readers = nullptr;
  SessionChecks* checks = nullptr;  ///< set by its constructor
  /// The node has its whole policy, and no ACL backend. Offline sessions can be judged only then.
  bool local_rules_suffice = false;
  Flapping flapping{config.flapping};
  std::size_t connected_count = 0;
  std::size_t subscribes_pending = 0;  ///< subscriptions whose routes may not be known yet

  /// Unique in the cluster: the random starting points of two brokers lie far apart.
  std::uint64_t next_message_id() {
    if (++last_message_id == 0) ++last_message_id;
    return last_message_id;
  }
  std::uint64_t last_message_id = 0;
  /// Inbound QoS 2 records are routed only after their commit, so they form a sequence of their own.
  std::uint64_t next_qos2_record_id() {
    if (++last_qos2_record_id == 0) ++last_qos2_record_id;
    return last_qos2_record_id;
  }
  std::uint64_t last_qos2_record_id = hash_mix(last_message_id, 2);

  /// Each call of Router::subscribe() needs one.
  SubscribeToken next_subscribe_token() { return SubscribeToken(++last_subscribe.value); }
  SubscribeToken last_subscribe;

  PacedJobs paced{config, journal, [this] {
                    const SubscribeToken token = next_subscribe_token();
                    node.router.subscribe(token, {});
                    return token;
                  }};
  /// The client ids whose sessions are in SubscriptionStaging, and the CONNECTs that wait for them.
  std::map<std::string, std::vector<std::function<void(Now)>>, std::less<>> staging;
};

/// Why a connection must be closed. The text is for the log, and is a literal.
struct Fatal {
  mqtt::ReasonCode reason = mqtt::ReasonCode::protocol_error;
  std::string_view text;
  CloseReason close = CloseReason::protocol_error;
};
/// The result of a packet handler: nothing, or why the connection must be closed.
using Verdict = std::optional<Fatal>;

}  // namespace meshmq::broker
