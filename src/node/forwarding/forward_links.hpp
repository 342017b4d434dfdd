#pragma once
// One worker's forwarding links: out to every other node, in from every other node's workers.

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/histogram.hpp"
#include "base/log.hpp"
#include "base/time.hpp"
#include "broker/contract/reports/discards.hpp"
#include "broker/explain.hpp"
#include "cluster/forwarding/forward.hpp"
#include "node/contract/config.hpp"
#include "node/contract/envelope.hpp"
#include "node/contract/ports.hpp"
#include "node/forwarding/clock_offset.hpp"
#include "node/forwarding/forward_origin.hpp"
#include "node/forwarding/link_pressure.hpp"

namespace meshmq::node {

/// Counters of forwarding; part of the worker's metrics.
struct ForwardCounters {
  std::uint64_t sent = 0;
  std::uint64_t received = 0;
  std::uint64_t dropped = 0;
};

/// A message for shared groups that its destination has not acknowledged, and that needs another member.
struct HandedBack {
  Envelope envelope;  ///< the picks; its ordinary part stays with the link
  Token token = 0;    ///< if not 0, the caller takes over its wait
  Slot slot{};
  std::uint64_t number = 0;  ///< its sequence number on the link to that slot
};

/// Messages that durable sessions may be owed do not expire, unless those sessions have failed over.
struct HintRetention {
  bool any_durable = false;
  std::span<const std::string> promoted{};
};

/// The outcome of forwarding one copy.
enum class Forwarded : std::uint8_t {
  sent,     ///< in transit; nothing waits for it
  tracked,  ///< in transit; the token is confirmed on arrival
  dropped,  ///< no room, or no such node
};

/// Pure. Thread rule: one owner. Messages are batched in one frame per node and sent at end_of_turn().
class ForwardLinks {
 public:
  ForwardLinks(const Config& config, WorkerIndex self, std::uint64_t incarnation, WorkerPorts& ports,
               Logger log);

  // --- peers, from Control
  void peer_up(const PeerUp& peer, Now now);
  /// Appends the messages that another group member should get instead: all except QoS 2 messages that were
  /// sent, because they may have arrived ([MQTT-4.8.2-5]).
  void peer_down(Slot slot, std::vector<HandedBack>& back);
  /// Returns the tokens that will never be confirmed. Hands back all messages for groups.
  std::vector<Token> peer_gone(Slot slot, std::vector<HandedBack>& back);
  /// Whether a message forwarded there now is likely to arrive soon.
  bool usable(Slot slot) const;
  bool reaches(std::string_view node) const;
  /// An unreachable node is about to be autocleaned, which ends its routes.
  bool autoclean_is_near(Now now) const;

  // --- outgoing
  /// `token` 0: nobody waits.
  Forwarded forward(Slot slot, const Envelope& envelope, Token token, Now now);
  /// Forwards without an Envelope, whose reference costs two locked instructions. `picks`: encoded.
  Forwarded forward(Slot slot, const mqtt::MessagePtr& message, std::string_view picks, Token token, Now now);
  /// Queues a QoS 1 or 2 message for an unreachable node, to be sent when it returns. False: dropped.
  /// `guaranteed`: the caller enforces cluster.forward_keep_bytes by refusing publishers.
  bool keep(Slot slot, const Envelope& envelope, Now now, bool guaranteed = false);
  /// Calls take(slot, tokens) with the publishers that still wait for a node that is down, or that has owed
  /// an answer since `silent_since` and sent nothing.
  void take_tokens_of_silent_nodes(TimePoint silent_since,
                                   const std::function<void(Slot, const std::vector<Token>&)>& take);
  /// Sends a control message to the node, after everything forwarded there so far. It is lost with the link.
  void tell(Slot slot, const Envelope& word);
  /// Valid only for a node that has been up and is still a member.
  const cluster::ForwardSender& sender(Slot slot) const { return outbound_.at(slot)->sender; }
  const std::string& node_of(Slot slot) const { return outbound_.at(slot)->node; }
  /// The fullest link above cluster.link_high_watermark that forward() has used since clear_bottleneck();
  /// Slot(): none.
  Slot bottleneck() const { return bottleneck_; }
  void clear_bottleneck() { bottleneck_ = Slot(); }
  /// Whether there is such a link, and it is still full.
  bool congested() const { return bottleneck_ != Slot() && congested(bottleneck_); }
  /// Whether the publishers of this link must still wait. An unreachable node causes no backpressure.
  bool congested(Slot slot) const;
  /// The link is congested, or has had sustained congestion.
  bool lags(Slot slot) const;
  /// The nodes whose links are slow, and drop QoS 0: see LinkPressure.
  std::vector<std::string> slow_nodes() const;
  void link_up(LinkId link, Slot slot, Now now);
  void dial_failed(Slot slot, Now now);
  void link_drained(LinkId link);

