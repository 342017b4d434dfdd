#pragma once
// Keeps the subscriptions of a session in line with its rights.

#include <functional>
#include <map>
#include <set>
#include <string>

#include "broker/channel/subscribe/judge.hpp"
#include "broker/channel/subscribe/session_acl.hpp"

namespace meshmq::broker {

class Authorizing;
class Subscribing;

/// One pass over a session's subscriptions, which may take several slices.
struct SubscriptionCheck {
  /// What becomes of a denied subscription. Except in a preview, suspended ones resume if they are allowed.
  enum class Action : std::uint8_t {
    preview,
    count,
    suspend,
    remove,      ///< also removes the suspended ones that are not allowed
    disinherit,  ///< for another user: also removes all suspended ones, and those that cannot be judged
  };
  enum class Occasion : std::uint8_t {
    review,      ///< an AccessReview visits the session
    session,     ///< it was resumed or merged, or its check is due
    new_rights,  ///< the backends have just responded, so they are not queried again at once
  };
  Action action = Action::count;
  Occasion occasion = Occasion::review;
  std::function<void(const Session&, std::string_view filter, mqtt::QoS)> on_denied{};

  std::size_t denied = 0;
  std::size_t resumed = 0;
  std::size_t unchecked = 0;
  bool is_undecided = false;   ///< an active subscription is Judgment::unknown
  bool needs_backend = false;  ///< some subscription is unknown or tolerated

  // --- where the next slice continues
  std::optional<std::string> next_suspended = std::string();  ///< not set: all have been visited
  std::size_t ordinary_left = SIZE_MAX;
  std::size_t shared_left = SIZE_MAX;

  bool is_review() const { return occasion == Occasion::review; }
  bool removes() const { return action == Action::remove || action == Action::disinherit; }
  bool enforces() const { return action == Action::suspend || removes(); }
  /// The number of subscriptions that were resumed, suspended or removed. Not for a preview.
  std::size_t changes() const { return resumed + (enforces() ? denied : 0); }
};

/// A subscription is authorized once, but it outlasts the rules, the connection and the node that allowed it.
/// Verdicts are not stored, because another node or a later time may have other rules. This class therefore
/// judges a session again when it is resumed, merged or reviewed, or its client gets new rights. Judge
/// decides on each subscription, revoking.hpp changes it, and AccessState records what remains to be done.
///
/// Invariant: an unjudged session receives nothing, and stays unjudged until none of its active subscriptions
/// is undecided. Under auth.revocation = enforce, each resumption and merge makes a session unjudged, so its
/// messages wait while a backend fails.
///
/// For example, a session has queued messages for `a` and `b`, and the ACL service withdraws `b` while the
/// client is offline. The client returns while the service is failing, so both are undecided and nothing is
/// sent. The service is queried every two seconds. When it responds, `b` is suspended and its messages are
/// withheld, and those of `a` are delivered. If `b` is allowed again, it resumes and its messages follow.
///
/// Thread rule: one owner.
class SessionChecks {
 public:
  SessionChecks(World& world, Authorizing& authorizing, Subscribing& subscribing)
      : world_(world), authorizing_(authorizing), subscribing_(subscribing) {
    world.checks = this;
  }

  /// A client has resumed the session, and nothing has been sent to it yet.
  void resumed(Session& session, Resumption resumption, Now now);
  /// Whether new rights of its client may change the session.
  bool follows_rights(const Session& session) const {
    return world_.config.enforces_revocation || session.access.is_unjudged() ||
           session.access.has_pending_revocation() || session.suspension() != nullptr;
  }
  /// The connected client has received new rights from the backends.
  void rights_changed(Session& session, Now now);
  /// Checks the whole session in one step, and sends what may be sent.
  void check(Session& session, Now now);
  /// Runs one slice of a pass, and draws its consequences. False: the session needs another slice.
  bool advance(Session& session, SubscriptionCheck& pass, Budget& budget, Now now);
  void tick(Now now);

 private:
  using Action = SubscriptionCheck::Action;
  using Occasion = SubscriptionCheck::Occasion;

  Action action_for(const Session& session) const;
  /// Runs a whole pass in one step.
  void settle(Session& session, Action action, Occasion occasion, Now now);
  void update_state(Session& session, const SubscriptionCheck& pass);
  void update_messages(Session& session, const SubscriptionCheck& pass, bool changed, bool done, Now now);
  bool judge_subscriptions(Session& session, SubscriptionCheck& pass, Budget& budget, Now now);
  void take_suspended(Session& session, SubscriptionCheck& pass, Judgment judgment, const std::string& filter,
                      SubscriptionOptions options);
  void take_active(Session& session, SubscriptionCheck& pass, Judgment judgment, std::string_view filter,
                   SubscriptionOptions options, Now now);
  void authorize_unsubscribed(Session& session, const SubscriptionCheck& pass, Now now);
  void evict_withheld();
  void log_outcome(const Session& session, const SubscriptionCheck& pass) const;
  /// Arranges the next check of a connected session, if it needs one.
  void follow_up(Session& session, const SubscriptionCheck& pass, Now now);
  bool is_due(Now now) const;
  bool run_due(Budget& budget, Now now);

  World& world_;
  Authorizing& authorizing_;
  Subscribing& subscribing_;
  std::map<std::string, TimePoint> due_at_;  ///< by client id
  std::set<std::pair<TimePoint, std::string>> schedule_;
  bool is_running_ = false;
  bool was_store_full_ = false;
};

}  // namespace meshmq::broker
