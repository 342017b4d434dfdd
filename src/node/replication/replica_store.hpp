#pragma once
// The replica's side of journal replication: other nodes' journals on this node's disk.

#include <deque>
#include <map>
#include <string>

#include "node/replication/page_checks.hpp"
#include "node/replication/page_reuse.hpp"
#include "node/replication/replication_context.hpp"

namespace meshmq::node {

struct StoredReplica : ReplicaInfo {
  bool complete = false;
  cluster::ClusterId cluster{};
  std::uint64_t last_change = 0;  ///< a change number of StoreWriter
  std::string pieces{};           ///< of an incomplete batch
  std::uint64_t received = 0;
  std::uint64_t answered = 0;
  /// A read has hit damage. The rows stay, because a restart salvages what is readable.
  bool damaged = false;
  /// This node was stopped while the primary kept running, so the replica is outdated by design. It is held
  /// back after the restart: promoting it would repeat what the primary has delivered since.
  bool left_behind = false;
  bool held_back = false;
  /// The primary has released it, and has not reported since whether it has a successor.
  bool awaits_report = false;

  /// It is reported to the other nodes, and may be promoted.
  bool is_usable() const { return complete && !damaged && !held_back; }
};

/// Rows are acknowledged from memory and written afterwards, because the primary's disk has them. Thread
/// rule: one owner.
class ReplicaStore {
 public:
  /// Backpressure: acknowledgements stop while this much waits for the disk.
  static constexpr std::size_t unwritten_bytes_max = 32 * 1024 * 1024;

  explicit ReplicaStore(ReplicationContext& context) : context_(context) {}

  bool load(ReplicaId id, ByteReader& r);
  /// `damaged`: the store was repaired, so any replica may lack rows.
  void loaded(bool damaged);
  void handle(const std::string& node, std::uint64_t incarnation, const replica_wire::Rows& f);
  void handle(const std::string& node, std::uint64_t incarnation, const replica_wire::Resume& f);
  void handle(const std::string& node, replica_wire::Sums sums, Now now);
  void handle(const std::string& node, const replica_wire::PageOffer& f);
  /// The stream from this node has ended, for one replica or (0) for all.
  void detach(const std::string& node, ReplicaId id = 0);
  void primary_reported(const std::string& node);
  void erase(ReplicaId id);
  void mark_left_behind(ReplicaId id);
  void advance(Now now);

  std::map<ReplicaId, StoredReplica>& all() { return replicas_; }
  const std::map<ReplicaId, StoredReplica>& all() const { return replicas_; }
  bool is_on_disk(const StoredReplica& replica) const {
    return replica.last_change <= context_.journal.writer().durable();
  }
  /// A replica's keys are its id followed by the primary's key.
  static StoreQuery rows_of(ReplicaId id);

 private:
  void write_head(ReplicaId id, StoredReplica& replica);
  void answer(ReplicaId id, StoredReplica& replica);
  void erase_page();

  struct Erasing {
    ReplicaId id = 0;
    StoreQuery rest;
    std::uint64_t after_change = 0;
  };

  ReplicationContext& context_;
  std::map<ReplicaId, StoredReplica> replicas_;
  PageChecks checks_{context_};
  PageReuse reuse_{context_};
  std::deque<Erasing> erasing_;
  std::deque<std::pair<std::uint64_t, std::size_t>> unwritten_;  ///< change and bytes
  std::size_t unwritten_bytes_ = 0;
};

}  // namespace meshmq::node