  // --- incoming
  void link_accepted(LinkId link, const std::string& origin, std::uint16_t origin_worker);
  /// Identifies the last message frame received.
  std::uint64_t last_frame() const { return last_frame_.number; }
  /// One more message of that frame awaits its commit: the frame is not acknowledged before committed().
  void await_disk() { last_frame_.origin->await_disk(last_frame_.number, last_frame_.seq_before); }
  void committed(std::uint64_t frame);

  // --- both
  /// Appends received messages to `received` and tokens that were confirmed to `confirmed`.
  void link_frame(LinkId link, std::string_view frame, std::vector<Envelope>& received,
                  std::vector<Token>& confirmed, Now now);
  void link_down(LinkId link, Now now);
  void end_of_turn(Now now);
  /// No reachable node owes an acknowledgement.
  bool settled() const;
  /// A node that is back has yet to confirm messages that were buffered for it.
  bool is_resending() const;
  /// Appends the tokens of messages that have timed out waiting for their node, and hands back those for
  /// groups.
  void tick(Now now, std::vector<Token>& dropped, std::vector<HandedBack>& back,
            HintRetention retention = {});

  ForwardCounters counters() const { return {sent_, received_, discards_.total()}; }
  const broker::DiscardCounts& discards() const { return discards_; }
  /// What has been sent to each node.
  std::vector<NodeTraffic> traffic() const;
  /// The time until the other node's acknowledgement, for the oldest message that each one covers.
  const Histogram& acknowledgement_times() const { return times_; }
  /// Explains what would happen to a message for this node; nothing if there is no link to it.
  std::optional<broker::ExplainStep> explain(std::string_view node) const;

 private:
  struct Outbound {
    Slot slot;
    std::string node;
    cluster::ForwardSender sender;
    bool peer_up = false;
    bool dialing = false;
    bool connected = false;
    bool dirty = false;
    bool has_tokens = false;           ///< a publisher may be waiting
    std::uint64_t buffered_until = 0;  ///< the last number when the node came up
    bool keeps_no_more = false;        ///< dropping has been logged
    LinkId link;
    std::size_t transport_bytes = 0;  ///< waiting in the socket's queue
    std::uint64_t sent = 0;           ///< messages
    TimePoint next_dial{};
    TimePoint last_up{};
    TimePoint heard_at{};
    Duration pause{0};
    LinkPressure pressure{};
    unsigned clock_samples = 0;  ///< empty messages that a new link has yet to send

    std::size_t backlog() const { return sender.queued_bytes() + transport_bytes; }
  };
  struct Inbound {
    std::pair<std::string, std::uint16_t> from;
    Slot slot{};                      ///< of that node, once it is known here
    ForwardOrigin* origin = nullptr;  ///< set by the sender's greeting
    std::uint64_t acknowledged = 0;
    bool resent = false;  ///< the sender needs its position acknowledged again
    ClockOffset clock{};
  };

  Outbound* outbound(Slot slot);
  /// `which(ForwardSender::Queued, sent)` selects the messages.
  template <class Which>
  void hand_back(Outbound& out, Which&& which, std::vector<HandedBack>& back);
  void send_frame(LinkId link, std::string_view frame) { ports_.link_send(link, {&frame, 1}); }
  /// For a link that is more than half full. False: the message is dropped.
  bool admit(Outbound& out, mqtt::QoS qos, Now now);
  void count_sent(Outbound& out);
  void dial(Outbound& out, Now now);
  void pause_dialing(Outbound& out, Now now);
  void handle_outbound(Outbound& out, const cluster::ForwardFrame& frame, std::vector<Token>& confirmed,
                       Now now);
  void handle_inbound(LinkId link, Inbound& in, const cluster::ForwardFrame& frame,
                      std::vector<Envelope>& received, Now now);
  void acknowledge(LinkId link, Inbound& in);
  void receive(Inbound& in, const cluster::ForwardFrame& frame, std::vector<Envelope>& received);

  const Config& config_;
  WorkerIndex self_;
  std::uint64_t incarnation_;
  std::uint64_t senders_made_ = 0;
  WorkerPorts& ports_;
  Logger log_;
  std::map<Slot, std::unique_ptr<Outbound>> outbound_;
  std::unordered_map<LinkId, Outbound*> outbound_by_link_;
  std::unordered_map<LinkId, Inbound> inbound_;
  /// Each sender's position. It outlives the links, so that a resent message is recognized.
  std::map<std::pair<std::string, std::uint16_t>, ForwardOrigin> origins_;
  /// The last message frame received.
  struct {
    std::uint64_t number = 0;
    ForwardOrigin* origin = nullptr;
    std::uint64_t seq_before = 0;
  } last_frame_;
  std::uint64_t sent_ = 0;
  std::uint64_t received_ = 0;
  broker::DiscardCounts discards_;
  Histogram times_;
  Slot bottleneck_{};
  std::size_t bottleneck_bytes_ = 0;
};

}  // namespace meshmq::node
