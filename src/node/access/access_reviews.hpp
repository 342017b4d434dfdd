#pragma once
// Reviews the sessions of all workers after a change of the access policy, and on request.

#include <deque>
#include <functional>
#include <vector>

#include "base/jobs.hpp"
#include "broker/access_findings.hpp"
#include "node/access/access_admin.hpp"
#include "node/access/login_judge.hpp"

namespace meshmq::node {

struct AccessReviewed;

/// One review runs at a time. After a change it visits only the affected sessions. The workers first list
/// their logins, which are judged here, and then judge the rest themselves. Thread rule: one owner.
class AccessReviews final : public ControlPart {
 public:
  using Done = std::function<void(const broker::AccessFindings&)>;

  /// Automatic reviews wait until the node `is_ready`, because its tables may be incomplete before.
  AccessReviews(AccessAdmin& access, ControlPorts& ports, Jobs& jobs, std::function<bool()> is_ready,
                Logger log)
      : access_(access), ports_(ports), jobs_(jobs), is_ready_(std::move(is_ready)), log_(log) {}

  /// Sets `listeners` and `tls_denial`.
  std::function<void(broker::ReviewOptions&)> describe_listeners = [](broker::ReviewOptions&) {};

  /// Call it whenever the chain has been configured; automatic reviews begin with the first call.
  void configured(const std::vector<LoginChange>& changes, Now now);
  /// The caller sets the mode, the candidate and the scope. This class fills in the other options.
  void request(broker::ReviewOptions options, Done done, Now now);
  /// What the last review has found and left in place; empty if nothing.
  const std::string& warning() const { return warning_; }
  /// The node's suspended subscriptions, as of the last review.
  std::size_t suspended() const { return suspended_; }

  void handle(const AccessReviewed& m, Now now);
  void tick(Now now) override;

 private:
  struct Review {
    broker::ReviewOptions options;
    std::vector<Done> callers{};
    std::size_t replies = 0;
    broker::AccessFindings findings{};
  };
  bool has_policy() const { return is_ready_() && access_.chain().is_open(); }
  void follow_backend_keys(Now now);
  void start(Now now);
  void start_pass(bool lists_logins);
  /// False: the list needs another slice.
  bool judge_logins(std::vector<broker::Login>& logins, Budget& budget);
  void report(const Review& review, Now now);

  AccessAdmin& access_;
  ControlPorts& ports_;
  Jobs& jobs_;
  const std::function<bool()> is_ready_;
  const Logger log_;
  LoginJudge judge_{access_.config(), access_.tables(), access_.chain()};
  std::optional<TimePoint> logins_changed_at_;
  std::deque<Review> reviews_;  ///< the first one runs
  bool is_configured_ = false;
  bool is_first_ = true;
  TimePoint started_at_{};
  TimePoint change_due_ = TimePoint::max();
  TimePoint recount_due_ = TimePoint::max();
  bool recounts_all_ = false;  ///< false: a recount only reads the number of suspended subscriptions
  TimePoint rests_until_{};
  std::string warning_;
  std::size_t suspended_ = 0;
};

}  // namespace meshmq::node
