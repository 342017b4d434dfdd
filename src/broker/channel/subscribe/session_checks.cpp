#include "broker/channel/subscribe/session_checks.hpp"

#include <algorithm>
#include <utility>

#include "base/assert.hpp"
#include "broker/channel/authorizing.hpp"
#include "broker/channel/refusal_reasons.hpp"
#include "broker/channel/subscribe/revoking.hpp"
#include "broker/channel/subscribe/subscribing.hpp"

namespace meshmq::broker {

namespace {

constexpr Duration recheck_after_failure = std::chrono::seconds(2);
/// A right can return inside a backend, and an exclusive subscription can become free, without any event.
constexpr Duration recheck_of_suspended = std::chrono::seconds(10);
/// Withheld messages are dropped by the first check after Suspension::withhold_max.
constexpr Duration recheck_of_withheld = std::chrono::hours(1);

bool has_expiring_rights(const Channel& channel) {
  const CachedAuthorization* cached_auth = authorization_of(channel);
  return cached_auth != nullptr &&
         (asks_per_topic(channel) || cached_auth->rights.fresh_until != TimePoint::max());
}

/// Whether the Suspension needs an update although no subscription has changed: its messages have expired,
/// the delivery filter allows some of them again, or it is empty.
bool ends_withholding(const Session& session, Now now) {
  const Suspension* suspension = session.suspension();
  if (suspension == nullptr || !session.online) return false;
  if (!suspension->has_withheld()) return suspension->filters.empty() && !session.has_paged();
  if (!suspension->withholds_at(now.wall)) return true;
  return std::ranges::any_of(suspension->filtered_topics, [&](const std::string& topic) {
    return !session.extras->view.filters_out(session, topic);
  });
}

}  // namespace

// ---------------------------------------------------------------- occasions

void SessionChecks::resumed(Session& session, Resumption resumption, Now now) {
  MESHMQ_ASSERT(session.online && resumption != Resumption::discard, "a client has resumed the session");
  const bool by_other = resumption == Resumption::other_user || resumption == Resumption::other_zone;
  session.access.apply(by_other ? AccessEvent::resumed_by_other : AccessEvent::resumed);
  if (resumption == Resumption::other_place || world_.config.enforces_revocation)
    session.access.apply(AccessEvent::verdicts_outdated);
  if (!follows_rights(session) && !session.access.has_lost_subscription())
    return authorize_queue(world_, session, now);
  session.inflight.mark_all_for_resend();
  session.pause_deliveries();
  settle(session, resumption == Resumption::other_user ? Action::disinherit : action_for(session),
         Occasion::session, now);
  if (!session.has_paged()) session.access.apply(AccessEvent::messages_checked);
}

void SessionChecks::rights_changed(Session& session, Now now) {
  MESHMQ_ASSERT(session.online, "rights belong to a connection");
  if (!follows_rights(session)) return;
  settle(session, action_for(session), Occasion::new_rights, now);
  world_.delivery.pump(session, now);
}

void SessionChecks::check(Session& session, Now now) {
  settle(session, action_for(session), Occasion::session, now);
  if (session.online) world_.delivery.pump(session, now);
}

SubscriptionCheck::Action SessionChecks::action_for(const Session& session) const {
  if (session.access.has_pending_revocation() && session.online) return Action::remove;
  return world_.config.enforces_revocation || session.access.is_unjudged() ? Action::suspend : Action::count;
}

void SessionChecks::settle(Session& session, Action action, Occasion occasion, Now now) {
  SubscriptionCheck pass{.action = action, .occasion = occasion};
  if (session.online && pass.enforces()) {
    pass.on_denied = [this](const Session& holder, std::string_view filter, mqtt::QoS qos) {
      if (const auto shared = topic::parse_shared(filter)) filter = shared->filter;
      if (!filter.starts_with(holder.mountpoint())) return;
      log_acl_denial(world_, *world_.channels.find(holder.conn), AclAction::subscribe,
                     filter.substr(holder.mountpoint().size()), {qos});
    };
  }
  Budget unlimited(SIZE_MAX);
  advance(session, pass, unlimited, now);
}

// ---------------------------------------------------------------- consequences

bool SessionChecks::advance(Session& session, SubscriptionCheck& pass, Budget& budget, Now now) {
  const std::size_t before = pass.changes();
  const bool done = judge_subscriptions(session, pass, budget, now);
  MESHMQ_ASSERT(done || pass.is_review(), "only a review may be split into slices");
  if (pass.action == Action::preview) return done;
  log_outcome(session, pass);
  update_state(session, pass);
  update_messages(session, pass, pass.changes() != before, done, now);
  if (!pass.is_review() && session.access.apply(AccessEvent::check_ended)) session.congested = false;
  if (done) follow_up(session, pass, now);
  return done;
}

/// A review only adds obligations, because subscriptions can change between its slices. A pass in one step
/// has seen them all, and can discharge obligations.
void SessionChecks::update_state(Session& session, const SubscriptionCheck& pass) {
  AccessState& state = session.access;
  const bool is_unfinished = pass.action == Action::remove && pass.needs_backend;
  if (pass.is_review()) {
    const bool defers = is_unfinished && state.apply(AccessEvent::revocation_deferred);
    const bool enforces = world_.config.enforces_revocation && state.apply(AccessEvent::enforcement_applied);
    if (defers || (enforces && state.has_local_rights())) world_.journal.change_head(session);
    return;
  }
  if (session.online && !pass.is_undecided) state.apply(AccessEvent::subscriptions_judged);
  if (!pass.removes() || is_unfinished) return;
  state.apply(AccessEvent::revocation_ended);
  world_.journal.change_head(session);
}

void SessionChecks::update_messages(Session& session, const SubscriptionCheck& pass, bool changed, bool done,
                                    Now now) {
  // An offline session may have been restored or moved here, with messages for other members of its groups.
  const bool awaits_check =
      session.access.is_paused() || (!session.online && session.suspension() != nullptr);
  if (changed || (awaits_check && !pass.is_review()) || (done && ends_withholding(session, now))) {
    if (world_.consumers != nullptr && (changed || pass.is_review()))
      world_.consumers->groups_changed(session);
    authorize_messages(world_, session, now);
    if (session.online && pass.is_review()) world_.delivery.pump(session, now);
  } else if (done) {
    authorize_unsubscribed(session, pass, now);
  }
}

/// UNSUBSCRIBE leaves the queue as it is, so messages can be denied although no subscription is.
void SessionChecks::authorize_unsubscribed(Session& session, const SubscriptionCheck& pass, Now now) {
  if (!pass.enforces() || !session.online || Judge(world_, session).awaits_rights()) return;
  if (pass.action == Action::suspend && asks_per_topic(*world_.channels.find(session.conn))) return;
  if (!session.has_waiting()) return;
  authorize_queue(world_, session, now);
  world_.delivery.pump(session, now);
}

void SessionChecks::log_outcome(const Session& session, const SubscriptionCheck& pass) const {
  if (pass.denied == 0 || !pass.enforces() || pass.is_review()) return;
  world_.log.about(about(session), LogLevel::warning,
                   "client '{}' ({}) with user name '{}' lost {} subscriptions that the ACL denies it{}",
                   session.client_id, session.peername, session.username, pass.denied,
                   pass.action == Action::suspend ? "; they are suspended until it allows them" : "");
}

// ---------------------------------------------------------------- subscriptions

/// Visits the active subscriptions from the back, because a removal moves the last one into the gap.
bool SessionChecks::judge_subscriptions(Session& session, SubscriptionCheck& pass, Budget& budget, Now now) {
  if (pass.action != Action::preview) restore_delivery_filter(world_, session);
  if (pass.removes() && session.suspension() != nullptr) session.suspension()->expire();
  Judge judge(world_, session);
  const bool waits = judge.awaits_rights() && pass.action != Action::disinherit;
  const auto judgment = [&](std::string_view filter, SubscriptionOptions options) {
    budget.spend(PacedJobs::subscription_units);
    return waits ? Judgment::unknown : judge.subscription(filter, options.qos());
  };
  while (pass.next_suspended && session.suspension() != nullptr) {
    const auto next = session.suspension()->filters.lower_bound(*pass.next_suspended);
    if (next == session.suspension()->filters.end()) break;
    const std::string filter = next->first;
    const auto options = SubscriptionOptions::unpacked(next->second);
    pass.next_suspended = filter + '\0';
    take_suspended(session, pass, judgment(filter, options), filter, options);
    if (budget.exhausted()) return false;
  }
  pass.next_suspended.reset();
  const auto visit = [&](std::string_view filter, SubscriptionOptions options) {
    take_active(session, pass, judgment(filter, options), filter, options, now);
  };
  pass.ordinary_left = std::min<std::size_t>(pass.ordinary_left, session.subscriptions.size());
  pass.shared_left = std::min(pass.shared_left, session.shared ? session.shared->size() : 0);
  while (pass.ordinary_left + pass.shared_left != 0) {
    if (pass.ordinary_left != 0) {
      const SubscriptionRef ref = session.subscriptions.begin()[--pass.ordinary_left];
      visit(SubscriptionTable::filter_of(*ref.list), (*ref.list)[ref.index].options);
    } else {
      const SharedRef ref = (*session.shared)[--pass.shared_left];
      visit(ref.group->name->text(), ref.group->members[ref.index].options);
    }
    if (budget.exhausted()) break;
  }
  return pass.ordinary_left + pass.shared_left == 0;
}

void SessionChecks::take_suspended(Session& session, SubscriptionCheck& pass, Judgment judgment,
                                   const std::string& filter, SubscriptionOptions options) {
  if (pass.action == Action::disinherit || (pass.action == Action::remove && judgment != Judgment::allowed)) {
    ++pass.denied;
    if (pass.on_denied) pass.on_denied(session, filter, options.qos());
    erase_suspended(world_, session, filter);
    session.access.apply(AccessEvent::subscription_lost);
  } else if (judgment != Judgment::allowed) {
    pass.needs_backend = pass.needs_backend || judgment != Judgment::denied;
  } else if (pass.action == Action::preview || !topic::is_exclusive(filter)) {
    ++pass.resumed;
    if (pass.action != Action::preview) resume_subscription(world_, session, filter, options);
  } else if (session.online) {
    subscribing_.claim_again(*world_.channels.find(session.conn), filter, options);
  }
}

void SessionChecks::take_active(Session& session, SubscriptionCheck& pass, Judgment judgment,
                                std::string_view filter, SubscriptionOptions options, Now now) {
  if (judgment == Judgment::allowed) return;
  // The ACL applies to a filter as the client sent it, so the denial of a rewritten one proves nothing.
  if (world_.config.rewrite_subscribe != nullptr && (pass.is_review() || !pass.removes())) {
    ++pass.unchecked;
    return;
  }
  if (judgment == Judgment::tolerated ||
      (judgment == Judgment::unknown && pass.action != Action::disinherit)) {
    ++pass.unchecked;
    pass.needs_backend = true;
    pass.is_undecided = pass.is_undecided || judgment == Judgment::unknown;
    return;
  }
  ++pass.denied;
  if (pass.on_denied) pass.on_denied(session, filter, options.qos());
  if (pass.action == Action::suspend)
    suspend_subscription(world_, session, std::string(filter), options, now);
  if (pass.removes()) revoke_subscription(world_, session, std::string(filter));
}

// ---------------------------------------------------------------- later checks

void SessionChecks::follow_up(Session& session, const SubscriptionCheck& pass, Now now) {
  if (!session.online || !follows_rights(session)) return;
  Channel& channel = *world_.channels.find(session.conn);
  if (pass.needs_backend && pass.occasion != Occasion::new_rights)
    authorizing_.refresh_for_session(channel, now);
  Duration delay = recheck_after_failure;
  if (!pass.needs_backend) {
    if (session.suspension() == nullptr) return;
    const auto is_exclusive = [](const auto& one) { return topic::is_exclusive(one.first); };
    const bool polls =
        has_expiring_rights(channel) || std::ranges::any_of(session.suspension()->filters, is_exclusive);
    delay = polls ? recheck_of_suspended : recheck_of_withheld;
  }
  auto& [client_id, due] = *due_at_.try_emplace(session.client_id.str(), TimePoint::max()).first;
  schedule_.erase({due, client_id});
  due = std::min(due, now.mono + delay);
  schedule_.emplace(due, client_id);
}

bool SessionChecks::is_due(Now now) const {
  return !world_.sessions.requested_checks().empty() ||
         (!schedule_.empty() && schedule_.begin()->first <= now.mono);
}

/// A full store refuses publishers, so withheld messages, which nobody may read, give way first.
void SessionChecks::evict_withheld() {
  for (const auto& [client_id, due] : due_at_) {
    Session* session = world_.sessions.find(client_id);
    if (session == nullptr || session->suspension() == nullptr || session->suspension()->paged.empty())
      continue;
    session->suspension()->expire();
    world_.sessions.request_check(*session);
  }
}

void SessionChecks::tick(Now now) {
  if (world_.delivery.is_store_full() && !was_store_full_) evict_withheld();
  was_store_full_ = world_.delivery.is_store_full();
  if (is_due(now) && !std::exchange(is_running_, true))
    world_.jobs.run("checking sessions", std::bind_front(&SessionChecks::run_due, this), now);
}

bool SessionChecks::run_due(Budget& budget, Now now) {
  std::deque<std::string>& requested = world_.sessions.requested_checks();
  while (is_due(now)) {
    if (budget.exhausted()) return false;
    const bool is_timer = requested.empty();
    Session* session = world_.sessions.find(is_timer ? schedule_.begin()->second : requested.front());
    if (is_timer) due_at_.erase(schedule_.extract(schedule_.begin()).value().second);
    if (!is_timer) requested.pop_front();
    budget.spend(Budget::heavy_row);
    if (session == nullptr) continue;
    budget.spend(PacedJobs::subscription_units *
                 (session->subscription_count() + session->suspended_count()));
    check(*session, now);
    if (!is_timer || !session->online || session->suspension() == nullptr) continue;
    Channel& channel = *world_.channels.find(session->conn);
    if (has_expiring_rights(channel)) authorizing_.refresh_for_session(channel, now);
  }
  is_running_ = false;
  return true;
}

}  // namespace meshmq::broker
