#pragma once
// [cluster.disk_stall_timeout] A node whose disk hangs lets its sessions fail over.

#include <cstdint>

#include "node/replication/session_replication.hpp"

namespace meshmq::node {

/// The node disconnects its clients and closes its links, provided that a healthy node has its replica. To
/// the others this is a partition, which heals when the write completes. Thread rule: one owner.
///
///     serving -> closing -> fenced -> rejoining -> serving
class DiskFence final : public ControlPart {
 public:
  /// The links stay open this long, for the wills of the clients.
  static constexpr Duration closing_time{500};

  DiskFence(const Config& config, ControlPorts& ports, cluster::Cluster& cluster, const JournalStore& journal,
            SessionReplication& replication, Logger log)
      : config_(config),
        ports_(ports),
        cluster_(cluster),
        journal_(journal),
        replication_(replication),
        log_(log) {}

  bool refuses_clients() const { return stage_ != Stage::serving; }
  void tick(Now now) override;

 private:
  enum class Stage : std::uint8_t { serving, closing, fenced, rejoining };

  void measure_stall(Now now);
  bool should_fence() const;
  void close_clients(Now now);
  void fence();
  void rejoin(Now now);
  void serve();

  const Config& config_;
  ControlPorts& ports_;
  cluster::Cluster& cluster_;
  const JournalStore& journal_;
  SessionReplication& replication_;
  const Logger log_;
  Stage stage_ = Stage::serving;
  TimePoint stage_ends_{};
  std::uint64_t durable_ = 0;  ///< at the last tick
  TimePoint ticked_at_{};
  Duration stalled_{0};
};

}  // namespace meshmq::node
