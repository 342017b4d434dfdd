#pragma once
// Rebuilds sessions from the rows of a journal.

#include <boost/unordered/unordered_flat_map.hpp>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_set>
#include <utility>
#include <vector>

#include "base/cursor.hpp"
#include "base/hash.hpp"
#include "base/time.hpp"
#include "broker/journal/journal_rows.hpp"
#include "broker/journal/message_readers.hpp"
#include "broker/journal/shared_messages.hpp"
#include "broker/session/session_attributes.hpp"

namespace meshmq::broker {

/// A session that belongs to no worker yet.
struct ReplayedSession {
  std::unique_ptr<Session> session = std::make_unique<Session>();
  std::unique_ptr<JournalState> state = std::make_unique<JournalState>();
  std::vector<std::pair<std::string, std::uint32_t>> subscriptions;  ///< filter and options
  SessionAttributes attributes;
  std::vector<DedupId> dedup_ids;
  std::vector<InboundQos2Record> qos2_records;  ///< replicas only: those of its client
  std::string stamp;                            ///< appended to the head by the node
  bool head_changed = false;                    ///< since it was read
  bool deferred = false;  ///< it lacks its messages: see JournalReplay::defer_long_queues()
};

/// All that a journal holds.
struct Replayed {
  std::vector<ReplayedSession> sessions;
  std::vector<InboundQos2Record> qos2_records;
  std::vector<JournalHint> handoff;
  std::vector<JournalHint> late;
  std::size_t message_bytes = 0;
  MessageReaders readers;
  std::vector<std::pair<RowNumber, std::size_t>> dedup_rows;  ///< rows, and how many ids each holds
  std::vector<std::string> garbage;                           ///< keys of rows that nothing refers to
  PagedIndex garbage_messages;  ///< the same for messages, which can be millions
  RowNumber row_max = 0;
  bool stopped = false;  ///< the node was shut down cleanly
};

/// A queued message from a replica.
struct BacklogMessage {
  std::string client_id;
  Outgoing outgoing;
};

/// Thread rule: one owner.
class JournalReplay {
 public:
  /// QoS 1 packet ids assigned just before a crash may not be on disk: a late PUBACK must match nothing.
  static constexpr mqtt::PacketId skipped_ids = 1000;

  /// For this node's own journal: the tails of long queues stay on disk.
  explicit JournalReplay(const Config& config);
  /// For a replica: messages are resident and have no row numbers, since they will be written anew.
  /// `clock_ahead`: of this node, compared with the primary.
  static JournalReplay of_replica(WallMillis clock_ahead);

  using ClientFilter = std::function<bool(std::string_view)>;
  /// Of a replica, before its first row: all other sessions are skipped.
  void read_only(ClientFilter wanted) { only_ = std::move(wanted); }
  /// Of a replica: gives up the longest queues until backlog_bytes() is at most `bytes`. Those of `awaited`
  /// clients go last, unless they are longer than that.
  void defer_long_queues(std::size_t bytes, const ClientFilter& awaited);
  /// Of a replica, after its heads: the numbers of the sessions that take messages, ascending.
  std::vector<RowNumber> receiving_sessions() const;
  bool all_are_deferred() const { return deferred_ != 0 && deferred_ == sessions_.size(); }
  /// As backlog_bytes(), if each session had its own copy of a message.
  std::size_t unshared_backlog_bytes();
  /// The memory of what take_backlog() would return.
  std::size_t backlog_bytes() {
    give_messages();
    return backlog_bytes_;
  }
  /// Of a replica: the queued messages read since the last call, oldest first. Those that are never taken end
  /// up in their sessions' queues.
  std::vector<BacklogMessage> take_backlog();
  /// Rows must come in the order of their keys. False: this one cannot be read.
  [[nodiscard]] bool load(std::string_view key, std::string_view value);
  const ReplayedSession* find(std::string_view client_id) const;
  /// Drops the session, because a newer one of this client is stored elsewhere.
  void discard(std::string_view client_id);
  /// Does a slice of the work of finish(), and only those two may follow. True: none is left.
  bool complete_sessions(Budget& budget, Now now);
  /// Call once, after the last row.
  Replayed finish(Now now);

 private:
  /// Messages arrive by row, not by session. Everything that one of them touches is kept together here, and
  /// moves into the session after the last row.
  struct Loading {
    MessageQueue queue;
    Ring<MessageRow> open;
    RowNumber last_row = 0;
    std::size_t queued_bytes = 0;        ///< replicas only
    std::map<RowNumber, Outgoing> sent;  ///< the messages of the window, as they are found
    JournalWindow window;
    ReplayedSession replayed;
    std::vector<std::uint64_t> dedup_ids;
    SiblingCopies provisional;
  };

  /// A message that has been read, and how many of receivers_ belong to it.
  struct Ungiven {
    RowNumber row = 0;
    mqtt::MessagePtr message;
    std::size_t receivers = 0;
  };
  static constexpr std::size_t ungiven_max = 32;

  Loading* loading(RowNumber session);
  bool load_head(RowNumber number, ByteReader& r);
  bool load_subscription(RowNumber number, std::string_view filter, ByteReader& r);
  bool load_window(RowNumber number, ByteReader& r);
  bool load_dedup_ids(RowNumber row, ByteReader& r);
  bool load_message(RowNumber row, ByteReader& r);
  bool load_qos2_record(RowNumber row, ByteReader& r);
  bool load_hint(RowKind kind, RowNumber row, ByteReader& r);
  bool has_receiver(ByteReader receivers);
  void prefetch_queues();
  void give_messages();
  /// False: the session has ended, or has finished with the message.
  bool give(JournalReceiver receiver, bool exclusive);
  void enqueue(Loading& owner, Outgoing outgoing, bool exclusive);
  void add_to_backlog(RowNumber session, Outgoing outgoing);
  void end_loading(Now now);
  void complete(Loading& loaded, Now now) const;

  PageSize front_;
  QueuePriorities priorities_;  ///< the topics that any zone names
  bool replica_ = false;
  WallMillis clock_ahead_ = 0;
  std::vector<std::pair<RowNumber, Outgoing>> backlog_;  ///< with their sessions
  std::size_t backlog_bytes_ = 0;
  ClientFilter only_;
  std::size_t deferred_ = 0;
  boost::unordered_flat_map<RowNumber, std::unique_ptr<Loading>> sessions_;
  boost::unordered_flat_map<std::string_view, Loading*, StringHash> by_client_;  ///< keys borrow from them
  SharedMessages shared_;
  std::vector<Ungiven> ungiven_;
  std::vector<JournalReceiver> receivers_;
  std::unordered_set<std::uint64_t> qos2_record_ids_;
  std::optional<Now> ended_at_;                                             ///< one time for all sessions
  std::vector<std::pair<RowNumber, std::unique_ptr<Loading>>> incomplete_;  ///< the next one last
  Replayed result_;
};

}  // namespace meshmq::broker
