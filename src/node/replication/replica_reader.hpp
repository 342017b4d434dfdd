#pragma once
// Reads the sessions of a replica for its promotion.

#include <deque>
#include <functional>
#include <memory>
#include <optional>

#include "node/replication/replica_store.hpp"

namespace meshmq::node {

/// The first pass writes nothing while it reads, and defers the sessions whose queues do not fit into a few
/// pages. The second pass gives those queues to the workers page by page, ahead of their sessions (see
/// broker::BacklogTransfer); the disk then stores only references to the replica's messages. They go in the
/// order of their rows, so a shared one stays shared. Thread rule: one owner.
class ReplicaReader {
 public:
  using ClientFilter = broker::JournalReplay::ClientFilter;

  explicit ReplicaReader(ReplicationContext& context) : context_(context) {}

  /// Whether that client waits for its session.
  ClientFilter is_awaited;
  /// From now on, lacks() knows all sessions.
  std::function<void()> on_heads_read;
  /// One of these ends each pass.
  std::function<void(broker::Replayed)> on_read;
  std::function<void(Now)> on_damage;

  void begin(ReplicaId id, WallMillis clock_ahead, bool may_defer);
  /// Instead of begin(): a first pass that reads only the messages of these sessions.
  void begin_with(ReplicaId id, WallMillis clock_ahead, ClientFilter chosen);
  /// The second pass.
  void read_deferred(ClientFilter deferred);
  /// Ends a pass without a result.
  void cancel();
  bool busy() const { return replay_ != nullptr; }
  bool has_work() const { return !pages_.empty() || ending_; }
  /// Loads a slice of what the disk has returned.
  void advance(Now now);
  /// The replica has turned out to be large.
  bool takes_long() const { return bytes_read_ > 4 * context_.config.broker.paging.bulk.bytes; }
  std::size_t bytes_read() const { return bytes_read_; }
  /// The sessions that this pass has found.
  std::size_t heads() const { return heads_; }
  void handle(const BacklogStaged& m);
  /// Under which queues have been staged; 0: none has.
  broker::BacklogId backlog() const { return backlog_; }
  /// No further session will claim its queue.
  void discard_backlog();
  /// Before the first on_read: the replica is known to have no such session.
  bool lacks(std::string_view client_id) const { return heads_read_ && replay_->find(client_id) == nullptr; }
  bool all_rows_were_readable() const { return readable_; }

 private:
  void begin_pass(bool copying, ClientFilter only = {});
  void read_on();
  /// False: another pass has begun instead.
  bool begin_page(const StorePage& page);
  void load(const StoreChange& row);
  void end_page();
  void narrow();
  void end_pass(Now now);
  void stage_backlog();

  ReplicationContext& context_;
  ReplicaId id_ = 0;
  WallMillis clock_ahead_ = 0;
  std::unique_ptr<broker::JournalReplay> replay_;
  std::optional<StoreQuery> unread_;
  std::deque<StorePage> pages_;  ///< the one being loaded, and at most one more
  std::size_t loaded_rows_ = 0;  ///< of the first
  bool ending_ = false;          ///< all rows are loaded
  std::shared_ptr<const std::vector<std::uint64_t>> receivers_;  ///< for the next reads
  std::uint64_t pass_ = 0;
  std::size_t bytes_read_ = 0;
  std::size_t deferrals_ = 0;
  std::size_t heads_ = 0;
  bool selective_ = false;
  bool copying_ = false;
  bool reading_ = false;
  bool heads_read_ = false;
  bool readable_ = true;
  broker::BacklogId backlog_ = 0;
  std::size_t staging_workers_ = 0;  ///< that have not committed their part yet
};

}  // namespace meshmq::node
