#pragma once
// The changes of one worker's durable sessions on their way to the disk, and who waits for them.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/time.hpp"
#include "broker/journal/journal_rows.hpp"
#include "broker/session/session.hpp"

namespace meshmq::broker {

/// When a change has to be on disk.
enum class Urgency : std::uint8_t {
  lazy,     ///< with the next tick: its loss only repeats a message of QoS 1
  urgent,   ///< with the next batch
  awaited,  ///< before any further packet goes to the session's client
};

/// One batch is under way at a time; changes gather for the next. A message is one row for all its readers,
/// and none if they have acknowledged it before its batch begins. Verbs do nothing for a session that is in
/// memory only. Why: ADR 15. Thread rule: one owner.
class SessionJournal {
 public:
  /// Waiters are called by run_waiters() only, never from within a verb.
  using Waiter = std::function<void(Now)>;
  /// A batch that is under way for longer: the disk is full, or hangs.
  static constexpr Duration disk_timeout = std::chrono::seconds(5);
  /// A message for prompt readers starts no batch for so long: they may spare the disk the write.
  static constexpr Duration reader_wait{5};
  /// Ids of messages are remembered until all members have run for so long: nobody sends them again then.
  static constexpr Duration dedup_retention = std::chrono::seconds(30);

  /// Sessions may be durable from now on. This worker's rows are numbered `first`, `first + step`, ...
  void begin(RowNumber first, std::uint16_t step);
  bool begun() const { return step_ != 0; }
  bool stuck() const { return stuck_; }
  std::size_t size() const { return sessions_.size(); }

  // --- sessions; their subscriptions are written and erased by the caller
  void open(Session& session);
  /// The session has come back from these rows.
  void reopen(Session& session, std::unique_ptr<JournalState> state, const std::vector<DedupId>& taken = {});
  void close(Session& session);
  /// Names, times or the will have changed.
  void change_head(Session& session);
  /// Packet ids have changed.
  void change_window(Session& session, Urgency urgency);
  void subscribe(Session& session, std::string_view filter, std::uint32_t options);
  void unsubscribe(Session& session, std::string_view filter);

  // --- their messages
  /// Sets Outgoing::row. `provisional`: see JournalReceiver.
  void queue(Session& session, Outgoing& outgoing, bool provisional = false) {
    if (session.journal) outgoing.row = add(session, outgoing, provisional);
  }
  /// As queue(), for the end of the session's queue: `outgoing` may become a stand-in.
  void queue_last(Session& session, Outgoing& outgoing) {
    if (session.journal) add_behind(session, outgoing, session.queue->size(), session.queue->bytes());
  }
  /// The message has a packet id, and is about to leave.
  void send(Session& session, InflightEntry& entry) {
    if (session.journal) note_sent(session, entry);
  }
  /// The client has the message: its publisher need not wait for the disk.
  void acknowledge(Session& session, const Outgoing& outgoing) {
    if (session.journal) finish(session, outgoing.row, true);
  }
  /// The message leaves queue or window in any other way.
  void drop(Session& session, const Outgoing& outgoing) {
    if (session.journal) finish(session, outgoing.row, false);
  }
  /// The message goes to another member of its group, and stays on disk while it is on its way.
  void give_back(Session& session, const Outgoing& outgoing, Now now) {
    if (session.journal) given_back_.push_back({session.journal->number, outgoing.row, now.mono + transit});
  }

  // --- messages that come twice, from a node that has crashed or by way of a former home: journal_dedup.cpp
  bool is_repetition(const Session& session, const Outgoing& outgoing);
  /// The first copy of the message that is being dispatched may not be on disk yet.
  void wait_for_original_commit() { owed_rows_ += begun() ? 2 : 0; }
  /// Takes Arrival::inherited over.
  void inherit(Session& session);
  void set_all_members_run(bool all) { all_members_run_ = all; }

  // --- queues that are on disk only: journal_pages.cpp
  /// The next page is asked for, or all of a pinned queue.
  void want_page(Session& session);
  bool wants_pages() const { return !wanted_pages_.empty(); }
  std::vector<QueuePage> take_wanted_pages() { return std::exchange(wanted_pages_, {}); }
  /// Returns whose page it is; nullptr: the session is over.
  Session* page_in(const QueuePage& page);

  // --- intakes whose client has gone before they were routed
  void cancel_qos2_record(Session& session, RowNumber row) {
    erase(RowKind::qos2_record, row);
    change_window(session, Urgency::urgent);
    session.journal->cancelling = next_.number;
  }
  bool is_cancelling(const Session& session) const { return session.journal->cancelling > written_; }

