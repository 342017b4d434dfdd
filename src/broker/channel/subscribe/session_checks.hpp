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
    remove,      ///< also the suspended ones
    disinherit,  ///< also those that are unknown
  };
  Action action = Action::count;
  /// The ACL applies to a filter as the client sent it, so the denial of a rewritten one counts as unchecked.
  bool spares_rewritten = true;
  std::function<void(const Session&, std::string_view filter, mqtt::QoS)> on_denied{};

  std::size_t denied = 0;
  std::size_t resumed = 0;
  std::size_t unchecked = 0;
  bool is_undecided = false;   ///< an active subscription is Judgment::unknown
  bool needs_backend = false;  ///< some subscription is unknown or tolerated

  std::optional<std::string> next_suspended = std::string();  ///< not set: they are done
  std::size_t ordinary_left = SIZE_MAX;
  std::size_t shared_left = SIZE_MAX;
};

/// No verdict travels with a session, because the files and backends of another node or a later time may
/// differ. Under auth.revocation = enforce, every resumption and merge therefore makes it Session::unjudged,
/// and it receives nothing until each active subscription is allowed or suspended. While a backend fails, its
/// messages wait, and the backend is queried again. Thread rule: one owner.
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
    return world_.config.enforces_revocation || session.unjudged || session.revocation_pending ||
           session.suspension() != nullptr;
  }
  /// The backends have just responded.
  void rights_changed(Session& session, Now now);
  /// Checks the whole session in one step, and sends what may be sent.
  void check(Session& session, Now now);
  /// For reviews. False: the session needs another slice.
  bool advance(Session& session, SubscriptionCheck& pass, Budget& budget, Now now);
  void tick(Now now);

 private:
  using Action = SubscriptionCheck::Action;
  enum class Backends : std::uint8_t { may_be_queried, have_responded };

  Action action_for(const Session& session) const;
  void settle(Session& session, Action action, Backends backends, Now now);
  bool judge_subscriptions(Session& session, SubscriptionCheck& pass, Budget& budget, Now now);
  void take_suspended(Session& session, SubscriptionCheck& pass, Judgment judgment, const std::string& filter,
                      SubscriptionOptions options);
  void take_active(Session& session, SubscriptionCheck& pass, Judgment judgment, std::string_view filter,
                   SubscriptionOptions options, Now now);
  void authorize_unsubscribed(Session& session, Action action, Now now);
  void evict_withheld();
  void log_outcome(const Session& session, const SubscriptionCheck& pass) const;
  /// Arranges the next check of a connected session, if it needs one.
  void follow_up(Session& session, const SubscriptionCheck& pass, Backends backends, Now now);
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
