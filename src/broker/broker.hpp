#pragma once
// One worker's world of clients: channels, sessions, subscriptions. Pure: driven by its owner, knows no
// peers.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/log.hpp"
#include "base/time.hpp"
#include "broker/contract/config.hpp"
#include "broker/contract/memory_use.hpp"
#include "broker/contract/metrics.hpp"
#include "broker/contract/node_ports.hpp"
#include "broker/contract/peer.hpp"
#include "broker/contract/ports.hpp"
#include "broker/contract/publish_refusal.hpp"
#include "broker/delivery/evictions.hpp"
#include "mqtt/message.hpp"

namespace meshmq::broker {

class Access;
class Authorizing;
class Clients;
class Connecting;
class Dispatcher;
class Explaining;
class Observation;
class Pacing;
class Publishing;
class SessionJournal;
class SessionLife;
class SessionTransfer;
class SharedDispatch;
class Subscribing;
class Throttling;

/// Drives every channel of one worker. Connections' events come in by its methods, the node's go to the part
/// that they are for; effects leave through Output and NodePorts. Thread rule: one owner. Nothing here may be
/// called from within a port.
class Broker {
 public:
  /// `output` and the ports must outlive the broker. `seed` makes assigned client ids unpredictable.
  Broker(const Config& config, WorkerIndex self, Output& output, const NodePorts& node, Logger log,
         std::uint64_t seed);
  ~Broker();

  // --- events from connections
  void open(ConnId conn, Peer peer, Now now);
  void open(ConnId conn, std::string peername, Now now) {
    open(conn, Peer{.name = std::move(peername)}, now);
  }
  /// Handles whole packets at the front of `bytes` and returns how many bytes they took; the shell keeps the
  /// rest and hands it in again with what follows. After Output::close() or move() of `conn` nothing more is
  /// taken.
  [[nodiscard]] std::size_t handle_bytes(ConnId conn, std::string_view bytes, Now now);
  /// A hint that handle_bytes() follows for these. It changes nothing, and they may be unknown.
  void expect_bytes(std::span<const ConnId> conns) const;
  /// The socket is gone, by either side's doing.
  void closed(ConnId conn, Now now);
  /// The connection's queued output fell below half of Config::output_bytes_max.
  void drained(ConnId conn, Now now);
  /// Ends one connection with a goodbye; its session lives on.
  void end_connection(ConnId conn, Now now);

  // --- the parts, for events from the node: each says what it takes
  Dispatcher& dispatcher();     ///< messages for subscribers, from other workers and nodes
  SharedDispatch& shared();     ///< the same for members of shared groups
  Publishing& publishing();     ///< what goes out, and when it is settled
  Pacing& pacing();             ///< publishers that are too fast for others
  Throttling& throttling();     ///< rate limits and quotas
  Subscribing& subscribing();   ///< subscriptions of clients that are connected
  Connecting& connecting();     ///< answers about clients and sessions that want to come in
  SessionTransfer& transfer();  ///< sessions on their way to other nodes and to the disk
  SessionJournal& journal();    ///< changes of durable sessions
  SessionLife& life();          ///< what follows when the disk has them
  Access& access();             ///< rules of who may do what
  Authorizing& authorizing();   ///< answers of backends about clients that are connected
  Clients& clients();           ///< lists, and what operators do with clients
  Observation& observation();   ///< what operators look at
  Explaining explaining();      ///< why a message would reach a client, or not
  const Metrics& metrics() const;
  /// Since the last call.
  Evictions take_evictions();

  // --- answers that more than one part waits for
  /// Answer to Router::subscribe(): every live peer has the routes (or the wait is over); one list of
  /// retained messages for each filter, in order. `refused`: filters, by number, that somebody else has for
  /// himself.
  void subscribe_done(SubscribeToken token, std::vector<std::vector<mqtt::MessagePtr>> retained, Now now,
                      std::span<const std::size_t> refused = {});
  /// Answer of RetainPort: nobody keeps the message. A 3.x client that waits for an acknowledgement is
  /// disconnected, since none could say so: it keeps the message and sends it again.
  void publish_refused(PublishToken token, PublishRefusal why, Now now);

  // --- time and settings
  /// After each batch of events: what must not happen within one, and a slice of what takes long.
  void work(Now now);
  /// There is more of that: call work() again soon.
  bool has_work() const;
  /// Keep-alive, session expiry, will delay, retries. Call at least every Config::tick_interval.
  void tick(Now now);
  /// Other settings, with as many zones. Connections keep the limits of their zone that they began with, and
  /// sessions those of their last connection; what Config marks "node" holds at once.
  void reconfigure(const Config& config);
  /// How short the node's memory is, from now on.
  void set_memory_use(MemoryUse use);

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

}  // namespace meshmq::broker
