#include "broker/access_review.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/printable.hpp"
#include "broker/channel/authorizing.hpp"
#include "broker/channel/subscribe/session_acl.hpp"
#include "broker/channel/world.hpp"

namespace meshmq::broker {

bool AccessReview::advance(Budget& budget, Now now) {
  while (!world_.sessions.scan(next_, [](const Session&) { return false; })) {
    if (budget.exhausted()) return false;
    budget.spend(Budget::heavy_row);
    if (begun_ != next_) {
      begun_ = next_;
      ordinary_left_ = shared_left_ = SIZE_MAX;
      check_login(*world_.sessions.find(next_), now);
    }
    // It may have ended with its connection.
    Session* session = world_.sessions.find(next_);
    if (session != nullptr && session->listed && !check_subscriptions(*session, budget, now)) return false;
    next_.push_back('\0');  // the smallest ID after this one
  }
  return true;
}

const Config& AccessReview::current_zone(const Session& session) const {
  return world_.zones.zone(world_.zones.index_of(*session.zone));
}

Channel& AccessReview::channel_of(Session& session, Channel& stand_in) const {
  if (session.online) return *world_.channels.find(session.conn);
  stand_in.zone = &current_zone(session);
  stand_in.session = &session;
  return stand_in;
}

std::string_view AccessReview::objection_to(const Channel& channel) const {
  const Session& session = *channel.session;
  const auto listener = options_.zones.find(channel.listener_port);
  const Config& zone =
      listener != options_.zones.end() ? world_.zones.zone(listener->second) : current_zone(session);
  const CachedAuthorization* cached_auth = authorization_of(channel);
  if (cached_auth != nullptr && cached_auth->rights.accepted_by) {
    const std::string& backend = cached_auth->rights.accepted_by->backend;
    if (std::ranges::count(options_.authenticators, backend) == 0 ||
        std::ranges::count(zone.auth_order, "-" + backend) > 0)
      return "the backend that accepted it is no longer used";
    const auto replaced = options_.replaced_at.find(backend);
    if (replaced != options_.replaced_at.end() && cached_auth->rights.accepted_by->at <= replaced->second)
      return "the backend that accepted it was replaced, or has a new key";
  } else if (session.anonymous) {
    if (!zone.allow_anonymous) return "it is anonymous, and allow_anonymous is false";
  } else if (session.password_changed) {
    return "its password has changed";
  } else if (std::ranges::count(zone.auth_order, "-mnesia") >
             std::ranges::count(channel.zone->auth_order, "-mnesia")) {
    return "the backend that accepted it is no longer used";
  }
  if (!zone.enable_acl) return {};
  if (!channel.zone->enable_acl) return "it connected while enable_acl was off";
  if (channel.zone->acl_nomatch_allow && !zone.acl_nomatch_allow)
    return "it connected while acl_nomatch was allow";
  return {};
}

bool AccessReview::denies_will(Channel& channel) {
  const Session& session = *channel.session;
  // The ACL applies to the topic as the client sent it, and a rewrite has lost that.
  if (!session.will || !current_zone(session).enable_acl || world_.config.rewrite_publish != nullptr)
    return false;
  const std::string_view name = will_topic_for_acl(session, world_.config);
  const AclFlags flags{session.will->message->qos(), session.will->message->retain()};
  return can_decide(channel, AclAction::publish, name, flags) &&
         !world_.access.would_publish(channel, name, flags);
}

void AccessReview::check_login(Session& session, Now now) {
  if (!session.listed || !(session.online || session.will)) return;
  Channel stand_in;
  Channel& channel = channel_of(session, stand_in);
  std::string_view objection = session.online ? objection_to(channel) : std::string_view();
  if (denies_will(channel)) {
    objection = "the ACL denies its will";
    if (options_.removes) life_.drop_will(session);
  }
  if (objection.empty()) return;
  ++findings_.clients;
  note(session, objection);
  if (!options_.removes || !session.online) return;
  session.needs_reauthorization = true;
  closing_.close(channel, CloseReason::not_authorized, mqtt::ReasonCode::not_authorized, now, {},
                 fmt::format("access revoked: {}", objection));
}

/// From the back, because a removal moves the last subscription into the gap.
bool AccessReview::check_subscriptions(Session& session, Budget& budget, Now now) {
  if (!current_zone(session).enable_acl) return true;
  Channel stand_in;
  Channel& channel = channel_of(session, stand_in);
  const std::size_t count = session.subscription_count();
  ordinary_left_ = std::min<std::size_t>(ordinary_left_, session.subscriptions.size());
  shared_left_ = std::min(shared_left_, session.shared ? session.shared->size() : 0);
  while (ordinary_left_ + shared_left_ != 0) {
    if (ordinary_left_ != 0) {
      const SubscriptionRef ref = session.subscriptions.begin()[--ordinary_left_];
      check_subscription(channel, SubscriptionTable::filter_of(*ref.list),
                         (*ref.list)[ref.index].options.qos());
    } else {
      const SharedRef ref = (*session.shared)[--shared_left_];
      check_subscription(channel, ref.group->name->text(), ref.group->members[ref.index].options.qos());
    }
    budget.spend(PacedJobs::subscription_units);
    if (budget.exhausted()) break;
  }
  if (session.online && session.subscription_count() != count) {
    if (world_.consumers != nullptr) world_.consumers->groups_changed(session);
    authorize_queue(world_, session, now);
  }
  return ordinary_left_ + shared_left_ == 0;
}

std::optional<bool> AccessReview::allows(Channel& channel, std::string_view stored, mqtt::QoS qos) {
  const Session& session = *channel.session;
  const auto shared = topic::parse_shared(stored);
  if (!shared && filters_deliveries(session)) return true;
  std::string_view filter = shared ? shared->filter : stored;
  if (session.view) filter.remove_prefix(session.view->hidden(filter));
  if (is_granted_automatically(world_.config, session, filter)) return true;
  if (!can_decide(channel, AclAction::subscribe, filter, {qos})) return std::nullopt;
  return world_.access.would_subscribe(channel, acl_subject_of(world_, channel, stored, filter, qos), {qos});
}

bool AccessReview::can_decide(Channel& channel, AclAction action, std::string_view name, AclFlags flags) {
  const Session& session = *channel.session;
  if (!session.online && (!session.has_plain_rights || options_.has_acl_backends)) return false;
  CachedAuthorization* cached_auth = authorization_of(channel);
  if (session.moving == Moving::leaving ||
      (cached_auth != nullptr && (cached_auth->outdated || cached_auth->forgotten))) {
    findings_.is_provisional = true;
    return false;
  }
  if (cached_auth == nullptr || !asks_per_topic(channel)) return true;
  world_.access.drop_outdated_topics(*cached_auth);
  return cached_auth->find_nearest(action, name, flags) != nullptr ||
         world_.access.decides_unasked(*cached_auth, AclIdentity(channel).client(), action, name, flags);
}

void AccessReview::check_subscription(Channel& channel, std::string_view stored, mqtt::QoS qos) {
  Session& session = *channel.session;
  const std::optional<bool> allowed = allows(channel, stored, qos);
  if (allowed.value_or(false)) return;
  // The ACL applies to a filter as the client sent it, and a rewrite has lost that.
  const bool may_be_rewritten = world_.config.rewrite_subscribe != nullptr;
  if (options_.removes && !may_be_rewritten) session.needs_reauthorization = true;
  if (!allowed.has_value() || may_be_rewritten) {
    ++findings_.unchecked;
    return;
  }
  ++findings_.subscriptions;
  note(session, fmt::format("the ACL denies its subscription to '{}'", shortened(stored, 200)));
  if (options_.removes) revoke_subscription(world_, session, std::string(stored));
}

void AccessReview::note(const Session& session, std::string_view what) {
  if (findings_.examples.size() < AccessFindings::examples_max)
    findings_.examples.push_back(
        printable(fmt::format("client '{}': {}", shortened(session.client_id.view(), 200), what)));
}

}  // namespace meshmq::broker
