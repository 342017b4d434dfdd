#pragma once
// Bounds all durable queues of a node by node.session_store_max and by free disk space.

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "node/sessions/store/disk_allowance.hpp"
#include "node/sessions/store/journal_store.hpp"
#include "node/sessions/store/space_reports.hpp"
#include "node/sessions/store/surplus_limit.hpp"

namespace meshmq::node {

/// A nearly full node broadcasts the filters of its longest queues, and all nodes refuse messages that match
/// them. At the limit it broadcasts those of all queues. SurplusLimit acts first. Thread rule: one owner.
class StoreLimit final : public ControlPart {
 public:
  StoreLimit(const Config& config, ControlPorts& ports, cluster::Cluster& cluster, JournalStore& journal,
             const SurplusLimit& surplus)
      : config_(config), ports_(ports), cluster_(cluster), journal_(journal), surplus_(surplus) {}

  /// The nodes that store a replica of this node's journal, or are building one.
  std::function<std::vector<std::string>()> replica_nodes;

  /// The lanes on this node that have reached the bound of their sink. They are broadcast as filters too.
  void set_full_lanes(std::vector<std::string> lanes);
  /// The same for declared queues.
  void set_full_queues(std::vector<std::string> filters);
  /// Whether a page of another node's backlog leaves the disk margin free, here and on the replica nodes.
  bool admits_page(std::size_t bytes);
  std::uint64_t refused_pages() const { return refused_pages_; }
  /// Whether the cluster has a stream.
  void set_has_streams(bool any) { has_streams_ = any; }
  /// The part of the journal's messages that belongs to streams.
  void set_stream_bytes(std::uint64_t bytes) { stream_bytes_ = bytes; }
  /// The disks that can limit this node's streams, by node: its own, and those of replicas that are short.
  std::map<std::string, DiskAllowance::Usage> stream_disks() const;
  /// The bytes that node.session_store_max leaves for streams, or UINT64_MAX for no limit.
  std::uint64_t store_allowance_for_streams() const;
  void handle(LongQueuesListed& m, Now now);
  FrameOwner frames() const override { return FrameOwner::store_limit; }
  void frame(const std::string& node, std::string_view bytes, Now now) override;
  void peer(const PeerEvent& event, Now now) override;
  void write_rows(Now now) override;

 private:
  enum class Level : std::uint8_t { room, nearly_full, full };

  struct Pressure {
    Level level = Level::room;
    bool drops_qos0 = false;
    std::string short_node{};  ///< whose disk is the cause; empty: node.session_store_max is
    std::uint64_t free_bytes = UINT64_MAX;
    std::uint64_t wanted_bytes = 0;  ///< the free space that ends it
  };

  FreeSpace own_space() const;
  std::uint64_t backlog_without_streams() const;
  Pressure disk_pressure(const std::string& node, FreeSpace space, std::uint64_t backlog) const;
  Pressure pressure() const;
  std::string alarm_text() const;
  void update_workers();
  void ask_workers(std::size_t bytes_min);
  void set_filters(const std::string& node, std::vector<std::string> filters);
  void set_own_filters(std::vector<std::string> of_queues);
  void tell(const std::string& node);

  const Config& config_;
  ControlPorts& ports_;
  cluster::Cluster& cluster_;
  JournalStore& journal_;
  const SurplusLimit& surplus_;
  SpaceReports space_{cluster_};
  Pressure pressure_;
  bool drops_qos0_ = false;   ///< as the workers know it
  bool any_refused_ = false;  ///< on behalf of any node
  bool has_streams_ = false;
  std::uint64_t stream_bytes_ = 0;
  TimePoint next_look_{};
  std::uint64_t refused_pages_ = 0;
  bool refuses_pages_ = false;
  std::size_t unanswered_ = 0;
  bool measuring_ = false;  ///< the workers are asked for the longest queue, not yet for filters
  broker::LongQueues listed_;
  std::vector<std::string> long_queues_;
  std::vector<std::string> full_lanes_;
  std::vector<std::string> full_queues_;
  std::map<std::string, std::vector<std::string>> filters_;  ///< by node
};

}  // namespace meshmq::node