  // --- rows that belong to no session
  RowNumber write(RowKind kind, std::string value);
  void erase(RowKind kind, RowNumber row) { next_.rows.push_back({row_key(kind, row)}); }

  // --- waiting
  /// Until the disk has all that is urgent now.
  void wait(Waiter waiter);
  /// A message is about to be dispatched.
  void begin_message() {
    joinable_ = 0;
    owed_rows_ = 0;
  }
  /// A session has taken it at QoS 1 or 2 since.
  bool owes_message() const { return owed_rows_ != 0; }
  /// Until the disk has that message, or all its readers do.
  void wait_for_message(Waiter waiter);
  /// Only if Session::defers_packets().
  static void defer(Session& session, const FramePtr& frame, mqtt::PacketId packet_id);
  /// Sessions that defer packets; who still has to after the call is listed again.
  void for_each_deferring(const std::function<void(Session&)>& visit);
  bool has_due_waiters() const { return !due_.empty(); }
  void run_waiters(Now now);

  // --- the disk
  bool batch_is_due(Now now) {
    now_ = now;
    return written_ + 1 == next_.number && (urgent_ || (!unwritten_.empty() && readers_are_late()));
  }
  JournalBatch take_batch(Now now);
  /// The disk has all batches up to this one.
  void confirm(BatchNumber batch);
  BatchNumber written() const { return written_; }
  /// Lazy changes become urgent.
  void tick(Now now);
  /// All that is left, whether a batch is under way or not.
  JournalBatch take_last_batch(Now now);

 private:
  static constexpr Duration transit = std::chrono::seconds(1);
  struct GivenBack {
    RowNumber session = 0;
    RowNumber row = 0;
    TimePoint arrived{};
  };
  /// A message that the disk has not confirmed.
  struct Unwritten {
    RowNumber row = 0;
    BatchNumber batch = 0;
    mqtt::MessagePtr message;
    std::string receivers{};
    std::uint32_t readers = 0;  ///< of the receivers: those that still need it
    Waiter waiter{};
    mqtt::MessagePtr paged_out{};
  };

  RowNumber next_row() { return std::exchange(next_row_, next_row_ + step_); }
  Session* find(RowNumber number) const;
  Unwritten* find_unwritten(RowNumber row);
  void list(JournalState& state, Urgency urgency);
  RowNumber add(Session& session, const Outgoing& outgoing, bool provisional);
  void add_behind(Session& session, Outgoing& outgoing, std::size_t messages_ahead, std::size_t bytes_ahead);
  bool readers_are_late();
  bool remember(JournalState& state, DedupId taken);
  void write_dedup_id(const JournalState& state, std::uint64_t id);
  void expire_dedup_ids(Now now);
  void note_sent(Session& session, InflightEntry& entry);
  void finish(Session& session, RowNumber row, bool acknowledged);
  void release(MessageRow message, bool acknowledged);
  void write_sessions();
  void write_messages();

  RowNumber next_row_ = 0;
  std::uint16_t step_ = 0;
  std::unordered_map<RowNumber, Session*> sessions_;
  std::vector<RowNumber> urgent_sessions_;
  std::vector<RowNumber> lazy_sessions_;
  std::vector<RowNumber> deferring_;

  std::deque<Unwritten> unwritten_;  ///< by row
  RowNumber joinable_ = 0;           ///< the last of them, as long as more receivers may join it
  std::size_t owed_rows_ = 0;
  RowNumber last_owed_ = 0;
  std::string taken_;  ///< ids of the next batch's messages of QoS 2

  std::size_t remembered_ = 0;  ///< ids, of all sessions
  std::vector<RowNumber> remembering_;
  bool all_members_run_ = true;
  TimePoint forgets_at_{};

  std::deque<GivenBack> given_back_;
  std::vector<QueuePage> wanted_pages_;

  /// The newest message that waits for prompt readers, and that of each earlier millisecond.
  RowNumber unhurried_ = 0;
  std::deque<std::pair<RowNumber, TimePoint>> unhurried_since_;
  Now now_;  ///< of the last turn
  JournalBatch next_;
  bool urgent_ = false;
  BatchNumber written_ = 0;
  TimePoint under_way_since_{};
  TimePoint ticked_at_{};
  bool stuck_ = false;
  std::deque<std::pair<BatchNumber, Waiter>> waiters_;
  std::vector<Waiter> due_;
};

}  // namespace meshmq::broker
