#include "broker/access_review.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/assert.hpp"
#include "base/printable.hpp"
#include "broker/channel/authorizing.hpp"
#include "broker/channel/world.hpp"

namespace meshmq::broker {

namespace {

/// The zone of the same name; `zone` itself if there is none.
const Config& zone_among(const Config& zone, const Config& all) {
  for (std::size_t i = 0; i <= all.more_zones.size(); ++i) {
    if (all.zone(i).zone_name == zone.zone_name) return all.zone(i);
  }
  return zone;
}

/// Subscriptions can be judged only by the zone that is in effect.
bool changes_acl_keys(const Config& zone, const Config& candidates) {
  const Config& next = zone_among(zone, candidates);
  return next.enable_acl != zone.enable_acl || next.acl_nomatch_allow != zone.acl_nomatch_allow;
}

std::string accepting_backend(const Channel& channel) {
  const CachedAuthorization* cached_auth = authorization_of(channel);
  return cached_auth != nullptr && cached_auth->rights.accepted_by ? cached_auth->rights.accepted_by->backend
                                                                   : "";
}

std::string_view listener_denial(const ReviewOptions& options, const Channel& channel) {
  if (channel.peer && channel.peer->tls_credential)
    return options.tls_denial ? options.tls_denial(*channel.peer->tls_credential) : "";
  const auto listener = options.listeners.find(channel.listener_port);
  const bool needs_one = listener != options.listeners.end() && listener->second.requires_certificate;
  return needs_one ? "it has no certificate, and its listener requires one" : "";
}

}  // namespace

AccessReview::AccessReview(World& world, Closing& closing, SessionLife& life, Authorizing& authorizing,
                           ReviewOptions options)
    : world_(world), closing_(closing), life_(life), authorizing_(authorizing), options_(std::move(options)) {
  MESHMQ_ASSERT(is(ReviewMode::list_logins) || is(ReviewMode::preview) == (options_.candidate != nullptr),
                "only a preview has a candidate");
  world.local_rules_suffice = !options_.has_acl_backends;
  if (is(ReviewMode::suspend) || is(ReviewMode::list_logins)) phase_ = Phase::connected;
  if (is(ReviewMode::list_logins)) findings_.logins = std::make_shared<std::vector<Login>>();
  ReviewScope& scope = options_.scope;
  if (options_.skips_idle_workers && world.connected_count + world.sessions.suspended_count() == 0)
    scope = {.all = false};
  for (const std::string& username : std::exchange(scope.usernames, {})) {
    world.sessions.scan_user(username, [&](const Session& session) {
      scope.add(AclSubject::client_id, session.client_id.str());
      return !scope.all;
    });
  }
}

bool AccessReview::find_next() {
  if (options_.scope.all) return !world_.sessions.scan(next_, [](const Session&) { return false; });
  const std::set<std::string>& listed = options_.scope.client_ids;
  const auto found = std::find_if(listed.lower_bound(next_), listed.end(),
                                  [&](const std::string& id) { return world_.sessions.find(id) != nullptr; });
  if (found != listed.end()) next_ = *found;
  return found != listed.end();
}

bool AccessReview::advance(Budget& budget, Now now) {
  for (; find_next(); next_.push_back('\0')) {  // the smallest ID after this one
    if (budget.exhausted()) return false;
    budget.spend(1);
    const Session& session = *world_.sessions.find(next_);
    if (!session.listed || phase_ == (session.online ? Phase::offline : Phase::connected)) continue;
    if (is(ReviewMode::list_logins)) {
      list_login(*world_.channels.find(session.conn));
      continue;
    }
    bool done = false;
    const auto step = [&] { done = visit(budget, now); };
    Channel* channel = session.online ? world_.channels.find(session.conn) : nullptr;
    options_.candidate ? world_.access.with_candidate(*options_.candidate, channel, step) : step();
    if (!done) return false;
  }
  findings_.suspended = world_.sessions.suspended_count();
  if (phase_ != Phase::connected || is(ReviewMode::list_logins)) return true;
  phase_ = Phase::offline;
  next_ = begun_ = std::string();
  return advance(budget, now);
}

void AccessReview::list_login(const Channel& channel) {
  const Session& session = *channel.session;
  const Config& zone = zone_for(channel);
  const bool claims_name =
      !session.username.view().empty() && !zone.bypass_auth && !excludes(zone.auth_order, built_in_member);
  if (session.anonymous && !claims_name) return;
  findings_.logins->push_back({session.client_id.str(), session.username.str(), accepting_backend(channel),
                               world_.channels.proof(channel.conn)});
}

bool AccessReview::visit(Budget& budget, Now now) {
  budget.spend(Budget::heavy_row);
  if (begun_ != next_) {
    begun_ = next_;
    check_ = new_check();
    check_login(*world_.sessions.find(next_), now);
  }
  // The session may have ended with its connection.
  Session* session = world_.sessions.find(next_);
  if (session == nullptr) return true;
  if (options_.candidate_zones &&
      changes_acl_keys(world_.zones.zone(world_.zones.index_of(*session->zone)), *options_.candidate_zones)) {
    findings_.unchecked += session->subscription_count();
    return true;
  }
  // The delivery filter of this offline session has a backend's outdated rules. Without the filter, the
  // session queues all messages, and they are checked when its client returns.
  if (is(ReviewMode::suspend) && !options_.scope.all && !session->online &&
      !session->access.has_local_rights() && session->extras)
    session->extras->view.filter.reset();
  if (!world_.checks->advance(*session, check_, budget, now)) return false;
  findings_.add({.subscriptions = check_.denied,
                 .unchecked = check_.unchecked,
                 .resumed = check_.resumed,
                 .is_provisional = Judge(world_, *session).awaits_rights()});
  if (session->online && !is(ReviewMode::preview)) renew_login(*world_.channels.find(session->conn), now);
  return true;
}

SubscriptionCheck AccessReview::new_check() {
  SubscriptionCheck check;
  if (is(ReviewMode::suspend)) check.action = SubscriptionCheck::Action::suspend;
  if (is(ReviewMode::remove)) check.action = SubscriptionCheck::Action::remove;
  if (is(ReviewMode::preview)) check.action = SubscriptionCheck::Action::preview;
  check.on_denied = [this](const Session& session, std::string_view filter, mqtt::QoS) {
    note(session, fmt::format("the ACL denies its subscription to '{}'", shortened(filter, 200)));
  };
  return check;
}

const Config& AccessReview::zone_for(const Channel& channel) const {
  const auto listener = options_.listeners.find(channel.listener_port);
  const Config& zone = world_.zones.zone(
      listener != options_.listeners.end() ? listener->second.zone : world_.zones.index_of(*channel.zone));
  return options_.candidate_zones ? zone_among(zone, *options_.candidate_zones) : zone;
}

std::string_view AccessReview::candidate_denial(const Channel& channel) const {
  if (!options_.candidate) return {};
  const auto means = [&](const std::optional<AclWho>& who) {
    return who && who->means(AclIdentity(channel).client());
  };
  if (zone_for(channel).enable_ban && means(options_.candidate->banned)) return "it is banned";
  return !zone_for(channel).bypass_auth && means(options_.candidate->deleted_user) ? "its user is deleted"
                                                                                   : "";
}

std::string_view AccessReview::login_denial(const Channel& channel) const {
  if (const std::string_view denial = candidate_denial(channel); !denial.empty()) return denial;
  const Session& session = *channel.session;
  const Config& zone = zone_for(channel);
  if (const std::string_view denial = listener_denial(options_, channel); !denial.empty()) return denial;
  if (zone.require_cert_auth && (!channel.peer || channel.peer->username.empty()))
    return "it has no username from a certificate, and require_cert_auth is on";
  const auto judged = options_.denied_logins.find(session.client_id.view());
  if (judged != options_.denied_logins.end() && judged->second.proof == world_.channels.proof(channel.conn))
    return judged->second.why;
  if (const std::string backend = accepting_backend(channel); !backend.empty()) {
    if (excludes(zone.auth_order, backend)) return "the backend that accepted it is no longer used";
  } else if (session.anonymous) {
    if (!zone.allow_anonymous) return "it is anonymous, and allow_anonymous is false";
    if (zone.refuses_unknown_usernames() && !session.username.view().empty())
      return "its user is unknown, and strict_anonymous is on";
  } else if (excludes(zone.auth_order, built_in_member) &&
             !excludes(channel.zone->auth_order, built_in_member)) {
    return "the backend that accepted it is no longer used";
  }
  if (!zone.enable_acl) return {};
  if (!channel.zone->enable_acl) return "it connected while enable_acl was off";
  if (channel.zone->acl_nomatch_allow && !zone.acl_nomatch_allow)
    return "it connected while acl_nomatch was allow";
  return {};
}

void AccessReview::check_login(Session& session, Now now) {
  Channel* channel = session.online ? world_.channels.find(session.conn) : nullptr;
  std::string_view denial = channel == nullptr ? std::string_view() : login_denial(*channel);
  if (session.will && Judge(world_, session).will() == Judgment::denied) {
    denial = "the ACL denies its will";
    if (options_.enforces()) life_.drop_will(session);
  }
  if (denial.empty()) return;
  ++findings_.clients;
  note(session, denial);
  if (!options_.enforces() || channel == nullptr) return;
  // Rewritten subscriptions are never suspended, and must not outlast the login that made them.
  if (is(ReviewMode::remove) || world_.config.rewrite_subscribe != nullptr)
    session.access.apply(AccessEvent::revocation_deferred);
  closing_.close(*channel, CloseReason::not_authorized, mqtt::ReasonCode::not_authorized, now, {},
                 fmt::format("access revoked: {}", denial));
}

void AccessReview::renew_login(Channel& channel, Now now) {
  // A connection keeps the acl_nomatch that it began with, so only a new one can resume these subscriptions.
  if (channel.session->suspended_count() != 0 && !channel.zone->acl_nomatch_allow &&
      zone_for(channel).acl_nomatch_allow) {
    return closing_.close(channel, CloseReason::kicked, mqtt::ReasonCode::administrative_action, now, {},
                          "it has suspended subscriptions, and connected while acl_nomatch was deny");
  }
  const CachedAuthorization* cached_auth = authorization_of(channel);
  if (!options_.enforces() || !options_.logins_changed_at || cached_auth == nullptr) return;
  const Rights& rights = cached_auth->rights;
  // A client that stays after its token has expired has no rights left to lose.
  if (!rights.reviewable || rights.checked_at > *options_.logins_changed_at ||
      (rights.until && *rights.until <= now.wall))
    return;
  ++findings_.pending_logins;
  authorizing_.check_login_again(channel, /*is_automatic=*/is(ReviewMode::suspend), now);
}

void AccessReview::note(const Session& session, std::string_view what) {
  if (findings_.examples.size() < AccessFindings::examples_max)
    findings_.examples.push_back(
        printable(fmt::format("client '{}': {}", shortened(session.client_id.view(), 200), what)));
}

}  // namespace meshmq::broker
