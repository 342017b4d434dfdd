#pragma once
// Credit-based flow control for the bulk data on control links.

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>

#include "base/time.hpp"
#include "cluster/contract/byte_budget.hpp"
#include "cluster/contract/ports.hpp"
#include "cluster/contract/wire.hpp"

namespace meshmq::cluster {

/// The kinds of bulk data.
enum class Flow : std::uint8_t {
  rows,     ///< shared rows that this node has written
  pull,     ///< shared rows that a peer has requested
  replica,  ///< of the session journal
};

/// A control link is one ordered stream, so a lease waits for everything that was sent before it. Bulk data
/// therefore waits here, or in its source, until the link has room.
///
/// Invariant: about as many bulk bytes are in transit as the peer has confirmed within the ByteBudget's
/// window, plus `budget_min`. Other frames thus wait about half a second, whatever the rate of the link. The
/// peer confirms on receipt, so a slow disk does not shrink the budget. A peer without
/// wire::feature_flow_control has unlimited room. Thread rule: one owner.
class FlowControl {
 public:
  /// Identifies a frame that was passed to send().
  using Ticket = std::uint64_t;

  /// A peer that has not answered a CreditRequest for this long is hung or unreachable, not merely slow.
  static constexpr Duration stall_time = std::chrono::seconds(2);
  static constexpr std::size_t piece_bytes_max = 256 * 1024;
  /// Twice the largest MQTT packet.
  static constexpr std::size_t frame_bytes_max = 512 * 1024 * 1024;

  FlowControl(ClusterPorts& ports, std::size_t budget_min) : ports_(ports), budget_min_(budget_min) {}

  /// Call before each event.
  void set_time(TimePoint now) { now_ = now; }
  /// A new connection begins. Its first requests can arrive before peer_up().
  void link_up(const std::string& node) { owed_.erase(node); }
  void peer_up(const std::string& node, bool supported);
  /// Drops the frames that are queued, or partly received.
  void peer_down(const std::string& node);

  // --- for sources that divide their data themselves
  /// The most that may be in transit now.
  std::size_t limit(const std::string& node);
  /// The bytes that the flow may send now.
  std::size_t room(const std::string& node, Flow flow);
  /// The size of the flow's next piece; 0: it must wait for a Credit.
  std::size_t piece_bytes(const std::string& node, Flow flow);
  /// Counts bytes that the source has just sent.
  void charge(const std::string& node, Flow flow, std::size_t bytes);

  // --- for whole frames
  /// Sends the frame behind the earlier ones, in pieces if necessary. Other frames of the link overtake it.
  /// The queue has no limit, so a source offers more only when is_queued() is false.
  Ticket send(const std::string& node, Flow flow, std::string frame);
  bool is_queued(const std::string& node, Flow flow) const;
  /// The whole frame is on the link.
  bool has_left(const std::string& node, Ticket ticket) const;
  /// The peer has handled the frame. Only frames of Flow::rows are confirmed promptly.
  bool has_arrived(const std::string& node, Ticket ticket) const;
  bool is_stalled(const std::string& node) const;

  void handle(const std::string& node, const wire::CreditRequest& frame) { owed_[node] = frame.number; }
  void handle(const std::string& node, const wire::Credit& frame);
  /// Returns the frame that this piece completes.
  std::optional<std::string> assemble(const std::string& node, const wire::Piece& piece);
  /// Answers the requests for credit, and sends what has room.
  void end_of_turn();

 private:
  /// Bytes by share: of the replica, and of all other flows.
  using Shares = std::array<std::size_t, 2>;
  struct Queued {
    Ticket ticket = 0;
    Flow flow = Flow::rows;
    std::string frame;
    std::size_t sent = 0;
  };
  /// An unanswered CreditRequest.
  struct Request {
    std::uint64_t number = 0;
    TimePoint at{};
    Shares bytes{};   ///< since the previous request
    Ticket left = 0;  ///< Link::left at that time
  };
  struct Link {
    ByteBudget budget{0};
    Shares in_transit{};
    Shares unrequested{};  ///< in transit, and sent after the last request
    std::deque<Request> requests;
    std::deque<Queued> queue;
    Ticket left = 0;
    Ticket arrived = 0;
  };

  static std::size_t share_of(Flow flow) { return flow == Flow::replica ? 0 : 1; }
  std::size_t limit(Link& link) const { return budget_min_ + link.budget.limit(now_); }
  void send_queued(const std::string& node, Link& link);
  void request_credit_if_due(const std::string& node, Link& link);
  void request_credit(const std::string& node, Link& link);

  ClusterPorts& ports_;
  const std::size_t budget_min_;
  TimePoint now_{};
  std::map<std::string, Link> links_;           ///< of established peers that support flow control
  std::map<std::string, std::uint64_t> owed_;   ///< the last request of each peer, until it is answered
  std::map<std::string, std::string> partial_;  ///< the pieces received so far
  /// Numbers of tickets and requests. They are never reused, so a late Credit matches nothing.
  std::uint64_t last_number_ = 0;
};

}  // namespace meshmq::cluster
