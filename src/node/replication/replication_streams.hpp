#pragma once
// A home's half of copies: its journal goes to its keepers.

#include <deque>
#include <map>
#include <string>
#include <vector>

#include "node/replication/replication_context.hpp"

namespace meshmq::node {

/// A keeper gets a snapshot, page by page, and between the pages each batch that the disk has taken. So a
/// copy is never ahead of a sound disk. Thread rule: one owner.
class ReplicationStreams final : public JournalReplication {
 public:
  /// A keeper that is silent for so long is replaced, before cluster.forward_ack_wait refuses publishers.
  static constexpr Duration replica_timeout = std::chrono::seconds(2);
  /// Publishers wait so long for a new copy: a small journal is never without one.
  static constexpr Duration snapshot_wait = std::chrono::seconds(1);

  explicit ReplicationStreams(ReplicationContext& context) : context_(context) {}

  bool load(ByteReader& r);
  /// The disk may have lost rows: every copy of its term knows more.
  void distrust_disk() { start_.batch = 0; }
  const LogPosition& start() const { return start_; }
  /// The journal goes on from what the disk has. Until then nothing is copied, and its position stands.
  void begin(Now now);
  bool begun() const { return first_term_change_ != 0; }
  /// The first term of this process counts.
  bool settled() const { return settled_; }
  /// The position that the disk has.
  const LogPosition& position() const { return written_; }

  /// `candidates`: nodes that would keep a copy, the preferred first.
  void choose(std::vector<std::string> candidates, Now now);
  void handle(const std::string& node, const replica_wire::Replicated& f);
  void peer_down(const std::string& node, Now now);
  /// The journal goes on without this node's copy. The node may be chosen for a new one.
  void release(const std::string& node, Now now);
  void advance(Now now);

  void writing(StoreBatch& batch) override;
  void written(Now now) override;
  std::uint64_t committed() const override;

  /// Nodes that have a complete copy.
  std::vector<std::string> replica_nodes() const;
  /// Chosen nodes have a copy, or are getting one.
  std::vector<std::string> chosen() const;
  /// 0: the node has no complete copy.
  ReplicaId complete_replica(const std::string& node) const;
  /// Rows with smaller keys are copied.
  static std::string end_of_replicated();
  bool syncing() const { return replica_nodes().size() < streams_.size(); }
  /// How long the oldest batch without an answer has waited.
  Duration lag() const { return lag_; }

 private:
  enum class Stage : std::uint8_t { syncing, sent, complete };
  struct Sent {
    std::uint64_t number = 0;
    std::uint64_t change = 0;  ///< the keeper has all up to this one then; 0: the snapshot is not through
    TimePoint at{};
  };
  struct Stream {
    ReplicaId replica = 0;
    TimePoint began{};
    Stage stage = Stage::syncing;
    bool in_sync = true;
    std::uint64_t last_number = 0;
    std::uint64_t page_number = 0;  ///< whose answer lets the next page be read
    std::string next_key{};
    std::deque<Sent> unanswered{};
    std::uint64_t replicated = 0;
  };

  void begin_term(Now now);
  void read_page(const std::string& node, const Stream& stream);
  void send_page(const std::string& node, Stream& stream, const StorePage& page, Now now);
  void send(const std::string& node, Stream& stream, std::string_view rows, Now now);

  ReplicationContext& context_;
  std::string owner_;  ///< the name under which the disk was written
  LogPosition start_;
  LogPosition next_;
  LogPosition writing_;
  LogPosition written_;
  std::string rows_;               ///< of the batch that is under way
  std::uint64_t term_change_ = 0;  ///< nothing counts as committed before the disk has it
  std::uint64_t first_term_change_ = 0;
  bool settled_ = false;
  std::map<std::string, Stream> streams_;
  std::map<std::string, TimePoint> slow_;  ///< keepers that were replaced, and from when they may be chosen
  Duration lag_{0};
};

}  // namespace meshmq::node
