#pragma once
// What one worker's broker needs from the outside: a way to its clients (Output) and one to everybody else's
// (Router). The shell implements both for real sockets and mailboxes, the simulator for virtual ones.

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/strong_id.hpp"
#include "base/time.hpp"
#include "broker/contract/frame.hpp"
#include "broker/contract/shared_pick.hpp"
#include "broker/contract/traffic.hpp"
#include "mqtt/message.hpp"
#include "mqtt/types.hpp"

namespace meshmq::broker {

/// Index of a connection in its worker's table; chosen by the shell, reused only after Broker::closed().
using ConnId = StrongId<struct ConnIdTag, std::uint32_t>;
/// Workers of a node are numbered from 0.
using WorkerIndex = StrongId<struct WorkerIndexTag, std::uint16_t>;
/// Names an answer that comes later, as a number between threads. Each kind of question has its own: unique
/// per broker, never reused, 0 names none.
using Token = std::uint64_t;
using PublishToken = StrongId<struct PublishTokenTag, Token>;
using SubscribeToken = StrongId<struct SubscribeTokenTag, Token>;
using SessionToken = StrongId<struct SessionTokenTag, Token>;
using AdmissionToken = StrongId<struct AdmissionTokenTag, Token>;

/// Why the broker ends a connection; for logs, counters and `listeners`' shutdown counts.
enum class CloseReason : std::uint8_t {
  normal,             ///< the client said DISCONNECT
  protocol_error,     ///< bytes that no client should send
  keepalive_timeout,  ///< [MQTT-3.1.2-22]
  idle_timeout,       ///< no CONNECT in time
  not_authorized,
  taken_over,  ///< the same client id connected again
  discarded,   ///< the same, with a clean start
  kicked,      ///< by an operator
  evacuated,   ///< other nodes are to serve it
  contested,   ///< another client has its exclusive subscription
  limit,       ///< a configured limit; the log line names the key
  shutting_down,
};
std::string_view to_string(CloseReason reason);

/// Bytes to one worker's clients. Never calls back into the broker.
/// Hot path: send() and send_small() take no lock and copy no payload; the shell gathers once per loop turn.
class Output {
 public:
  virtual ~Output() = default;
  /// Queues one packet; `packet_id` is patched into the copy when frame->packet_id_offset() is not 0.
  /// Returns the bytes that now wait for this connection, including these.
  virtual std::size_t send(ConnId conn, const FramePtr& frame, mqtt::PacketId packet_id) = 0;
  /// Queues a packet of at most `small_packet_bytes_max` bytes (acknowledgements, PINGRESP). Same result.
  virtual std::size_t send_small(ConnId conn, std::string_view packet) = 0;
  /// Ends the connection after what is queued has been written. The shell answers with Broker::closed().
  virtual void close(ConnId conn, CloseReason reason) = 0;
  /// Stops and restarts reading from a client that outruns what it feeds. Input that was left over when it
  /// was paused is handed in again after the restart, whether more has come or not.
  virtual void pause_reading(ConnId conn) = 0;
  virtual void resume_reading(ConnId conn) = 0;
  /// Somebody waits for this client's acknowledgements: its input is never read late to save wake-ups.
  virtual void read_promptly(ConnId) {}
  /// What is queued is not written until resume_writing() or close().
  virtual void pause_writing(ConnId conn) = 0;
  virtual void resume_writing(ConnId conn) = 0;
  /// The CONNECT at the front of the input belongs to a session of another worker: the shell moves the socket
  /// with all unread bytes there and forgets this ConnId; no closed() follows.
  virtual void move(ConnId conn, WorkerIndex home) = 0;
  /// What went over its socket so far. For lists.
  virtual SocketTraffic traffic(ConnId conn) const = 0;
};
inline constexpr std::size_t small_packet_bytes_max = 12;

/// One filter of a SUBSCRIBE, as far as the rest of the node has to know.
struct SubscribeFilter {
  std::string filter;
  bool add_route = true;  ///< the worker has no other subscriber of this filter yet; not for shared ones
  bool retained = true;   ///< wants the retained messages that match
  /// Who asks to be the only one to have this exclusive subscription; empty: an ordinary one.
  std::string claimant{};
};

/// What became of a published message, known when route() returns.
struct RouteResult {
  bool local = false;    ///< this worker has subscribers: the broker delivers to them itself
  bool matched = false;  ///< somebody, anywhere, is subscribed
  bool settled = true;   ///< false: Publishing::settled(token) follows; PUBACK or PUBREC waits until then
  std::uint32_t nodes_and_groups = 0;  ///< other nodes and shared groups that get a copy, for quotas
  /// Members of shared groups that this worker is to choose; borrowed until the next call of route().
  std::span<const SharedPick> groups{};
  bool congested = false;  ///< stop reading this publisher until Publishing::resume_publishers()
};

/// Where messages go: the other workers and nodes, seen from one worker. Never calls back into the broker
/// from within a call. What else a worker wants of its node: node_ports.hpp.
class Router {
 public:
  virtual ~Router() = default;
  /// Sends the message to every other worker and node that needs it. `token` is what Publishing::settled()
  /// will name; `stored`: it waits for the disk as well, as RetainPort::retain() has said.
  virtual RouteResult route(const mqtt::MessagePtr& message, PublishToken token, bool stored) = 0;
  /// The publisher of the next message, which has this token, is not slowed by a slightly later answer.
  virtual void allow_delayed_ack(PublishToken) {}
  /// Whether route() may find somebody for this topic; if not, the broker need not make a message of its own.
  virtual bool may_route(std::string_view /*topic*/) { return true; }
  /// Whether a message of QoS 1 or 2 would have to be stored for an unreachable node beyond the limit.
  virtual bool lacks_room_for_hints(std::string_view /*topic*/) { return false; }
  /// Follows route() with a token, when this worker's own sessions have the message. True: a disk does not
  /// have it yet, and it is not settled, whatever route() has said.
  virtual bool awaits_journal(PublishToken /*token*/) { return false; }
  /// Makes filters known to the cluster and fetches retained messages. Answered by
  /// Broker::subscribe_done(token), when all live peers know these filters, and what unroute() and share()
  /// have said before. There may be no filters.
  virtual void subscribe(SubscribeToken token, std::vector<SubscribeFilter> filters) = 0;
  /// The worker's last subscriber of this filter is gone.
  virtual void unroute(std::string_view filter) = 0;
  /// The members of a shared group on this worker have changed; total 0: there are none any more.
  virtual void share(std::string_view group, GroupWeight weight) = 0;
  /// This worker has no member for a message that came for a group, or only such as are away or full
  /// (`has_members`): somebody else is to take it. False if nobody else could: the worker does what it can.
  /// Without members the answer is always true; what cannot be placed is kept for a while.
  virtual bool pass_on(const mqtt::MessagePtr& message, const SharedPick& pick, bool has_members) = 0;
  /// [MQTT-4.8.2-6] A message that a member left behind unacknowledged: another one is to get it.
  virtual void redispatch(const mqtt::MessagePtr& message, std::string_view group) = 0;
  /// The publisher of a message, which is not connected to this worker, feeds a client that does not keep up:
  /// Pacing::slow_down() where it is. `origin`: mqtt::Message::origin().
  virtual void slow_down(std::string_view client_id, std::uint16_t origin) = 0;
};

}  // namespace meshmq::broker
