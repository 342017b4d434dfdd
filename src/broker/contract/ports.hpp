#pragma once
// What one worker's broker needs from outside: a way to its own clients (Output) and to all others (Router).
// The shell implements both for real sockets and mailboxes, the simulator for virtual ones.

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/contract/ids.hpp"
#include "broker/contract/messages/frame.hpp"
#include "broker/contract/messages/shared_pick.hpp"
#include "broker/contract/reports/traffic.hpp"
#include "mqtt/message.hpp"
#include "mqtt/types.hpp"

namespace meshmq::broker {

/// Why the broker ends a connection; for logs, counters and `listeners`' shutdown counts.
enum class CloseReason : std::uint8_t {
  normal,             ///< the client sent DISCONNECT
  protocol_error,     ///< input that violates the protocol
  keepalive_timeout,  ///< [MQTT-3.1.2-22]
  idle_timeout,       ///< no CONNECT in time
  not_authorized,
  taken_over,  ///< the same client id connected again
  discarded,   ///< the same, with a clean start
  kicked,      ///< by an operator
  evacuated,   ///< it is redirected to other nodes
  contested,   ///< another client holds its exclusive subscription
  limit,       ///< a configured limit; the log line names the key
  shutting_down,
};
std::string_view to_string(CloseReason reason);

/// Bytes to one worker's clients. Never calls back into the broker.
/// Hot path: send() and send_small() take no lock and copy no payload; the shell gathers once per loop turn.
class Output {
 public:
  virtual ~Output() = default;
  /// Queues one packet; `packet_id` is patched into the copy when frame->packet_id_offset() is not 0. Returns
  /// the bytes now queued for this connection, including these.
  virtual std::size_t send(ConnId conn, const FramePtr& frame, mqtt::PacketId packet_id) = 0;
  /// Queues a packet of at most `small_packet_bytes_max` bytes (acknowledgements, PINGRESP). Same result.
  virtual std::size_t send_small(ConnId conn, std::string_view packet) = 0;
  /// Closes the connection after the queued output has been written. The shell responds with
  /// Broker::closed().
  virtual void close(ConnId conn, CloseReason reason) = 0;
  /// Pauses and resumes reading from a client, for backpressure. Input left over at the pause is passed in
  /// again on resumption, whether or not more has arrived.
  virtual void pause_reading(ConnId conn) = 0;
  virtual void resume_reading(ConnId conn) = 0;
  /// During this pause, the shell may read a little ahead in order to call Broker::input_ended().
  virtual void read_ahead(ConnId) {}
  /// Queued output is not written until resume_writing() or close().
  virtual void pause_writing(ConnId conn) = 0;
  virtual void resume_writing(ConnId conn) = 0;
  /// The CONNECT at the front of the input belongs to a session of another worker: the shell moves the socket
  /// with all unread bytes there and forgets this ConnId; no closed() follows.
  virtual void move(ConnId conn, WorkerIndex home) = 0;
  /// The socket's traffic so far, for client lists.
  virtual SocketTraffic traffic(ConnId conn) const = 0;
};
inline constexpr std::size_t small_packet_bytes_max = 12;

/// One filter of a SUBSCRIBE, as far as the rest of the node needs to know it.
struct SubscribeFilter {
  std::string filter;
  bool add_route = true;  ///< the worker has no other subscriber of this filter yet; not for shared ones
  bool retained = true;   ///< fetch the matching retained messages
  /// The client that claims this exclusive subscription; empty for an ordinary one.
  std::string claimant{};
};

/// The outcome of routing a message, as known when route() returns.
struct RouteResult {
  bool local = false;    ///< this worker has subscribers: the broker delivers to them itself
  bool matched = false;  ///< there is a subscriber somewhere in the cluster
  bool settled = true;   ///< false: Publishing::settled(token) follows; PUBACK or PUBREC waits until then
  std::uint32_t nodes_and_groups = 0;  ///< other nodes and shared groups that get a copy, for quotas
  /// Shared groups whose member this worker must choose; valid until the next call of route().
  std::span<const SharedPick> groups{};
  bool congested = false;        ///< stop reading this publisher until Publishing::resume_publishers()
  std::uint32_t bottleneck = 0;  ///< the router's id of what is congested
};

/// Routes messages from one worker to the other workers and nodes. Within a call it may use the broker's
/// journal (node/forwarding/worker_acks.hpp), but must not re-enter message or connection handling. A
/// worker's other ports are in node_ports.hpp.
class Router {
 public:
  virtual ~Router() = default;
  /// Sends the message to every other worker and node that needs it. `token` is passed to
  /// Publishing::settled(). `stored`: the result of RetainPort::retain(), whether it also waits for the disk.
  virtual RouteResult route(const mqtt::MessagePtr& message, PublishToken token, bool stored) = 0;
  /// Whether route() may find a subscriber for this topic; if not, the broker need not build a system
  /// message.
  virtual bool may_route(std::string_view /*topic*/) { return true; }
  /// Whether a subscriber of this topic is known, on a reachable node or not.
  virtual bool has_route(std::string_view /*topic*/) { return true; }
  /// The token is not settled until release() is called as often as hold().
  virtual void hold(PublishToken) {}
  virtual void release(PublishToken) {}
  /// Whether a QoS 1 or 2 message would have to be stored for an unreachable node beyond the limit.
  virtual bool lacks_room_for_hints(std::string_view /*topic*/) { return false; }
  /// Called after route() with a token, once this worker's own sessions have the message. True: it is not on
  /// disk yet, and so not settled, whatever route() returned.
  virtual bool awaits_journal(PublishToken /*token*/) { return false; }
  /// Announces filters to the cluster and fetches retained messages. Broker::subscribe_done(token) follows
  /// when all running peers have these filters and all earlier unroute() and share() changes. `filters` may
  /// be empty.
  virtual void subscribe(SubscribeToken token, std::vector<SubscribeFilter> filters) = 0;
  /// The same for a client. `connection` is never reused, and its requests are answered in order.
  virtual void subscribe_for(std::uint64_t /*connection*/, SubscribeToken token,
                             std::vector<SubscribeFilter> filters) {
    subscribe(token, std::move(filters));
  }
  /// The connection has closed. Its requests are still answered, but need no retained messages.
  virtual void subscriber_gone(std::uint64_t /*connection*/) {}
  /// The worker's last subscriber of this filter is gone.
  virtual void unroute(std::string_view filter) = 0;
  /// This worker's members of a shared group have changed; a total of 0 means that none is left.
  virtual void share(std::string_view group, GroupWeight weight) = 0;
  /// Passes a group's message to another destination, because this worker has no member for it, or only
  /// offline or full ones (`has_members`). False if there is no other: the worker then does what it can.
  /// Without members the result is always true; a message that cannot be placed is held for a while.
  virtual bool pass_on(const mqtt::MessagePtr& message, const SharedPick& pick, bool has_members) = 0;
  /// [MQTT-4.8.2-6] Sends a message that a member left unacknowledged to another member.
  virtual void redispatch(const mqtt::MessagePtr& message, std::string_view group) = 0;
  /// Applies backpressure to a publisher that is not connected to this worker, by calling Pacing::slow_down()
  /// where it is. `origin`: mqtt::Message::origin().
  virtual void slow_down(std::string_view client_id, std::uint16_t origin) = 0;
};

}  // namespace meshmq::broker
