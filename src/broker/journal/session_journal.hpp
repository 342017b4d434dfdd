#pragma once
// Batches the changes of one worker's durable sessions, and notifies those who wait for their commit.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/time.hpp"
#include "broker/journal/joinable_rows.hpp"
#include "broker/journal/journal_rows.hpp"
#include "broker/journal/page_requests.hpp"
#include "broker/journal/shared_messages.hpp"
#include "broker/session/session.hpp"
#include "topic/sharded_slots.hpp"

namespace meshmq::broker {

/// Growth rehashes only a small part of the table. Thread rule: one owner.
class SessionsByNumber {
 public:
  Session* find(RowNumber number) const {
    const auto* slot = slots_.find(key_of(number));
    return slot == nullptr ? nullptr : slot->payload;
  }
  Session*& operator[](RowNumber number) {
    auto* slot = slots_.find(key_of(number));
    return (slot == nullptr ? slots_.insert(key_of(number)) : *slot).payload;
  }
  void erase(RowNumber number) {
    if (auto* slot = slots_.find(key_of(number))) slots_.erase(*slot);
  }
  std::size_t size() const { return slots_.size(); }

 private:
  /// Both steps are reversible, so different numbers have different keys.
  static std::uint64_t key_of(RowNumber number) {
    const std::uint64_t spread = (number + 1) * 0x9E3779B97F4A7C15ULL;
    return spread ^ spread >> 32;
  }

  topic::ShardedSlots<Session*> slots_;
};

/// When a change must be committed.
enum class Urgency : std::uint8_t {
  lazy,     ///< with the next tick: losing it only redelivers a QoS 1 message
  urgent,   ///< with the next batch
  awaited,  ///< before any further packet goes to the session's client
};

/// Group commit: one urgent batch is in progress while changes collect for the next. Deferrable batches may
/// precede it, and collect in the node's writer. A message is one row for many readers, and is not written if
/// they acknowledge it before its batch starts. The methods do nothing for an in-memory session. Rationale:
/// ADR 15. Thread rule: one owner.
class SessionJournal {
 public:
  /// Waiters are called by run_waiters() only, never from within another method.
  using Waiter = std::function<void(Now)>;
  /// A batch that takes longer means that the disk is full or hangs.
  static constexpr Duration disk_timeout = std::chrono::seconds(5);
  /// A message for prompt readers delays its batch this long, since their PUBACKs may save the write.
  static constexpr Duration reader_wait{5};
  /// This many deferrable batches are worth their fsync: the next one is urgent.
  static constexpr BatchNumber deferred_batches_max = 64;
  /// Message ids are kept until all members have been up this long; by then nothing is resent.
  static constexpr Duration dedup_retention = std::chrono::seconds(30);

  explicit SessionJournal(const Config& config) : config_(config) {}

  /// Sessions may be durable from now on. This worker's rows are numbered `first`, `first + step`, ...
  void begin(RowNumber first, std::uint16_t step);
  bool begun() const { return step_ != 0; }
  bool stuck() const { return stuck_; }
  /// The node delays commits on purpose, for a bounded time. That does not count against the disk.
  void set_held(bool held) {
    // The batch in progress and the next one are late because of it.
    if (held || held_until_ == UINT64_MAX) held_until_ = held ? UINT64_MAX : next_.number;
  }
  bool is_held() const { return written_ < held_until_ && !stuck_; }
  std::size_t unbatched_rows() const { return next_.rows.size(); }
  std::size_t size() const { return sessions_.size(); }

  // --- sessions; their subscriptions are written and erased by the caller
  void open(Session& session) { open(session, reserve_number()); }
  /// Subscription rows may be written before their session is opened, and erased after it is closed: replay
  /// drops those without a head.
  RowNumber reserve_number() { return next_row(); }
  void open(Session& session, RowNumber number);
  void write_subscription(RowNumber session, std::string_view filter, std::uint32_t options);
  void erase_subscription(RowNumber session, std::string_view filter);
  /// For a session that was replayed from the journal.
  void reopen(Session& session, std::unique_ptr<JournalState> state,
              const std::vector<DedupId>& dedup_ids = {});
  void close(Session& session);
  /// Names, times or the will have changed.
  void change_head(Session& session);
  /// Packet ids have changed.
  void change_window(Session& session, Urgency urgency);
  void subscribe(Session& session, std::string_view filter, std::uint32_t options);
  /// The client has added this subscription just now; see NewSubscriptions.
  void date_subscription(Session& session, std::string_view filter, Watermarks& watermarks);
  void unsubscribe(Session& session, std::string_view filter);

