#pragma once
// The streams whose lanes are on this worker.

#include <functional>
#include <map>
#include <set>
#include <string>

#include "broker/streams/stream_log.hpp"

namespace meshmq::broker {

struct LocalStream {
  LocalStream(World& world, Session& lane, Now now) : log(world, lane, now) {}

  StreamLog log;
  /// Readers get nothing beyond this position, because a failover could lose later messages.
  std::optional<StreamPosition> committed;
  std::optional<StreamPosition> committing;
  bool has_news = false;    ///< `committed` has changed, and the readers do not know yet
  bool is_reading = false;  ///< rows are being read for the index
};

/// Follows lanes as they come and go, and has each indexed, trimmed and committed. Thread rule: one owner.
class LocalStreams final : public StreamAppender {
 public:
  explicit LocalStreams(World& world) : world_(world) { world.delivery.set_stream_appender(*this); }

  /// Called when a lane has more to read, or has left.
  std::function<void(const std::string& lane)> on_change;
  std::function<std::size_t(const std::string& lane)> count_readers;
  /// Whether another instance of the lane is being merged into it, page by page.
  std::function<bool(std::string_view lane)> is_merging;

  /// A node does not serve streams while restored lanes may yet be discarded in favor of their replicas.
  void set_serving(bool serving) { serving_ = serving; }
  /// Limits each stream, in addition to its own settings. Without `may_append`, new messages are skipped.
  void set_space(std::uint64_t bytes, bool may_append = true) {
    space_ = bytes;
    may_append_ = may_append;
  }

  void append(Session& lane, Outgoing outgoing, Now now) override;
  /// Returns the stream if its lane is here and may be served. The pointer is valid during one call into the
  /// broker.
  LocalStream* find(const std::string& lane, Now now);
  /// Makes the next work() look at the lane.
  void wake(std::string_view lane);

  void work(Now now);
  bool has_work() const { return !due_.empty(); }
  void tick(Now now);

  /// The statistics of each lane, whether or not its stream is declared.
  std::map<std::string, StreamStats> stats(Now now);
  std::vector<std::uint64_t> sizes() const;

 private:
  LocalStream& open(Session& lane, Now now);
  /// Finds the stream again after an asynchronous step. Returns nullptr if `epoch` has ended.
  LocalStream* resume(const std::string& lane, StreamEpoch epoch);
  void continue_indexing(const std::string& lane, LocalStream& stream);
  void commit(const std::string& lane, LocalStream& stream);
  template <class Visit>
  void for_each_lane(Visit&& visit) const;

  World& world_;
  bool serving_ = false;
  bool may_append_ = true;
  std::uint64_t space_ = UINT64_MAX;
  std::map<std::string, LocalStream, std::less<>> streams_;  ///< by lane
  std::set<std::string, std::less<>> due_;
};

}  // namespace meshmq::broker
