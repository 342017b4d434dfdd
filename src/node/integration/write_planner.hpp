#pragma once
// Which records a lane writes next, how many, and when.

#include <functional>
#include <unordered_set>
#include <vector>

#include "node/integration/batch_division.hpp"
#include "node/integration/failure_assessor.hpp"

namespace meshmq::node {

/// Writes a healthy lane in order. After a failure, retries take turns with the records of other keys.
/// Thread rule: one owner.
class WritePlanner {
 public:
  /// Positions in the lane's entries, in ascending order.
  using Indexes = std::vector<std::size_t>;

  static constexpr Duration backoff_min{100};
  /// Delivery resumes this soon after the destination is back.
  static constexpr Duration backoff_max{1000};
  static constexpr std::size_t batch_bytes_max = std::size_t{2} << 20;

  /// How a write that choose() has selected has ended.
  struct Summary {
    std::size_t left = 0;   ///< the number of records that must be written again
    bool refused = false;   ///< one of those records has an error of its own
    bool progress = false;  ///< some record has left the lane or, if keys were parked, was written
    bool has_parked = false;
    bool was_detached = false;
    bool is_kept_again = false;  ///< the write was a repetition, and must be repeated once more

    bool is_interrupted() const { return left != 0 && !refused && !has_parked; }
  };

  /// All arguments must outlive the planner.
  WritePlanner(const std::vector<LaneEntry>& entries, const SinkPolicy& policy, const SinkEvidence& evidence,
               const FailureAssessor& assessor)
      : entries_(entries), policy_(policy), evidence_(evidence), assessor_(assessor) {}

  /// The entries of the next ordinary write; empty if none is due.
  Indexes choose(TimePoint now);
  /// The entries of the next retry of parked keys.
  Indexes choose_retries() const;
  /// Adjusts the size of writes. A lasting refusal of a single record becomes that record's own failure.
  void divide(rule::BatchResult& result, const LaneWrite& write);
  /// Chooses the next step, and the backoff before it.
  void note(const Summary& summary, TimePoint now);
  void note_detached() { step_ = Step::bypass; }
  void retry_now() { resume_at_ = retry_at_ = repeat_at_ = {}; }
  void start_over();

  bool is_backing_off(TimePoint now) const { return now < resume_at_; }
  bool has_longest_backoff() const { return backoff_ == backoff_max; }
  bool is_probing() const { return step_ == Step::probe; }
  bool is_retrying() const { return step_ == Step::retry; }

 private:
  enum class Step : std::uint8_t {
    in_order,  ///< write the front of the lane
    retry,     ///< write the oldest failing record alone, after the backoff
    probe,     ///< write one other record, to have a comparison
    bypass,    ///< write the records of the clients that have no failing one
  };
  using Keys = std::unordered_set<broker::OrderingKey>;

  Indexes choose_batch(const BatchDivision& division,
                       const std::function<bool(const LaneEntry&)>& fits) const;
  Indexes choose_with_kept_batches(std::size_t oldest, TimePoint now);
  Indexes choose_repetition(SinkStamp batch);
  Indexes choose_bypass(Keys blocked);
  Indexes choose_probe(std::size_t oldest, TimePoint now);
  void back_off(TimePoint& until, TimePoint now);

  const std::vector<LaneEntry>& entries_;
  const SinkPolicy& policy_;
  const SinkEvidence& evidence_;
  const FailureAssessor& assessor_;
  BatchDivision division_;
  BatchDivision division_of_retries_;
  Step step_ = Step::in_order;
  SinkStamp last_retry_;  ///< SinkEvidence::latest() after the last refusal at the front of the lane
  Duration backoff_{0};
  TimePoint resume_at_{};      ///< no write begins before this time
  TimePoint retry_at_{};       ///< when the oldest failing record is due
  TimePoint overtake_at_{};    ///< when a probe may next pass a record of its own key
  TimePoint repeat_at_{};      ///< when the next kept batch is due
  bool has_repeated_ = false;  ///< the last write was a kept batch
  /// How many candidates the next probe skips: [0] among the first records of keys, [1] among later ones.
  std::size_t probe_skips_[2] = {};
};

}  // namespace meshmq::node