  // --- messages
  /// Sets Outgoing::row. `provisional`: see JournalReceiver.
  void queue(Session& session, Outgoing& outgoing, bool provisional = false) {
    if (session.journal)
      outgoing.row = add(session, outgoing, provisional ? Placement::provisional : Placement::resident);
  }
  /// Appends to the session's queue, which must exist; also for a session in memory.
  void enqueue(Session& session, Outgoing&& outgoing, std::uint16_t priority) {
    if (session.journal) return enqueue_durable(session, std::move(outgoing), priority);
    session.queue->push(std::move(outgoing), priority);
  }
  /// The message has a packet id, and is about to be sent.
  void send(Session& session, InflightEntry& entry) {
    if (session.journal) note_sent(session, entry);
  }
  /// The client has acknowledged the message, so its publisher need not wait for the commit.
  void acknowledge(Session& session, const Outgoing& outgoing) {
    if (session.journal) finish(session, outgoing.row, true);
  }
  /// The message leaves the queue or the inflight window for any other reason.
  void drop(Session& session, const Outgoing& outgoing) {
    if (session.journal) finish(session, outgoing.row, false);
  }
  /// The same for one that was evicted or has expired. `expendable`: it does no harm if a crash brings it
  /// back.
  void discard(Session& session, const Removed& removed, bool expendable);
  /// The message goes to another member of its group, and stays on disk while it is in transit.
  void give_back(Session& session, const Outgoing& outgoing, Now now) {
    if (session.journal) given_back_.push_back({session.journal->number, outgoing.row, now.mono + transit});
  }

  // --- duplicates from a crashed node or a former owner
  bool is_repetition(const Session& session, const Outgoing& outgoing);
  /// The first copy of the message that is being dispatched may not be committed yet.
  void wait_for_original_commit() {
    if (begun()) owe(0);
  }
  /// Moves Arrival::inherited into the deduplication window.
  void inherit(Session& session);
  /// All members have been running, and the disk writing, for about `dedup_retention`.
  bool dedup_ids_expire() const;
  void set_all_members_run(bool all) { all_members_run_ = all; }
  /// A member needs legacy_copy_id() in replicas and snapshots.
  void set_legacy_ids(bool on) { legacy_ids_ = on; }
  /// The ids that DedupLimits have cost since the last call.
  std::uint64_t take_dedup_overflow() { return std::exchange(dedup_overflow_, 0); }
  std::uint64_t unshared_messages() const { return shared_.overflow(); }

  // --- paging: journal_pages.cpp
  /// Reduces the resident messages of an offline queue to Paging::front.
  void page_out(Session& session);
  /// Requests the next page of a queue with paged-out messages, unless enough are resident.
  void read_ahead(Session& session);
  /// Pins the queue and requests what is paged out. True: all of it is resident.
  bool load_all(Session& session);
  /// Ends load_all() or a stream.
  void unpin(Session& session);
  /// Requests paged-out messages of a shared group for its other members. False: there are none.
  bool read_for_group(Session& session, std::string_view group, PageSize size);
  /// Gets one element for each row; that of an erased row has no message. Called like a Waiter.
  using RowsRead = std::function<void(const std::vector<StoredMessage>&, Now)>;
  /// Reads paged-out messages, and leaves the queue as it is.
  void read_rows(const Session& session, std::vector<RowNumber> rows, RowsRead done);
  /// Pages out the whole queue, so that read_stream() can read it in the order of its rows.
  void begin_stream(Session& session);
  void read_stream(Session& session);
  /// For a session that is about to end: releases its paged-out messages, a portion with each batch. Those of
  /// shared groups from row `salvage_from` on are read and redispatched first.
  void abandon_paged(Session& session, RowNumber salvage_from);
  /// See BacklogTransfer.
  void open_staged(Session& staged);
  void adopt_staged(Session& staged, Session& session);
  /// The node is above node.memory_mark: see Paging::low_memory_bytes.
  void set_low_memory(bool low);
  bool wants_pages() const { return requests_.can_start(); }
  std::vector<QueuePage> take_wanted_pages();
  struct PageResult {
    Session* session = nullptr;          ///< nullptr: it has ended
    std::vector<Outgoing> redispatch{};  ///< for other members of their groups
    std::size_t lost = 0;                ///< messages whose rows are missing
  };
  PageResult page_in(const QueuePage& page, Now now);

