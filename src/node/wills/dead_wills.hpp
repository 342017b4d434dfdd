#pragma once
// Publishes the wills of clients whose node has failed.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <queue>
#include <string>
#include <string_view>
#include <unordered_set>
#include <utility>
#include <vector>

#include "base/bytes.hpp"
#include "base/log.hpp"
#include "base/time.hpp"
#include "cluster/contract/link_error.hpp"
#include "cluster/contract/membership.hpp"
#include "cluster/replication/client_rows.hpp"
#include "node/wills/will_rows.hpp"

namespace meshmq::node {

using cluster::ClientKey;

/// What DeadWills needs of its node. Never calls back from within a call.
class DeadWillsPorts {
 public:
  virtual ~DeadWillsPorts() = default;
  virtual bool running(const std::string& node) const = 0;
  /// Another running node has a link to it.
  virtual bool seen_by_others(const std::string& node) const = 0;
  /// The node is running, and its rows are synchronized.
  virtual bool in_sync_with(const std::string& node) const = 0;
  /// This node's position in the log of that incarnation.
  virtual std::uint64_t position_in(const std::string& node, std::uint64_t incarnation) const = 0;
  /// The id of this node's cluster.
  virtual cluster::ClusterId cluster_id() const = 0;
  virtual ClientKey key_of(std::string_view client_id) const = 0;
  /// A running node has the session of this client.
  virtual bool lives(std::string_view client_id) const = 0;
  virtual void publish(const mqtt::MessagePtr& will) = 0;
  /// For a row that is no will: see Presence::report_gone(). True: it counts as a published one.
  virtual bool report_gone(const std::string& /*key*/, const std::string& /*value*/,
                           const std::string& /*presumed_on*/) {
    return false;
  }
  /// At least this many wills, in the order of publication, are committed.
  virtual std::uint64_t committed() const { return UINT64_MAX; }
  /// To all running nodes.
  virtual void broadcast(const std::string& bytes) = 0;
  virtual void send(const std::string& node, const std::string& bytes) = 0;
};

/// A node that is lost without a graceful shutdown leaves a DeadNode: the wills of its clients. It is opened
/// when the node is certainly dead (it closed its link and refuses connections, it has restarted, or it was
/// removed), or has been silent for cluster.dead_node_wills and no running node reaches it. Each node that
/// opens a DeadNode announces itself as an heir (Heir). The heirs with the highest position in the dead
/// node's log know its clients best. Of these, the one that started first publishes each will when it is due,
/// announces it (Taken) once it has arrived everywhere, and finally announces the end (Settled). If that heir
/// fails too, the next one continues, and repeats the wills that were published but not announced. A node
/// that was unreachable meanwhile and opens a settled DeadNode is told so. A will is void as soon as its
/// client has a session on a running node. A node that returns without a restart takes its wills back. Pure.
/// Thread rule: one owner.
///
///     lost --closed, cannot be dialled--> open --heirs known--> publishing
///          --started again----------->
///          --removed----------------->
///          --silent------------------>
class DeadWills {
 public:
  /// All nodes detect a failure within this time.
  static constexpr Duration noticed_by_all = std::chrono::seconds(10);
  /// How long heirs wait for each other's announcements, after opening and after a node has come up.
  static constexpr Duration heirs_wait = std::chrono::seconds(1);
  /// A will of QoS 0 has arrived by then. Only after that, and after its commit, is a will announced as
  /// Taken.
  static constexpr Duration arrival_wait = std::chrono::seconds(1);
  /// How many earlier incarnations of a node are remembered.
  static constexpr std::size_t lives_max = 64;
  /// Bounds one tick, so that other work is not starved.
  static constexpr std::size_t wills_per_tick = 500;

  /// `incarnation`: of this node. `silence`: cluster.dead_node_wills; 0: silence never means death.
  DeadWills(std::string self, std::uint64_t incarnation, Duration silence, WillRows& rows,
            DeadWillsPorts& ports, Logger log);

  // --- peer events
  void peer_up(Slot slot, const std::string& node, std::uint64_t incarnation, Now now);
  /// A member's link is lost without a graceful shutdown.
  void peer_lost(Slot slot, const std::string& node, Now now);
  /// The node stopped gracefully or left the cluster, so its wills need no handling.
  void peer_left(const std::string& node);
  /// A link or a dial has failed.
  void link_down(const std::string& node, cluster::LinkError error);
  /// The node is no longer a member.
  void peer_gone(const std::string& node, Now now);
  void message(const std::string& node, std::string_view bytes);
  /// Some node has announced a session of this client.
  void came_back(ClientKey client);
  void tick(Now now);

