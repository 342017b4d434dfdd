#pragma once
// Decides whether a failure is a record's or the destination's, by comparing it with what became of other
// records: docs/adr/0029-sink-failures.md.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "base/time.hpp"
#include "node/contract/sink_port.hpp"
#include "node/integration/batch_division.hpp"
#include "node/integration/blocking_records.hpp"
#include "node/integration/detached_writes.hpp"
#include "node/integration/failure_table.hpp"
#include "node/integration/key_retries.hpp"
#include "node/integration/messages.hpp"
#include "node/integration/sink_evidence.hpp"

namespace meshmq::node {

/// The records that one lane has lent to its sink, and which of them to write next. A client stands for the
/// records with one rule::order_of(). Thread rule: one owner.
class LaneTriage {
 public:
  static constexpr Duration backoff_min{100};
  /// Delivery resumes this soon after the destination is back.
  static constexpr Duration backoff_max{1000};
  /// How long a record fails before a later one of its client is tried, or its fallback runs.
  static constexpr Duration patience{5000};
  /// How long an error without a known cause is retried while others of its action succeed, and while only
  /// other actions do.
  static constexpr Duration record_patience{15'000};
  static constexpr Duration action_patience{30'000};
  /// How long a rejection waits for records to compare it with.
  static constexpr Duration rejection_wait{1000};
  /// The records to compare a failing one with. Beyond them, those of its client are parked.
  static constexpr std::size_t records_max = 5000;
  static constexpr std::size_t bytes_max = std::size_t{8} << 20;
  static constexpr std::size_t batch_bytes_max = std::size_t{2} << 20;

  struct Settled {
    std::vector<mqtt::MessagePtr> written{};
    std::vector<mqtt::MessagePtr> dropped{};  ///< of QoS 0
    std::vector<SetAside> set_aside{};
    std::vector<broker::ParkRequest> parked{};
    std::size_t retried = 0;
  };

  /// `evidence` must outlive it.
  explicit LaneTriage(SinkEvidence& evidence) : evidence_(evidence) {}

  /// The worker counts ParkRequests anew.
  void begin_lease() { retries_ = {}; }
  /// See LaneBatch.
  void add(broker::LentRecords lent, std::uint64_t parks_seen);
  /// The write that is due, if any. Its first result must be passed to settle() before there is another.
  std::optional<SinkWrite> next(TimePoint now);
  void settle(rule::BatchResult result, TimePoint now);
  /// Also for the results that follow an interim one.
  void settle(std::uint64_t serial, rule::BatchResult result, TimePoint now);
  /// The records that have left since the last call.
  Settled take_settled() { return std::exchange(settled_, {}); }
  /// Ends the backoff.
  void retry_now() {
    resume_at_ = retry_at_ = {};
    retries_.retry_now();
  }
  /// The destination has been replaced, so earlier failures mean nothing.
  void start_over();
  /// See LaneState::refused_actions.
  void set_refused_actions(const RefusedActions& actions) { refused_actions_ = actions; }
  /// Adds this lane's part to `reply`.
  void handle(const BlockingRequest& asked, BlockingReply& reply);
  /// Sets aside the records that an operator has skipped, as far as they are at hand.
  void set_aside_skipped();

  bool has_running_writes() const { return is_writing() || !detached_.empty(); }
  /// Why the failing records of this action, or of some action, cannot be set aside. Empty: they can.
  std::string_view lack_of_room(std::optional<std::uint64_t> action) const;
  /// Writes fail, and no success shows that single records are the cause.
  bool is_failing() const;
  /// If true, the caller must ask for a batch, along with take_settled().
  bool ask_for_more();
  bool wants_retries() const { return retries_.empty(); }

 private:
  enum class Step : std::uint8_t {
    in_order,  ///< write the front of the lane
    retry,     ///< write the oldest failing record alone, after the backoff
    probe,     ///< write one other record, to have a comparison
    bypass,    ///< write the records of the clients that have no failing one
  };
  using Entry = LaneEntry;
  using Failure = LaneEntry::Failure;
  /// The errors of the keys that a write has found blocked.
  using Blocked = std::map<broker::OrderingKey, std::string>;

  bool is_writing() const { return !writing_.empty(); }
  BatchDivision& division() { return divisions_[write_.of_retries ? 1 : 0]; }
  SinkWrite begin_write(TimePoint now);
  void review(TimePoint now);
  void take_retries();
  void return_retries();
  void recall(const std::vector<BlockingRecords::Blocker*>& blockers);
  void choose(TimePoint now);
  void choose_batch(const std::function<bool(const Entry&)>& fits);
  void choose_bypass();
  void choose_probe(std::size_t oldest, TimePoint now);
  bool may_overtake(const Entry& oldest, TimePoint now) const;

  void detach(rule::BatchResult result);
  void settle_detached(TimePoint now);
  void divide(rule::BatchResult& result);
  bool apply(rule::BatchResult result, TimePoint now);
  void settle_one(Entry& entry, rule::Outcome outcome, rule::BatchResult::Rejection why, Blocked& blocked,
                  TimePoint now);
  FailureFacts facts_of(const Entry& entry, rule::Outcome outcome, TimePoint now) const;
  bool is_past_reject_after(const Entry& entry, rule::Outcome outcome, TimePoint now) const;
  bool lacks_room(const mqtt::Message& record) const;
  void block_untried(Blocked& blocked) const;
  void park(const Blocked& blocked, TimePoint now);
  void pause(Duration asked, const std::set<broker::OrderingKey>& keys, TimePoint now);
  void request(broker::ParkRequest request);
  void note_success(Entry& entry, TimePoint now);
  Duration patience_with(const Entry& entry) const;
  void set_aside(Entry& entry, rule::BatchResult::Rejection why);
  void plan(bool has_parked, TimePoint now);
  void plan_retries(bool has_parked, TimePoint now);
  void back_off(TimePoint& until, TimePoint now);

  SinkEvidence& evidence_;
  bool has_paused_keys_ = false;  ///< since start_over()
  std::vector<Entry> entries_;    ///< in the order of the lane
  Settled settled_;
  KeyRetries retries_;
  DetachedWrites detached_;
  BlockingRecords blocking_;
  RefusedActions refused_actions_;
  BatchDivision divisions_[2];      ///< of ordinary writes, and of retries
  LaneWrite write_;                 ///< the current write, or else the last one
  std::uint64_t last_retries_ = 0;  ///< stamps
  std::uint64_t first_parked_ = 0;  ///< of the key that was last parked for the first time

  Step step_ = Step::in_order;
  std::vector<std::size_t> writing_;  ///< indexes of entries_
  std::uint64_t last_retry_ = 0;      ///< a stamp

  Duration backoff_{0};
  bool interrupted_ = false;  ///< the last write ended without an answer about some record
  TimePoint resume_at_{};     ///< after that
  TimePoint retry_at_{};
  TimePoint overtake_at_{};
  /// How many candidates the next probe skips: of other clients, and behind a record of the same client.
  std::size_t probe_skips_[2] = {};
};

}  // namespace meshmq::node
