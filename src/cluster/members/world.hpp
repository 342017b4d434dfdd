#pragma once
// State shared by the parts of Cluster. Internal to this directory.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/hash.hpp"
#include "base/log.hpp"
#include "base/random.hpp"
#include "base/time.hpp"
#include "cluster/contract/clocks.hpp"
#include "cluster/contract/hlc.hpp"
#include "cluster/contract/link_error.hpp"
#include "cluster/contract/membership.hpp"
#include "cluster/contract/ports.hpp"
#include "cluster/contract/settings.hpp"
#include "cluster/contract/wire.hpp"
#include "cluster/replication/replicator.hpp"
#include "cluster/replication/shared_sync.hpp"
#include "cluster/routing/routes.hpp"

namespace meshmq::cluster {

/// A peer's link goes: none -> dialing -> linked (Hello sent) -> established (Hello of the same cluster
/// received).
///
///     none --dial()--> dialing --link_up()--> linked --Hello, same cluster--> established
///      ^                  |                     |                                |
///      +-- link_down() ---+---------------------+--------------------------------+
///                                    the next dial() comes after a growing pause
enum class LinkState : std::uint8_t { none, dialing, linked, established };

/// A link failure, and since when it has lasted.
struct Trouble {
  LinkFailure failure;
  TimePoint since{};
};

struct Peer {
  Slot slot;
  LinkState link = LinkState::none;
  std::uint64_t incarnation = 0;
  ClusterId cluster{};         ///< from its last Hello
  std::uint64_t features = 0;  ///< those that both sides support
  std::string rack{};
  TimePoint next_dial{};
  Duration pause{0};
  /// When a linked non-member is disconnected, unless it asks to join.
  TimePoint non_member_until{};
  bool hanging_up = false;
  bool announced_shutdown = false;
  bool ends_soon = false;  ///< it is about to stop, and accepts no sessions
  bool replaced = false;   ///< it is a voter, and a new node has joined in its absence
  // --- see Contact
  std::optional<Trouble> trouble{};          ///< of dialing it, until it is established
  std::optional<Trouble> forward_trouble{};  ///< of forwarding links, until one is open
  std::optional<Trouble> rejection{};        ///< the last time that it refused this node
  bool called = false;      ///< this node has opened a forwarding link to it on this connection
  bool calls_here = false;  ///< it has opened a forwarding link to this node
  /// When the link to this member was lost; not set while it is established.
  std::optional<TimePoint> away_since{};
  std::set<std::string> sees{};  ///< the running members, as it sees them
  /// A request that arrived before the peer was established here, because it learned of its membership first.
  std::optional<wire::SyncRequest> early_sync{};
  std::vector<std::string> early_messages{};

  bool is_up() const { return link == LinkState::established; }
  bool is_linked() const { return link == LinkState::linked || is_up(); }
};

/// State and output helpers. The parts (Links, Members, ...) hold the logic. Thread rule: one owner.
struct World {
  World(const Settings& settings_of_node, Membership restored, RouteWriter& route_table, ClientRows& clients,
        SharedRows& shared, ClusterPorts& cluster_ports, Logger logger, std::uint64_t seed)
      : settings(settings_of_node),
        ports(cluster_ports),
        routes(route_table),
        log(logger),
        random(seed),
        clock(settings.self),
        membership(std::move(restored)),
        flow(cluster_ports, settings.bulk_budget_min),
        replicator(settings.incarnation, settings.own_slots, settings.log_entries_max, route_table, clients,
                   shared, clocks, cluster_ports, flow, logger),
        shared_sync(shared, cluster_ports, flow, clocks, logger,
                    hash_mix(hash_bytes(settings.self), settings.incarnation), membership.id()),
        names_by_slot(settings.own_slots) {}
  World(const World&) = delete;
  World& operator=(const World&) = delete;

  Peer& peer(const std::string& node) {
    const auto [it, inserted] = peers.try_emplace(node);
    if (inserted) {
      it->second.slot = Slot(static_cast<std::uint32_t>(names_by_slot.size()));
      names_by_slot.push_back(node);
    }
    return it->second;
  }
  const Peer* find(const std::string& node) const {
    const auto it = peers.find(node);
    return it == peers.end() ? nullptr : &it->second;
  }
  bool running(const std::string& node) const {
    if (node == settings.self) return true;
    const Peer* known = find(node);
    return known != nullptr && known->is_up();
  }
  /// This node and those it has an established link to, sorted.
  std::set<std::string> running_nodes() const {
    std::set<std::string> result{settings.self};
    for (const auto& [node, p] : peers) {
      if (p.is_up()) result.insert(node);
    }
    return result;
  }
  void send(const std::string& node, const wire::Frame& frame) { ports.send(node, wire::encode(frame)); }
  /// Sends a frame to all running peers.
  void broadcast(const wire::Frame& frame, std::string_view except = {}) {
    for (const auto& [node, p] : peers) {
      if (p.is_up() && node != except) send(node, frame);
    }
  }
  /// `node` has requested our log.
  void begin_log(const std::string& node, const wire::SyncRequest& frame) {
    replicator.handle(node, frame, [this, node] { shared_sync.log_begins(node); });
  }
  wire::View view() const { return {membership.id(), membership.records()}; }
  Stamp stamp(Now now) { return clock.next(now.wall); }
  void save() { ports.save(membership.image()); }

  Settings settings;
  ClusterPorts& ports;
  RouteWriter& routes;
  const Logger log;
  Random random;
  HybridClock clock;
  Clocks clocks;
  Membership membership;
  FlowControl flow;
  Replicator replicator;
  SharedSync shared_sync;
  std::map<std::string, Peer> peers;
  std::vector<std::string> names_by_slot;
  std::vector<std::string> seeds;  ///< for wire::Hello
  bool reached_member = false;     ///< since the start
  bool stopped_dialing = false;    ///< see Contact::impostor_timeout
  bool shutting_down = false;
  bool fenced = false;   ///< see Cluster::set_fenced()
  bool serving = false;  ///< startup is over, and clients are served
};

}  // namespace meshmq::cluster
