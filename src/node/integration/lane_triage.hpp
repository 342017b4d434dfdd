#pragma once
// Decides whether a failure is a record's or the destination's, by comparing it with what became of other
// records: docs/adr/0029-sink-failures.md.

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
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

/// The records that one lane has lent to its sink, and what each result means for them. A key stands for the
/// records with one rule::order_of(). Thread rule: one owner.
class LaneTriage {
 public:
  /// How long a rejection waits for records to compare it with.
  static constexpr Duration rejection_wait{1000};
  /// How many records are read to compare a failing one with. Further records of its key are parked.
  static constexpr std::size_t records_max = 5000;
  static constexpr std::size_t bytes_max = std::size_t{8} << 20;

  struct Settled {
    std::vector<mqtt::MessagePtr> written{};
    std::vector<mqtt::MessagePtr> dropped{};  ///< failed records of QoS 0
    std::vector<SetAside> set_aside{};
    std::vector<broker::ParkRequest> parked{};
    std::size_t retried = 0;
  };

  /// `evidence` must outlive the triage.
  explicit LaneTriage(SinkEvidence& evidence) : evidence_(evidence) {}
  LaneTriage(const LaneTriage&) = delete;
  LaneTriage& operator=(const LaneTriage&) = delete;

  /// The worker counts ParkRequests anew.
  void begin_lease() { retries_ = {}; }
  /// See LaneBatch.
  void add(broker::LentRecords lent, std::uint64_t parks_seen);
  /// The write that is due, if any. Its first result must be passed to settle() before there is another.
  std::optional<SinkWrite> next(TimePoint now);
  void settle(rule::BatchResult result, TimePoint now);
  /// Takes any result of the write `serial`, including the results that follow an interim one.
  void settle(std::uint64_t serial, rule::BatchResult result, TimePoint now);
  /// The records that have left since the last call.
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
  /// Adds this lane's part to `reply`.
  void handle(const BlockingRequest& asked, BlockingReply& reply);
  /// Sets aside the records that an operator has skipped, as far as they are at hand.
  void set_aside_skipped();

  bool has_running_writes() const { return is_writing() || !detached_.empty(); }
  /// See FailureAssessor::lack_of_room().
  std::string_view lack_of_room(std::optional<std::uint64_t> action) const {
    return assessor_.lack_of_room(action);
  }
  /// Whether writes fail, and no success shows that single records are the cause.
  bool is_failing() const;
  /// Returns whether the caller must ask the worker for a batch, along with take_settled().
  bool ask_for_more();
  bool wants_retries() const { return retries_.empty(); }

 private:
  using Entry = LaneEntry;
  using Failure = LaneEntry::Failure;
  /// The errors of the keys that a write has found blocked.
  using Blocked = std::map<broker::OrderingKey, std::string>;

  bool is_writing() const { return !writing_.empty(); }
  SinkWrite begin_write(TimePoint now);
  void review(TimePoint now);
  void take_retries();
  void return_retries();
  void recall(const std::vector<BlockingRecords::Blocker*>& blockers);

  void detach(rule::BatchResult result);
  void settle_detached(TimePoint now);
  bool apply(rule::BatchResult result, TimePoint now);
  void keep_together(const rule::BatchResult& result);
  void release_batch(std::uint64_t batch);
  void settle_one(Entry& entry, rule::Outcome outcome, rule::BatchResult::Rejection why, Blocked& blocked,
                  TimePoint now);
  void block_untried(Blocked& blocked) const;
  void park(const Blocked& blocked, TimePoint now);
  void pause(const rule::BatchResult& result, const std::set<broker::OrderingKey>& keys, TimePoint now);
  void request(broker::ParkRequest request);
  void note_success(Entry& entry, TimePoint now);
  void set_aside(Entry& entry, rule::BatchResult::Rejection why);
  void plan(bool has_parked, bool was_detached, TimePoint now);
  void plan_retries(bool has_parked, TimePoint now);

  SinkEvidence& evidence_;
  bool has_paused_keys_ = false;  ///< a Retry-After has delayed keys since start_over()
  std::vector<Entry> entries_;    ///< in the order of the lane
  Settled settled_;
  KeyRetries retries_;
  DetachedWrites detached_;
  BlockingRecords blocking_;
  FailureAssessor assessor_{evidence_, blocking_};
  WritePlanner planner_{entries_, evidence_, assessor_};

  LaneWrite write_;                 ///< the current write, or else the last one
  WritePlanner::Indexes writing_;   ///< the entries of the current write
  std::uint64_t last_retries_ = 0;  ///< the stamp of the last retry of parked keys
  std::uint64_t first_parked_ = 0;  ///< the stamp of the last write that parked a key for the first time
  bool interrupted_ = false;        ///< the last write ended without an answer about some record
};

}  // namespace meshmq::node
