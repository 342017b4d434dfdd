#pragma once
// The messages of one stream, in its lane on this worker.

#include <deque>
#include <map>
#include <vector>

#include "broker/channel/world.hpp"
#include "broker/contract/streams/stored_records.hpp"
#include "broker/contract/streams/stream_catalog.hpp"
#include "broker/session/received_messages.hpp"
#include "broker/streams/stream_index.hpp"
#include "broker/streams/stream_signals.hpp"

namespace meshmq::broker {

/// The journal remembers IDs of QoS 1 only once a member is known to be down, but earlier messages can be
/// replayed too. Hashing their IDs waits for the failure. Thread rule: one owner.
class IdsBeforeFailure {
 public:
  static constexpr std::size_t ids_max = unconfirmed_records_max;

  void add(std::uint64_t id) {
    if (newest_.size() == ids_max) newest_.pop_front();
    newest_.push_back(id);
  }
  /// `is_healthy`: no message can be replayed any more.
  bool contains(std::uint64_t id, bool is_healthy) {
    if (is_healthy) {
      if (!hashed_.empty()) hashed_ = MessageIds();
      return false;
    }
    for (; !newest_.empty() && hashed_.size() < 2 * ids_max; newest_.pop_back())
      hashed_.insert(newest_.back());
    return id != 0 && hashed_.contains(id);
  }

 private:
  std::deque<std::uint64_t> newest_;
  MessageIds hashed_;
};

/// A stream is read in order of time, but its lane's rows are not in that order: a move renumbers them, and a
/// merge appends older records. This class stamps each message with a time, and indexes the rows by it. A log
/// lasts for one epoch, from the lane's arrival on this worker until its departure. It appends at once, but
/// can be read and trimmed only after it has indexed the rows that the lane brought along. See ADR 40.
///
/// Invariant: a new message gets a later time than every record in the lane, whatever the wall clock shows,
/// because the lane's head reserves times ahead of their use. No two indexed records have the same time.
///
/// For example, a lane arrives with records at 100 and 200 and a reservation up to 300, on a node whose clock
/// shows 150. A new message is stamped after 300 and stored at once. Readers wait until index_rows() has seen
/// the two older rows, and then get all three in order.
///
/// Thread rule: one owner.
class StreamLog {
 public:
  StreamLog(World& world, Session& lane, Now now);

  /// Whether `lane` is still in this log's epoch. If not, no other method may be called.
  bool belongs_to(const Session* lane) const;
  StreamEpoch epoch() const { return epoch_; }
  Session& lane() const { return lane_; }
  static std::uint64_t bytes_in(const Session& lane);
  StreamStats stats() const;

  /// Stores a new message, or a record of another instance of the stream that is being merged.
  /// `space`: the bytes that the node can spare for the stream.
  void append(Outgoing outgoing, std::uint64_t space, Now now);
  /// Drops a portion of the oldest messages. Returns false if more must be dropped.
  bool trim(const StreamDefinition& limits, std::uint64_t space, Now now);

  // --- indexing
  bool is_indexed() const { return is_indexed_; }
  /// The next rows for index_rows(). The list is empty if indexing must wait or is complete.
  std::vector<RowNumber> rows_to_index();
  void index_rows(const std::vector<StoredMessage>& rows);

  // --- reading: descends_from() and continues() require is_indexed()
  const StreamIndex& index() const { return index_; }
  /// The position after the newest message, committed or not.
  StreamPosition end() const { return {newest_, state_.revision, tip_}; }
  /// Whether this history has only been appended to and trimmed since the position was taken.
  bool descends_from(const StreamPosition& position) const;
  /// Whether a reader can go on from its position without a gap or repeat, even if a merge has intervened.
  bool continues(const StreamPosition& position) const;
  StreamTime trimmed_until() const { return trimmed_until_; }
  void count_overtaken() { ++totals_.overtaken; }
  /// Keeps the newest records in memory, so that readers at the end need no disk.
  void set_caching(bool on);
  mqtt::MessagePtr cached(StreamTime ts) const;

 private:
  /// The newest indexed record of an epoch. The two times differ if another epoch has used the first.
  struct Indexed {
    StreamTime stamped = 0;
    StreamTime assigned = 0;
  };

  bool is_frozen() const;
  RowNumber store(Outgoing record);
  void stamp_and_store(Outgoing outgoing, StreamStamp stamp);
  void merge(Outgoing record, StreamStamp stamp);
  void add_to_index(const mqtt::Message& record, StreamStamp stamp, RowNumber row);
  void advance_clock(StreamTime ts);
  void cache(StreamMessage record);
  bool erase(RowNumber row);

  World& world_;
  Session& lane_;
  StreamState& state_;
  const StreamEpoch epoch_;
  /// Stamps the messages that a move or a restart had only buffered, with times before those of `epoch_`.
  StreamStamp recovered_;
  StreamTime clock_ = 0;  ///< the next message gets a later time
  IdsBeforeFailure recent_ids_;

  StreamIndex index_;
  std::map<StreamEpoch, Indexed> indexed_;
  bool is_indexed_ = false;
  RowNumber scanned_row_ = 0;
  std::optional<RowNumber> last_row_to_scan_;
  StreamTime newest_ = 0;
  StreamStamp tip_;
  StreamTime trimmed_until_ = 0;

  bool is_caching_ = false;
  std::deque<StreamMessage> cache_;
  std::size_t cache_bytes_ = 0;
  StreamStats totals_;
};

}  // namespace meshmq::broker
