#pragma once
// One worker's clients: channels, sessions and subscriptions. Pure: driven by its owner, unaware of peers.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/log.hpp"
#include "base/node_time.hpp"
#include "base/time.hpp"
#include "broker/contract/config.hpp"
#include "broker/contract/messages/publish_refusal.hpp"
#include "broker/contract/metrics.hpp"
#include "broker/contract/node_ports.hpp"
#include "broker/contract/ports.hpp"
#include "broker/contract/ports/peer.hpp"
#include "broker/contract/settings/memory_use.hpp"
#include "broker/delivery/evictions.hpp"
#include "mqtt/message.hpp"

namespace meshmq::broker {

class Access;
class Authorizing;
class Clients;
class Connecting;
class Dispatcher;
class Explaining;
class Hooking;
class Lanes;
class Observation;
class PacedJobs;
class Pacing;
class Publishing;
class Queues;
class SessionJournal;
class SessionLife;
class SessionTransfer;
class SharedDispatch;
class Streams;
class Subscribing;
class Throttling;

/// Drives every channel of one worker. Connection events arrive through its methods, and node events go
/// directly to the responsible part; effects leave through Output and NodePorts. Thread rule: one owner.
/// Nothing here may be called from within a port.
class Broker {
 public:
  /// `output` and the ports must outlive the broker. `seed` keys the hash tables.
  Broker(const Config& config, WorkerIndex self, Output& output, const NodePorts& node, Logger log,
         std::uint64_t seed);
  ~Broker();

  // --- events from connections
  void open(ConnId conn, Peer peer, Now now);
  void open(ConnId conn, std::string peername, Now now) {
    open(conn, Peer{.name = std::move(peername)}, now);
  }
  /// Handles the complete packets at the front of `bytes` and returns how many bytes they occupied; the shell
  /// retains the rest and passes it again with the next input. Nothing more is consumed after Output::close()
  /// or move() of `conn`.
  [[nodiscard]] std::size_t handle_bytes(ConnId conn, std::string_view bytes, Now now);
  /// A prefetch hint: handle_bytes() follows for these connections. It changes nothing; unknown ids are
  /// allowed.
  void expect_bytes(std::span<const ConnId> conns) const;
  /// After Output::read_ahead(): the client sends nothing beyond `unread`. The connection stays open.
  void input_ended(ConnId conn, std::string_view unread);
  /// The socket was closed by either side.
  void closed(ConnId conn, Now now);
  /// The connection's queued output fell below half of Config::output_bytes_max.
  void drained(ConnId conn, Now now);
  /// Disconnects one client gracefully; its session is kept.
  void end_connection(ConnId conn, Now now);

  // --- the parts, which receive events from the node
  Dispatcher& dispatcher();     ///< messages for subscribers, from other workers and nodes
  SharedDispatch& shared();     ///< the same for members of shared groups
  Publishing& publishing();     ///< routing and acknowledgement of published messages
  Pacing& pacing();             ///< backpressure on publishers
  Throttling& throttling();     ///< rate limits and quotas
  Subscribing& subscribing();   ///< subscriptions of connected clients
  Connecting& connecting();     ///< CONNECT: authentication results, session claims
  SessionTransfer& transfer();  ///< sessions moving to other nodes or to the disk
  SessionJournal& journal();    ///< changes to durable sessions
  SessionLife& life();          ///< session life cycle, and actions after a commit
  Access& access();             ///< ACL checks
  Authorizing& authorizing();   ///< backend responses about connected clients
  Hooking& hooking();           ///< messages and events for hook servers
  Clients& clients();           ///< client lists and operator actions
  Lanes& lanes();               ///< the backlogs of sinks and queues
  Queues& queues();             ///< declared queues and their consumers
  Streams& streams();           ///< declared streams and their readers
  Observation& observation();   ///< traces, topic metrics, latencies
  Explaining explaining();      ///< whether and why a message would reach a client
  PacedJobs& jobs();            ///< long work on sessions
  const Metrics& metrics() const;
  /// The evictions since the last call.
  Evictions take_evictions();
  /// See Delivery.
  void trim_surplus(std::uint64_t bytes_max, Shortage shortage, Now now, std::function<void(Surplus)> done);
  std::uint64_t take_surplus_growth();

  // --- responses that several parts wait for
  /// Response to Router::subscribe(): every running peer has the routes, or the wait has timed out.
  /// `retained` has one list for each filter, in order. `refused`: indexes of filters that another client
  /// holds exclusively.
  void subscribe_done(SubscribeToken token, std::vector<std::vector<mqtt::MessagePtr>> retained, Now now,
                      std::span<const std::size_t> refused = {});
  /// Response from RetainPort: the message could not be stored. MQTT 3 has no negative acknowledgement, so a
  /// client that waits for one is disconnected; it then sends the message again.
  void publish_refused(PublishToken token, PublishRefusal why, Now now);

  // --- time and settings
  /// Call after each batch of events: runs deferred actions and one slice of long-running work.
  void work(Now now);
  /// Work remains: call work() again soon.
  bool has_work() const;
  /// Keep-alive, session expiry, will delay, retries. Call at least every Config::tick_interval.
  void tick(Now now);
  /// Applies new settings, in which zones keep their numbers. Connections keep the zone limits that
  /// they started with, and sessions those of their last connection; what Config marks "node" applies at
  /// once.
  void reconfigure(const Config& config);
  /// See TimeChange for when to call it.
  void set_time(const TimeChange& change, Now now);
  const NodeTime& time() const;
  /// Sets the node's current memory pressure.
  void set_memory_use(MemoryUse use);

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

}  // namespace meshmq::broker
