#include "node/access/access_reviews.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "node/contract/ports.hpp"

namespace meshmq::node {

using broker::ReviewMode;

namespace {

/// Changes tend to come in series, which one review can cover.
constexpr Duration review_delay = std::chrono::seconds(1);
/// Counting is repeated, so that the warning ends after the clients that it names have left.
constexpr Duration review_repeat = std::chrono::seconds(10);
/// Passes that only count take a twentieth of the time at most.
constexpr int review_rest_factor = 20;

}  // namespace

void AccessReviews::configured(const std::vector<LoginChange>& changes, Now now) {
  if (judge_.configured(changes) && is_configured_) logins_changed_at_ = now.mono;
  is_configured_ = true;
}

void AccessReviews::follow_backend_keys(Now now) {
  for (const AuthMember& member : access_.chain().members()) {
    if (!member.gate || !member.gate->take_withdrawn_key()) continue;
    logins_changed_at_ = now.mono;
    access_.affected() = {};
  }
}

void AccessReviews::tick(Now now) {
  if (!is_configured_) return;
  follow_backend_keys(now);
  if (!access_.affected().empty()) change_due_ = std::min(change_due_, now.mono + review_delay);
  if (!reviews_.empty() || now.mono < std::min(change_due_, recount_due_) || !has_policy()) return;
  const bool enforces = access_.config().broker.enforces_revocation;
  const ReviewMode mode = enforces ? ReviewMode::suspend : ReviewMode::report;
  const bool has_rested = now.mono >= rests_until_;
  if (now.mono >= change_due_ && (enforces || suspended_ != 0 || has_rested)) {
    change_due_ = TimePoint::max();
    // At the start there is nothing to report.
    const bool skips = std::exchange(is_first_, false) && !enforces;
    request({.mode = mode,
             .scope = std::exchange(access_.affected(), {.all = false}),
             .skips_idle_workers = skips},
            {}, now);
  } else if (now.mono >= recount_due_ && has_rested) {
    recount_due_ = TimePoint::max();
    request({.mode = mode, .scope = {.all = recounts_all_}}, {}, now);
  }
}

void AccessReviews::request(broker::ReviewOptions options, Done done, Now now) {
  const bool is_idle = reviews_.empty();
  // A request joins a waiting review of the same mode, unless each has its own candidate.
  const bool shares = reviews_.size() >= 2 && options.mode != ReviewMode::preview &&
                      reviews_.back().options.mode == options.mode;
  if (!shares) reviews_.push_back({std::move(options)});
  if (done) reviews_.back().callers.push_back(std::move(done));
  if (is_idle) start(now);
}

void AccessReviews::start(Now now) {
  // The workers must have all changes of rules before they judge by them.
  access_.write_rows(now);
  follow_backend_keys(now);
  broker::ReviewOptions& options = reviews_.front().options;
  describe_listeners(options);
  // auth.cache.ttl = 0 is the setting for one-time passwords, which a second login would fail with.
  if (access_.config().auth_cache.ttl != Duration()) options.logins_changed_at = logins_changed_at_;
  started_at_ = now.mono;
  start_pass(/*lists_logins=*/true);
}

void AccessReviews::start_pass(bool lists_logins) {
  Review& review = reviews_.front();
  review.replies = 0;
  review.options.has_acl_backends = access_.has_acl_backends() || !has_policy();
  const auto pass = std::make_shared<broker::ReviewOptions>(review.options);
  if (lists_logins) pass->mode = ReviewMode::list_logins;
  tell_workers(ports_, access_.config().workers, ReviewAccess{pass});
}

bool AccessReviews::judge_logins(std::vector<broker::Login>& logins, Budget& budget) {
  Review& review = reviews_.front();
  for (; !logins.empty(); logins.pop_back()) {
    if (budget.exhausted()) return false;
    budget.spend(2);
    if (const std::string_view why = judge_.denial(logins.back()); !why.empty())
      review.options.denied_logins[logins.back().client_id] = {logins.back().proof, why};
  }
  if (++review.replies == access_.config().workers) start_pass(/*lists_logins=*/false);
  return true;
}

void AccessReviews::handle(const AccessReviewed& m, Now now) {
  if (const auto logins = m.findings.logins)
    return jobs_.run(
        "judging logins", [this, logins](Budget& budget, Now) { return judge_logins(*logins, budget); }, now);
  reviews_.front().findings.add(m.findings);
  if (++reviews_.front().replies < access_.config().workers) return;
  const Review review = std::move(reviews_.front());
  reviews_.pop_front();
  if (review.options.mode != ReviewMode::preview) report(review, now);
  if (!reviews_.empty()) start(now);
  for (const Done& done : review.callers) done(review.findings);
}

void AccessReviews::report(const Review& review, Now now) {
  const broker::AccessFindings& found = review.findings;
  const broker::ReviewOptions& options = review.options;
  const bool suspends = options.mode == ReviewMode::suspend;
  suspended_ = found.suspended;
  if (found.resumed != 0)
    log_.log(LogLevel::notice, "Resumed {} subscriptions that the access policy allows again", found.resumed);
  const std::string what =
      !found.any()
          ? std::string()
          : fmt::format(
                "{} connected clients and {}{} subscriptions that the access policy no longer allows ({})",
                found.clients, suspends ? "suspended " : "", found.subscriptions,
                *std::ranges::min_element(found.examples));
  const bool remains = found.any() && !options.enforces();
  if (found.any() && !remains) log_.warning("Removed {}", what);
  // Only a pass over all sessions knows the node's total. Enforcement follows new rights by itself.
  const bool is_incomplete = (found.is_provisional && !suspends) ||
                             (!options.scope.all && !options.scope.empty() && (remains || !warning_.empty()));
  recount_due_ = std::min(recount_due_, now.mono + (is_incomplete ? review_delay : review_repeat));
  recounts_all_ = is_incomplete || remains || (recounts_all_ && !options.scope.all);
  if (options.scope.all) rests_until_ = now.mono + review_rest_factor * (now.mono - started_at_);
  if (!options.scope.all && !warning_.empty()) return;
  const std::string former = std::exchange(warning_, {});
  if (!remains) return;
  warning_ = fmt::format(
      "This node has {}. Remove them with `meshmq_ctl auth revoke`, or set auth.revocation = enforce", what);
  if (former.empty()) log_.warning("{}", warning_);
}

}  // namespace meshmq::node
