#pragma once
// Long work of a worker that also makes work for the control thread, the disk and the other nodes.

#include <deque>
#include <functional>
#include <optional>
#include <set>
#include <string>

#include "base/jobs.hpp"
#include "broker/journal/session_journal.hpp"

namespace meshmq::broker {

/// Slices alone would only move the delay into the mailboxes, where other clients' requests queue behind
/// them. So a slice waits until the cluster and the journal have taken the earlier ones. Its budget is
/// Paging::bulk. Thread rule: one owner.
class PacedJobs {
 public:
  /// After being busy for this long, jobs no longer wait: moves have deadlines, and ended sessions hold
  /// memory.
  static constexpr Duration patience = std::chrono::seconds(8);
  static constexpr std::size_t subscription_units = 4;

  /// Sends a request through the cluster, behind all route changes so far; answered() follows.
  using RoundTrip = std::function<SubscribeToken()>;

  PacedJobs(const Config& config, const SessionJournal& journal, RoundTrip round_trip)
      : config_(config), journal_(journal), round_trip_(std::move(round_trip)) {}

  std::size_t slice_units() const { return config_.paging.bulk.messages; }
  std::size_t slice_subscriptions() const { return slice_units() / subscription_units; }

  void start(std::string name, Jobs::Step step) { jobs_.push_back({std::move(name), std::move(step)}); }
  /// Runs the first slice at once.
  void run(std::string name, Jobs::Step step, Now now);
  /// Completes the jobs of this name in one step, for an event that must not overtake them.
  void finish(std::string_view name, Now now);
  void finish_all(Now now);
  /// Slices do not wait until all jobs are complete.
  void hurry() { hurried_ = !jobs_.empty(); }

  bool has_work() const { return !jobs_.empty() && may_go_on(); }
  void run_slice(Now now);
  /// True if the token was one of ours.
  bool answered(SubscribeToken token) { return !unanswered_.empty() && unanswered_.erase(token) != 0; }
  /// Returns true when the jobs have just exceeded `patience`.
  bool tick(Now now);

 private:
  struct Job {
    std::string name;
    Jobs::Step step;
  };
  bool may_go_on() const;
  void advance(const std::deque<Job>::iterator& at, Budget& budget, Now now);

  const Config& config_;
  const SessionJournal& journal_;
  const RoundTrip round_trip_;
  std::deque<Job> jobs_;
  std::set<SubscribeToken> unanswered_;
  std::optional<TimePoint> busy_since_;
  bool hurried_ = false;
};

}  // namespace meshmq::broker