  // --- parking: see LaneReader
  /// The message has left the queue or the window, and stays on disk.
  void park(Session& session, const Outgoing& outgoing);
  /// Takes a parked message that read_rows() has returned. False: it is no longer there.
  bool unpark(Session& session, const StoredMessage& stored);
  /// Returns the parked messages to the queue, in their original order.
  void unpark_all(Session& session);

  // --- see Suspension; also for a session in memory
  /// The message has left the queue of a connected session that has a Suspension.
  void withhold(Session& session, Outgoing outgoing);
  /// Returns the withheld messages to the inflight window and the queue, in their original order.
  void release_withheld(Session& session);

  // --- inbound QoS 2 records whose client disconnected before they were routed
  void cancel_qos2_record(Session& session, RowNumber row) {
    erase(RowKind::qos2_record, row);
    change_window(session, Urgency::urgent);
    session.journal->cancelling = next_.number;
  }
  bool is_cancelling(const Session& session) const { return session.journal->cancelling > written_; }

  // --- rows that belong to no session
  RowNumber write(RowKind kind, std::string value);
  void rewrite(RowKind kind, RowNumber row, std::string value);
  void erase(RowKind kind, RowNumber row) { next_.rows.push_back({row_key(kind, row)}); }

  // --- waiting
  /// Until all changes so far are committed, except lazy ones. It ends the commit delay.
  void wait(Waiter waiter);
  /// A message is about to be dispatched.
  void begin_message() {
    joinable_ = 0;
    owed_rows_.clear();
  }
  /// A session has accepted it at QoS 1 or 2 since begin_message().
  bool owes_message() const { return !owed_rows_.empty(); }
  /// Until that message is committed, or acknowledged by all its readers.
  void wait_for_message(Waiter waiter);
  /// Only if Session::defers_packets().
  static void defer(Session& session, const FramePtr& frame, mqtt::PacketId packet_id);
  /// Visits the sessions that defer packets. Those that still must afterwards stay listed.
  void for_each_deferring(const std::function<void(Session&)>& visit);
  bool has_due_waiters() const { return !due_.empty(); }
  void run_waiters(Now now);

  // --- the disk
  bool batch_is_due(Now now) {
    now_ = now;
    return written_ >= last_urgent_ &&
           (urgent_ || (!unwritten_.empty() && readers_are_late()) || deferrable_) && begun();
  }
  JournalBatch take_batch(Now now);
  /// This batch is committed.
  void confirm(BatchNumber batch);
  BatchNumber written() const { return written_; }
  /// Lazy changes start a deferrable batch.
  void tick(Now now);
  /// The next tick takes all window rows. Otherwise they wait up to a second, as long as they record only
  /// QoS 1 messages that were never written: losing those redelivers nothing.
  void hurry_windows() { windows_due_ = true; }
  /// All remaining changes, even if a batch is in progress.
  JournalBatch take_last_batch(Now now);

 private:
  static constexpr Duration transit = std::chrono::seconds(1);
  struct GivenBack {
    RowNumber session = 0;
    RowNumber row = 0;
    TimePoint arrived{};
  };
  /// A message that is not committed yet.
  struct Unwritten {
    RowNumber row = 0;
    BatchNumber batch = 0;
    mqtt::MessagePtr message;
    std::string receivers{};
    std::uint32_t readers = 0;  ///< of the receivers: those that still need it
    Waiter waiter{};
  };
  /// The paged-out messages of a session that has ended.
  struct Abandoned {
    RowNumber session = 0;
    RowNumber salvage_from = 0;
    PagedIndex index;
  };
  struct PageBuilder;
  enum class Placement : std::uint8_t { resident, provisional, paged };

