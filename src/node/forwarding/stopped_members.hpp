#pragma once
// The topic filters of stopped members, for the nodes that have started since.

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "cluster/cluster.hpp"
#include "cluster/routing/route_table.hpp"
#include "node/contract/control_part.hpp"

namespace meshmq::node {

/// A node stores every message for a member that it has not met. If a peer supplies that member's filters,
/// only the matching messages need to be stored.
///
/// Invariant: the filters cover all sessions of the member. They therefore come from a node that had its
/// routes when it stopped gracefully, and are tied to the timestamp of that stop in the membership table.
/// They are void once that timestamp changes, or any node reaches the member. After a crash, nobody can tell
/// whether it has the last routes, so nothing is supplied.
///
/// Wire form: docs/wire/recovery-v1.md. Thread rule: one owner.
class StoppedMembers final : public ControlPart {
 public:
  /// `seed`: see cluster::RouteTable.
  StoppedMembers(cluster::Cluster& cluster, const cluster::RouteWriter& routes, std::uint64_t seed)
      : cluster_(cluster), routes_(routes), seed_(seed) {}

  /// Whether the routes of that peer were beyond doubt at the end of the last turn.
  std::function<bool(Slot)> knows_routes;

  /// To be polled for a member that this process has not met. Returns nullptr until a peer has supplied all
  /// of its filters. In the result, a topic that the member needs matches some slot.
  std::shared_ptr<const cluster::RouteReader> fetch(const std::string& name);
  /// The process of that member whose filters a peer has supplied; 0: there is none.
  std::uint64_t supplied_incarnation(const std::string& member) const;

  FrameOwner frames() const override { return FrameOwner::stopped_members; }
  void frame(const std::string& node, std::string_view bytes, Now now) override;
  void peer(const PeerEvent& event, Now now) override;
  void write_rows(Now now) override;

 private:
  enum class Page : std::uint8_t { unknown, more, last };
  struct Member {
    std::uint64_t stopped_at = 0;
    std::uint64_t incarnation = 0;                    ///< 0 until all filters are known
    std::shared_ptr<cluster::RouteTable> supplied{};  ///< null: this node's own table has them
    std::string supplier{};                           ///< whose answer is awaited
    std::uint64_t request = 0;
    std::set<std::string> asked{};
    /// By the node that is being supplied: its request, and where that continues.
    std::map<std::string, std::pair<std::uint64_t, cluster::RoutePosition>> scans{};
  };

  /// The timestamp of the member's stop; 0: it has not stopped gracefully, or is running.
  std::uint64_t stop_of(const std::string& member) const;
  void ask(const std::string& name, const Member& member);
  void supply(const std::string& node, ByteReader& r);
  Page read_page(const std::string& name, cluster::RoutePosition& at, std::string& filters) const;
  void receive(const std::string& node, ByteReader& r);

  cluster::Cluster& cluster_;
  const cluster::RouteWriter& routes_;
  const std::uint64_t seed_;
  std::map<std::string, Member> members_;
  std::uint64_t last_request_ = 0;
};

}  // namespace meshmq::node
