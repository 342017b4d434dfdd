#pragma once
// Decides what a lane writes to its sink next, and what becomes of the records that fail.

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "base/time.hpp"
#include "node/contract/sink_port.hpp"
#include "node/integration/blocking_records.hpp"
#include "node/integration/detached_writes.hpp"
#include "node/integration/failure_assessor.hpp"
#include "node/integration/key_retries.hpp"
#include "node/integration/messages.hpp"
#include "node/integration/sink_evidence.hpp"
#include "node/integration/write_planner.hpp"

namespace meshmq::node {

/// An error does not say whether the record or the destination is at fault. Retrying a bad record for ever
/// would block the lane, and discarding records during an outage would empty it. This class holds the records
/// that one lane has lent to its sink, and compares each failure with what became of other records. A key
/// stands for the records with one rule::order_of(). See ADR 29 and 38.
///
/// Invariant: a record stays until it appears in Settled as written, dropped, set aside or parked. At most
/// one write is current, and the entries keep their positions until its first result. The records of a key
/// are written in order, except that a probe may overtake one: see FailureAssessor::may_overtake().
///
/// For example, a lane holds A1, B1 and A2, and A1 fails with an unclear error. A1 is retried alone, A2 waits
/// behind it, and B1 is tried meanwhile. If B1 fails too, all three stay, because the destination may be
/// down. If B1 is written and A1 keeps failing, A1 is set aside as a dead letter, and A2 follows.
///
/// Thread rule: one owner.
class LaneTriage {
 public:
  /// How long a rejection waits for records to compare it with.
  static constexpr Duration rejection_wait{1000};
  /// How many records are read in search of one to compare with. Then the failing keys are parked.
  static constexpr std::size_t records_max = 5000;
  static constexpr std::size_t bytes_max = std::size_t{8} << 20;

  struct Settled {
    std::vector<mqtt::MessagePtr> written{};
    std::vector<mqtt::MessagePtr> dropped{};  ///< failed records of QoS 0
    std::vector<SetAside> set_aside{};
    std::vector<broker::ParkRequest> parked{};
    std::size_t retried = 0;
  };

  /// Both arguments must outlive the triage.
  LaneTriage(const SinkPolicy& policy, SinkEvidence& evidence) : policy_(policy), evidence_(evidence) {}
  LaneTriage(const LaneTriage&) = delete;
  LaneTriage& operator=(const LaneTriage&) = delete;

  /// A new lease of the lane has begun, in which the worker numbers ParkRequests from the start.
  void begin_lease() { retries_ = {}; }
  /// Takes the records of a LaneBatch.
  void add(broker::LentRecords lent, std::uint64_t parks_seen);
  /// Begins the write that is due, if any. No other is due until settle() has had its first result.
  std::optional<SinkWrite> next(TimePoint now);
  /// Takes a result of the write with this SinkWrite::serial, which must not have had its final result.
  void settle(std::uint64_t serial, rule::BatchResult result, TimePoint now);
  /// The records that have left the triage since the last call.
  Settled take_settled() { return std::exchange(settled_, {}); }
  /// Ends the backoff.
  void retry_now() {
    planner_.retry_now();
    retries_.retry_now();
  }
  /// The destination has been replaced, so earlier failures mean nothing.
  void start_over();
  /// See LaneState::refused_actions.
  void set_refused_actions(const RefusedActions& actions) { assessor_.set_refused_actions(actions); }
  /// Lists, retries or skips the records that block keys, and adds them to `reply`.
  void handle(const BlockingRequest& asked, BlockingReply& reply);
  /// Sets aside the records that an operator has skipped. Parked ones follow when they return.
  void set_aside_skipped();

  bool has_running_writes() const { return current_ || !detached_.empty(); }
  /// See FailureAssessor::lack_of_room().
  std::string_view lack_of_room(std::optional<std::uint64_t> action) const {
    return assessor_.lack_of_room(action);
  }
  /// Whether writes fail, and no success shows that single records are the cause.
  bool is_failing() const;
  /// Returns whether the caller must ask the worker for a batch, along with take_settled().
  bool ask_for_more();
  /// Whether the worker may return more parked keys for a retry.
  bool wants_retries() const { return retries_.empty(); }

 private:
  using Entry = LaneEntry;
  using Failure = LaneEntry::Failure;
  /// The errors of the keys that a write has found blocked.
  using Blocked = std::map<broker::OrderingKey, std::string>;

  std::optional<LaneWrite> choose_write(TimePoint now);
  SinkWrite begin_write(LaneWrite& write, TimePoint now);
  void review(TimePoint now);
  void take_retries();
  void return_retries();
  void recall(const std::vector<BlockingRecords::Blocker*>& blockers);

  void detach(LaneWrite write, rule::BatchResult result);
  void settle_detached(TimePoint now);
  void finish(const LaneWrite& write, rule::BatchResult result, TimePoint now);
  bool apply(const LaneWrite& write, rule::BatchResult result, TimePoint now);
  void keep_together(const LaneWrite& write, const rule::BatchResult& result);
  void release_batch(SinkStamp batch);
  void settle_one(const LaneWrite& write, Entry& entry, rule::Outcome outcome,
                  rule::BatchResult::Rejection why, Blocked& blocked, TimePoint now);
  void block_untried(const LaneWrite& write, Blocked& blocked) const;
  void park(const LaneWrite& write, const Blocked& blocked, TimePoint now);
  void pause(bool of_retries, const rule::BatchResult& result, const std::set<broker::OrderingKey>& keys,
             TimePoint now);
  void request(broker::ParkRequest request);
  void note_success(const LaneWrite& write, Entry& entry, TimePoint now);
  void set_aside(Entry& entry, rule::BatchResult::Rejection why);
  void plan(const LaneWrite& write, bool has_parked, TimePoint now);
  void plan_retries(const LaneWrite& write, bool has_parked, TimePoint now);

  const SinkPolicy& policy_;
  SinkEvidence& evidence_;
  bool has_paused_keys_ = false;  ///< a Retry-After has delayed keys since start_over()
  std::vector<Entry> entries_;    ///< in the order of the lane
  Settled settled_;
  KeyRetries retries_;
  DetachedWrites detached_;
  BlockingRecords blocking_;
  FailureAssessor assessor_{policy_, evidence_, blocking_};
  WritePlanner planner_{entries_, policy_, evidence_, assessor_};

  std::optional<LaneWrite> current_;       ///< the write that awaits its first result
  bool has_just_retried_ = false;          ///< the last write retried parked keys
  SinkStamp last_retries_;                 ///< SinkEvidence::latest() after the last retry of parked keys
  std::optional<SinkStamp> first_parked_;  ///< the last write that parked a key for the first time
  bool interrupted_ = false;               ///< the last write ended without an answer about some record
};

}  // namespace meshmq::node