  RowNumber next_row() { return std::exchange(next_row_, next_row_ + step_); }
  Session* find(RowNumber number) const;
  Unwritten* find_unwritten(RowNumber row);
  void list(JournalState& state, Urgency urgency);
  void list_window(JournalState& state, Urgency urgency);
  void flush_lazy_changes();
  void owe(RowNumber row) {
    if (owed_rows_.empty() || owed_rows_.back() != row) owed_rows_.push_back(row);
  }
  void schedule_message(const Session& session, const Outgoing& outgoing, RowNumber row, bool urgent);
  RowNumber add(Session& session, const Outgoing& outgoing, Placement placement);
  RowNumber add_receiver(JournalState& state, const Outgoing& outgoing, Placement placement);
  RowNumber add_arriving(Session& session, const Outgoing& outgoing, Placement placement);
  void add_inflight(Session& session);
  bool readers_are_late();
  bool remember(JournalState& state, DedupId entry);
  void remember_accepted(JournalState& state, const Outgoing& outgoing);
  void write_dedup_id(const JournalState& state, std::uint64_t id);
  void expire_dedup_ids(Now now);
  void note_sent(Session& session, InflightEntry& entry);
  void finish(Session& session, RowNumber row, bool acknowledged);
  void mark_finished(Session& session, RowNumber row, bool may_skip);
  void release(MessageRow message, bool acknowledged);
  void write_sessions();
  void write_messages();

  QueueEntry entry_of(const Session& session, const Outgoing& outgoing) const;
  bool pages_out(const Session& session, std::uint16_t priority) const;
  void requeue_withheld_rows(Session& session);
  void page_out_beyond(Session& session, PageSize front);
  void enqueue_durable(Session& session, Outgoing&& outgoing, std::uint16_t priority);
  void request(QueuePage page, PageBuilder rows);
  void request(Session& session, PagePurpose purpose, PageBuilder rows);
  bool waits_for_memory(const Session& session);
  std::vector<StoredMessage> decode(const QueuePage& page);
  std::size_t drop_lost(Session& session, const std::vector<StoredMessage>& messages);
  void make_resident(Session& session, std::vector<StoredMessage>& messages);
  std::vector<Outgoing> take_for_group(Session& session, std::vector<StoredMessage>& messages, Now now);
  void release_abandoned();
  std::vector<Outgoing> finish_salvage(std::vector<StoredMessage>& messages);

  const Config& config_;
  RowNumber next_row_ = 0;
  std::uint16_t step_ = 0;
  SessionsByNumber sessions_;
  std::vector<RowNumber> urgent_sessions_;
  std::vector<RowNumber> lazy_sessions_;
  bool windows_due_ = false;
  std::size_t unrecorded_ids_ = 0;  ///< packet ids assigned since the lazy windows were last taken
  std::vector<RowNumber> deferring_;

  std::deque<Unwritten> unwritten_;      ///< by row
  RowNumber joinable_ = 0;               ///< the last of them, as long as more receivers may join it
  JournalState* only_reader_ = nullptr;  ///< of that row, until a second one joins
  JoinableRows arrived_;
  SharedMessages shared_;
  std::vector<RowNumber> owed_rows_;  ///< since begin_message(); 0 stands for an unknown row
  std::string next_dedup_ids_;        ///< ids of the next batch's messages of QoS 2

  std::size_t remembered_ = 0;  ///< ids, of all sessions
  std::vector<RowNumber> remembering_;
  bool all_members_run_ = true;
  bool legacy_ids_ = false;
  std::uint64_t dedup_overflow_ = 0;
  TimePoint forgets_at_{};

  std::deque<GivenBack> given_back_;
  PageRequests requests_{config_.paging.reading_bytes / config_.worker_count};
  bool low_memory_ = false;
  std::set<RowNumber> awaiting_memory_;                      ///< sessions
  std::unordered_map<std::uint64_t, RowsRead> inspections_;  ///< by QueuePage::ticket
  std::uint64_t last_ticket_ = 0;
  std::deque<Abandoned> abandoned_;
  std::vector<MessageRow> salvaging_;  ///< being read

  /// The newest message that waits for prompt readers, and that of each earlier millisecond.
  RowNumber unhurried_ = 0;
  std::deque<std::pair<RowNumber, TimePoint>> unhurried_since_;
  Now now_;  ///< of the last iteration of the event loop
  JournalBatch next_;
  bool urgent_ = false;
  bool deferrable_ = false;  ///< the next batch is due, but need not end the commit delay
  BatchNumber last_urgent_ = 0;
  RowNumber first_unbatched_ = 0;
  BatchNumber written_ = 0;
  TimePoint under_way_since_{};
  TimePoint ticked_at_{};
  bool stuck_ = false;
  BatchNumber held_until_ = 0;
  std::deque<std::pair<BatchNumber, Waiter>> waiters_;
  std::vector<Waiter> due_;
};

}  // namespace meshmq::broker