  /// The clients of a lost node whose wills are neither published nor void.
  std::unordered_set<ClientKey> pending_of(const std::string& node) {
    const DeadNode* dead_node = awaiting_wills(node);
    return dead_node == nullptr ? std::unordered_set<ClientKey>() : dead_node->pending;
  }
  std::size_t dead_nodes() const { return dead_nodes_.size(); }
  /// Wills that this node has published for others.
  std::uint64_t published() const { return published_; }

 private:
  /// A node's name and incarnation.
  using Life = std::pair<std::string, std::uint64_t>;
  struct Heir {
    std::uint64_t position = 0;     ///< in the dead node's log
    std::uint64_t incarnation = 0;  ///< 0: the node is no heir
  };
  /// Wills that were published together, and that the other nodes still hold.
  struct Unannounced {
    TimePoint at;
    std::uint64_t published = 0;  ///< by this node, these included
    std::vector<ClientKey> clients;
  };
  using Due = std::pair<TimePoint, std::string>;
  struct DeadNode {
    Slot slot;
    cluster::ClusterId cluster;
    /// Wills that are not published and not void.
    std::unordered_set<ClientKey> pending;
    /// Rows that have been erased from the table; the others are still there.
    WillRows::Rows rows;
    std::uint64_t position = 0;  ///< in its log, when it was lost
    TimePoint lost{};
    WallMillis lost_at = 0;
    TimePoint seen{};       ///< last reached by any node
    bool closed = false;    ///< it closed its link
    bool dead = false;      ///< known for certain
    bool replaced = false;  ///< it has restarted
    TimePoint opened{};     ///< TimePoint{}: not open
    std::map<std::string, Heir> heirs;
    /// Where list() continues, in the table and then in `rows`; nothing: at the end.
    std::optional<std::string> unlisted_in_table{std::in_place};
    std::optional<std::string> unlisted_in_rows{std::in_place};
    std::priority_queue<Due, std::vector<Due>, std::greater<>> due;
    std::deque<Unannounced> not_reported;
  };

  void note_over(const Life& life, std::uint64_t position);
  void forget_refuted_deaths(Now now);
  void settle(const Life& life, DeadNode& dead_node);
  void handle_heir(const std::string& node, const Life& life, ByteReader& r);
  /// Returns nullptr if the node is running, or left no wills.
  DeadNode* awaiting_wills(const std::string& node);
  bool may_open(const std::string& node, DeadNode& dead_node, Now now) const;
  void open(const Life& life, DeadNode& dead_node, Now now);
  void close(const Life& life, DeadNode& dead_node);
  std::string heir(const DeadNode& dead_node) const;
  /// Adds a slice of the wills to DeadNode::due.
  void list(DeadNode& dead_node) const;
  const std::string* find(const DeadNode& dead_node, const std::string& client_id) const;
  void publish_due(const Life& life, DeadNode& dead_node, Now now);
  void send_heir(const Life& life, const Heir& heir);
  void say_arrived(const Life& life, DeadNode& dead_node, Now now);
  void say_taken(const Life& life, const std::vector<ClientKey>& clients);

  const std::string self_;
  const std::uint64_t incarnation_;
  const Duration silence_;
  WillRows& rows_;
  DeadWillsPorts& ports_;
  Logger log_;
  std::map<std::string, std::uint64_t> lives_;  ///< each node's latest incarnation
  std::map<Life, DeadNode> dead_nodes_;
  /// This node's last positions in the logs of past incarnations. An heir that is no further is told that
  /// such an incarnation is settled, if it has no DeadNode here.
  std::map<std::string, std::map<std::uint64_t, std::uint64_t>> over_;
  /// Since when a node has been reachable from others, but not from here.
  std::map<std::string, TimePoint> seen_elsewhere_;
  TimePoint last_came_{};  ///< when a node last came up
  /// Taken announcements about nodes that this one has not lost yet.
  std::map<Life, std::unordered_set<ClientKey>> taken_early_;
  std::uint64_t published_ = 0;
};

}  // namespace meshmq::node
