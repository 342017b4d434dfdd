#include "broker/channel/authorizing.hpp"

#include <algorithm>
#include <list>
#include <utility>

#include "broker/channel/passes.hpp"
#include "broker/channel/refusal_reasons.hpp"
#include "broker/channel/subscribe/session_acl.hpp"
#include "broker/channel/subscribe/session_checks.hpp"
#include "broker/channel/subscribe/subscribing.hpp"
#include "topic/delayed_topic.hpp"
#include "topic/shared_filter.hpp"

namespace meshmq::broker {

using mqtt::ReasonCode;

namespace {

/// The minimum time between two queries for the same rules, and for a topic while its backend is failing.
constexpr Duration ask_again_after = std::chrono::seconds(1);

// A denial would make MQTT 3 acknowledge a message and drop it. DISCONNECT has no 0x88.
constexpr Fatal backend_away{ReasonCode::server_busy,
                             "an ACL backend is unavailable or overloaded (auth.stale_max, auth.max_pending)",
                             CloseReason::limit};
constexpr Fatal other_mountpoint{ReasonCode::administrative_action, "the backend changed its mountpoint",
                                 CloseReason::kicked};

/// The rules that came with the login keep their place.
void replace_layers(std::vector<AclLayer>& layers, std::vector<AclLayer> newer) {
  const auto given = std::ranges::find(layers, AclLayer::Kind::given, &AclLayer::kind);
  if (given != layers.end())
    newer.insert(newer.begin() + std::min(given - layers.begin(), std::ssize(newer)), *given);
  layers = std::move(newer);
}

/// For a client that got its backend data after it had connected.
void note_will(CachedAuthorization& cached_auth, const Session& session, const Config& config) {
  const mqtt::Message& will = *session.will->message;
  cached_auth.will_topic = will_topic_for_acl(session, config);
  cached_auth.will_flags = {will.qos(), will.retain()};
}

}  // namespace

std::string_view will_topic_for_acl(const Session& session, const Config& config) {
  std::string_view name = session.will->message->topic();
  if (config.delayed) name = topic::final_topic(name);
  if (session.extras) name.remove_prefix(session.extras->view.hidden(name));
  return name;
}

AdmissionToken Authorizing::token_for(const Channel& channel) {
  return AdmissionToken(Token{channel.generation} << 32 | own_token | channel.conn.value);
}

Channel* Authorizing::channel_of(AdmissionToken token) const {
  return world_.channels.find(ConnId(static_cast<std::uint32_t>(token.value & ~own_token)),
                              static_cast<std::uint32_t>(token.value >> 32));
}

// ---------------------------------------------------------------- held-back packets

bool Authorizing::holds_back(Channel& channel, mqtt::PacketType type, mqtt::Decoder& decoder, Now now) {
  const CachedAuthorization* cached_auth = authorization_of(channel);
  const bool publishes = type == mqtt::PacketType::publish;
  if (cached_auth == nullptr || channel.state != ChannelState::connected) return false;
  if (!publishes && type != mqtt::PacketType::subscribe) {
    // A client that only receives needs current rules too.
    if (cached_auth->has_receive_filter &&
        now.mono >= std::max(cached_auth->rights.fresh_until, cached_auth->retry_at))
      enqueue(channel, now.mono);
    return false;
  }
  if (timekeeping_.ends_expired(channel, now)) return true;
  if (cached_auth->expired) return false;
  const AclAction action = publishes ? AclAction::publish : AclAction::subscribe;
  if (awaits_acl(channel, action, now)) return true;
  if (cached_auth->rights.superuser || !cached_auth->asks_about_topics()) return false;
  if (publishes) {
    const mqtt::Publish& packet = decoder.publish();
    const Use use{topic_of(channel, packet, now), {packet.qos, packet.retain}};
    return !use.first.empty() && awaits_topics(channel, action, {&use, 1}, now);
  }
  const mqtt::Subscribe& packet = *std::get_if<mqtt::Subscribe>(&decoder.packet());
  return !Subscribing::takes_parts(packet) && awaits_filters(channel, packet.subscriptions, now);
}

bool Authorizing::holds_back(Channel& channel, std::span<const mqtt::Subscription> part,
                             std::function<void()> retry, Now now) {
  const CachedAuthorization* cached_auth = authorization_of(channel);
  if (cached_auth == nullptr || cached_auth->expired || cached_auth->rights.superuser) return false;
  if (!cached_auth->asks_about_topics() || !awaits_filters(channel, part, now)) return false;
  if (channel.state == ChannelState::connected) retries_[token_for(channel)] = std::move(retry);
  return true;
}

bool Authorizing::awaits_filters(Channel& channel, std::span<const mqtt::Subscription> subscriptions,
                                 Now now) {
  std::vector<Use> filters;
  std::list<std::string> of_streams;
  for (const mqtt::Subscription& wanted : subscriptions) {
    if (const auto subjects = world_.streams
                                  ? world_.stream_readers->acl_subjects(*channel.session, wanted.filter)
                                  : std::nullopt) {
      for (const std::string& one : *subjects)
        filters.emplace_back(of_streams.emplace_back(one), AclFlags{wanted.qos});
      continue;
    }
    const auto shared = topic::parse_shared(wanted.filter);
    filters.emplace_back(
        shared ? acl_filter_of(*shared, world_.queues.get(), channel.session->mountpoint()) : wanted.filter,
        AclFlags{wanted.qos});
  }
  std::sort(filters.begin(), filters.end());
  return awaits_topics(channel, AclAction::subscribe, filters, now);
}

std::string_view Authorizing::topic_of(const Channel& channel, const mqtt::Publish& packet, Now now) const {
  std::string_view topic = packet.topic;
  if (topic.empty() && channel.aliases) topic = channel.aliases->find(packet.topic_alias);
  if (!world_.config.delayed || !topic::is_delayed(topic)) return topic;
  const auto delayed = topic::parse_delayed(topic, now.wall);
  return delayed ? delayed->topic : std::string_view();
}

bool Authorizing::is_too_old(TimePoint fresh_until, Now now) const {
  return now.mono >= fresh_until && now.mono - fresh_until >= world_.config.auth_stale_max;
}

bool Authorizing::awaits_acl(Channel& channel, AclAction action, Now now) {
  CachedAuthorization& cached_auth = *authorization_of(channel);
  if (cached_auth.outdated) {
    ask_for_rights(channel);
    world_.sender.pause(channel, PauseReason::access);
    return true;
  }
  const Rights& rights = cached_auth.rights;
  const bool subscribes = action == AclAction::subscribe;
  const bool refreshes = subscribes && now.mono >= rights.fresh_for_subscribe_until;
  if ((now.mono < rights.fresh_until && !refreshes) || now.mono < cached_auth.retry_at) return false;
  // A packet that has waited for its topics does not start over: with a slow backend it would never finish.
  if (cached_auth.heard != CachedAuthorization::LookupResult::nothing && !cached_auth.forgotten) return false;
  // A subscription outlasts the rules that allowed it, so it is worth the wait.
  const bool urgent = !cached_auth.failing && (cached_auth.forgotten || subscribes || rights.uncached);
  if (!urgent && !is_too_old(rights.fresh_until, now)) {
    enqueue(channel, now.mono);
    return false;
  }
  cached_auth.bypass_cache = refreshes;
  ask_for_rights(channel);
  world_.sender.pause(channel, PauseReason::access);
  return true;
}

/// `topics` are sorted.
bool Authorizing::awaits_topics(Channel& channel, AclAction action, std::span<const Use> topics, Now now) {
  CachedAuthorization& cached_auth = *authorization_of(channel);
  world_.access.drop_outdated_topics(cached_auth);
  const CachedAuthorization::LookupResult heard =
      std::exchange(cached_auth.heard, CachedAuthorization::LookupResult::nothing);
  std::vector<TopicUse> open;
  for (const auto& [topic, flags] : topics) {
    CachedAuthorization::KnownTopic* known = cached_auth.find(action, {topic, flags});
    // An uncacheable response is still valid for the packet that has waited for it.
    if (known != nullptr &&
        (now.mono < known->ask_at || heard == CachedAuthorization::LookupResult::answer)) {
      if (heard == CachedAuthorization::LookupResult::nothing) ++world_.metrics.client_acl_cache_hit;
      continue;
    }
    if (known != nullptr && heard == CachedAuthorization::LookupResult::failure &&
        !is_too_old(known->verdict.fresh_until, now)) {
      known->ask_at = now.mono + ask_again_after;
    } else {
      open.push_back({action == AclAction::subscribe, std::string(topic),
                      flags.qos.value_or(mqtt::QoS::at_most_once), flags.retain});
    }
  }
  if (open.empty()) return false;
  make_room(cached_auth.topics(action), topics);
  const AclIdentity who(channel);
  std::erase_if(open, [&](const TopicUse& use) {
    const AclFlags flags{use.qos, use.retain};
    if (!world_.access.decides_unasked(cached_auth, who.client(), action, use.topic, flags)) return false;
    cached_auth.topics(action)[{use.topic, flags}] = {{}, TimePoint::max()};
    return true;
  });
  if (open.empty()) return false;
  if (heard == CachedAuthorization::LookupResult::failure) {
    closing_.fail(channel, backend_away, now);
    return true;
  }
  world_.metrics.client_acl_cache_miss += open.size();
  ask(channel, AdmissionPurpose::topics, std::move(open));
  world_.sender.pause(channel, PauseReason::access);
  return true;
}

/// Entries evicted here remain in the node's cache.
void Authorizing::make_room(CachedAuthorization::Topics& known, std::span<const Use> needed) const {
  for (auto next = known.begin(); next != known.end() && known.size() >= world_.config.acl_cache_max;) {
    const bool stays = std::binary_search(needed.begin(), needed.end(), Use(next->first));
    next = stays ? std::next(next) : known.erase(next);
  }
}

// ---------------------------------------------------------------- queries

void Authorizing::ask(Channel& channel, AdmissionPurpose purpose, std::vector<TopicUse> topics) {
  CachedAuthorization& cached_auth = *authorization_of(channel);
  if (cached_auth.asking) return;
  cached_auth.asking = purpose;
  const Session& session = *channel.session;
  AdmissionRequest request{.client_id = session.client_id.str(),
                           .username = session.username.str(),
                           .peername = session.peername.str(),
                           .zone = cached_auth.zone,
                           .purpose = purpose,
                           .port = channel.listener_port,
                           .topics = std::move(topics),
                           .attributes = cached_auth.rights.attributes,
                           .uncached = std::exchange(cached_auth.bypass_cache, false)};
  if (channel.peer) {
    request.cn = channel.peer->cn;
    request.dn = channel.peer->dn;
    request.certificate = channel.peer->certificate;
  }
  if (purpose == AdmissionPurpose::review) {
    request.password = cached_auth.password;
    request.attributes = cached_auth.rights.initial_attributes;
    request.mountpoint =
        expand_mountpoint(channel.zone->mountpoint, session.client_id, session.username).value_or("");
  } else {
    request.mountpoint = session.mountpoint();
  }
  world_.node.admissions.ask(token_for(channel), std::move(request));
}

void Authorizing::ask_for_rights(Channel& channel) {
  CachedAuthorization& cached_auth = *authorization_of(channel);
  if (channel.session->will && cached_auth.will_topic.empty())
    note_will(cached_auth, *channel.session, world_.config);
  std::vector<TopicUse> topics;
  if (channel.session->will)
    topics.push_back({.topic = cached_auth.will_topic,
                      .qos = cached_auth.will_flags.qos.value_or(mqtt::QoS::at_most_once),
                      .retain = cached_auth.will_flags.retain});
  if (world_.checks->follows_rights(*channel.session) && (asks_per_topic(channel) || cached_auth.outdated))
    std::ranges::move(acl_filters_of(*channel.session, channel.session->mountpoint()),
                      std::back_inserter(topics));
  if (world_.streams) world_.stream_readers->add_acl_subjects(channel, topics);
  ask(channel, cached_auth.forgotten.value_or(AdmissionPurpose::rules), std::move(topics));
}

void Authorizing::enqueue(Channel& channel, TimePoint at) {
  if (!std::exchange(authorization_of(channel)->queued, true)) queue_.emplace(at, token_for(channel));
}

void Authorizing::tick(Now now) {
  while (!queue_.empty() && queue_.begin()->first <= now.mono && background_.size() < background_max) {
    const AdmissionToken token = queue_.extract(queue_.begin()).mapped();
    Channel* channel = channel_of(token);
    if (channel == nullptr || channel->state == ChannelState::closed) continue;
    CachedAuthorization& cached_auth = *authorization_of(*channel);
    cached_auth.queued = false;
    if (now.mono < cached_auth.rights.fresh_until && !cached_auth.session_waits) continue;
    if (channel->state != ChannelState::connected || cached_auth.asking) {
      enqueue(*channel, now.mono + world_.config.tick_interval);
    } else {
      background_.insert(token);
      ask_for_rights(*channel);
    }
  }
}

void Authorizing::refresh_for_session(Channel& channel, Now now) {
  CachedAuthorization* cached_auth = authorization_of(channel);
  if (cached_auth == nullptr || std::exchange(cached_auth->session_waits, true)) return;
  if (cached_auth->rights.login_failed) cached_auth->forgotten = AdmissionPurpose::review;
  enqueue(channel, now.mono);
  tick(now);
}

void Authorizing::check_login_again(Channel& channel, bool is_automatic, Now now) {
  CachedAuthorization& cached_auth = *authorization_of(channel);
  if (!is_automatic || cached_auth.forgotten != AdmissionPurpose::review)
    cached_auth.is_automatic_review = is_automatic;
  cached_auth.forgotten = AdmissionPurpose::review;
  cached_auth.needs_account = !channel.session->anonymous;
  cached_auth.rights.fresh_until = std::min(cached_auth.rights.fresh_until, now.mono);
  enqueue(channel, now.mono);
  tick(now);
}

void Authorizing::forget(const Forgetting& what, Now now) {
  const auto expire = [this, what, now](Channel& channel, Now) {
    CachedAuthorization* cached_auth = authorization_of(channel);
    if (cached_auth == nullptr) return;
    // A client that is accepted but not yet connected has no names to compare, so it is treated as a match.
    const Session* session = channel.session;
    if (session != nullptr && !what.means(session->client_id, session->username)) return;
    if (session != nullptr) cached_auth->forget_topics();
    if (!what.acl_only && cached_auth->rights.reviewable) cached_auth->forgotten = AdmissionPurpose::review;
    if (!what.acl_only) cached_auth->is_automatic_review = false;
    if (!cached_auth->forgotten) cached_auth->forgotten = AdmissionPurpose::rules;
    cached_auth->rights.fresh_until = std::min(cached_auth->rights.fresh_until, now.mono);
    cached_auth->retry_at = {};
    cached_auth->failing = false;
    enqueue(channel, now.mono);
  };
  world_.jobs.run("clearing cached rights", channel_pass(world_.channels, expire), now);
  tick(now);
}

void Authorizing::sources_changed(bool for_all, Now now) {
  if (for_all) world_.local_rules_suffice = false;
  const auto outdate = [this, for_all](Channel& channel, Now at) {
    const bool is_accepted =
        channel.state == ChannelState::connected || (channel.auth && channel.auth->admission);
    if (!is_accepted || !channel.zone->enable_acl) return;
    if (for_all && authorization_of(channel) == nullptr) {
      if (!channel.auth) channel.auth = std::make_unique<Authentication>();
      channel.auth->cached_auth = std::make_unique<CachedAuthorization>(
          CachedAuthorization{.rights = {.layers = {AclLayer()}},
                              .zone = static_cast<std::uint16_t>(world_.zones.index_of(*channel.zone))});
    }
    CachedAuthorization* cached_auth = authorization_of(channel);
    if (cached_auth == nullptr || cached_auth->rights.superuser) return;
    cached_auth->outdated = true;
    cached_auth->rights.fresh_until = std::min(cached_auth->rights.fresh_until, at.mono);
    enqueue(channel, at.mono);
  };
  world_.jobs.run("changing ACL sources", channel_pass(world_.channels, outdate), now);
}

// ---------------------------------------------------------------- responses

void Authorizing::answered(AdmissionToken token, const Admission& admission, Now now) {
  background_.erase(token);
  Channel* channel = channel_of(token);
  if (channel != nullptr && channel->state == ChannelState::connected) {
    CachedAuthorization& cached_auth = *authorization_of(*channel);
    const AdmissionPurpose purpose = std::exchange(cached_auth.asking, {}).value_or(AdmissionPurpose::rules);
    if (purpose == AdmissionPurpose::topics) {
      cached_auth.heard = admission.rights ? CachedAuthorization::LookupResult::answer
                                           : CachedAuthorization::LookupResult::failure;
      if (admission.rights) learn(*channel, admission.rights->topics);
    } else if (admission.rights && purpose == AdmissionPurpose::review) {
      take_review(*channel, admission, now);
    } else if (admission.rights) {
      take_rights(*channel, purpose, *admission.rights, now);
    } else {
      take_refusal(*channel, admission, now);
    }
    world_.sender.resume(*channel, PauseReason::access);
  }
  if (const auto retry = retries_.extract(token)) retry.mapped()();
  tick(now);
}

void Authorizing::learn(Channel& channel, std::vector<JudgedTopic> topics) const {
  world_.access.learn(*authorization_of(channel), AclIdentity(channel).client(), std::move(topics));
}

void Authorizing::take_review(Channel& channel, const Admission& admission, Now now) {
  CachedAuthorization& cached_auth = *authorization_of(channel);
  if (admission.anonymous && cached_auth.needs_account) {
    const ReasonCode reason =
        admission.rights->login_failed ? ReasonCode::server_unavailable : ReasonCode::not_authorized;
    return take_refusal(channel, {.reason = reason, .why = "no backend accepts its credentials"}, now);
  }
  cached_auth.needs_account = cached_auth.is_automatic_review = false;
  channel.session->anonymous = admission.anonymous;
  world_.channels.set_proof(channel.conn, admission.proof);
  take_rights(channel, AdmissionPurpose::review, *admission.rights, now);
}

void Authorizing::take_rights(Channel& channel, AdmissionPurpose purpose, const Rights& rights, Now now) {
  CachedAuthorization& cached_auth = *authorization_of(channel);
  // An operator has requested a review in the meantime, and it is still pending.
  if (cached_auth.forgotten == AdmissionPurpose::review && purpose != AdmissionPurpose::review) return;
  if (purpose == AdmissionPurpose::review) {
    if (rights.mountpoint != cached_auth.rights.mountpoint)
      return closing_.fail(channel, other_mountpoint, now);
    cached_auth.rights = rights;
    channel.session->set_client_attributes(rights.attributes);
    cached_auth.expired = false;
    timekeeping_.watch(channel, now);
  } else {
    if (cached_auth.outdated) replace_layers(cached_auth.rights.layers, rights.layers);
    for (AclLayer& layer : cached_auth.rights.layers) {
      for (const AclLayer& newer : rights.layers) {
        if (newer.kind == layer.kind && newer.member == layer.member) layer = newer;
      }
    }
    cached_auth.rights.fresh_until = cached_auth.rights.superuser ? TimePoint::max() : rights.fresh_until;
    if (!cached_auth.rights.superuser)
      cached_auth.rights.fresh_for_subscribe_until = rights.fresh_for_subscribe_until;
    cached_auth.rights.uncached = rights.uncached;
  }
  cached_auth.forgotten.reset();
  if (std::exchange(cached_auth.outdated, false))
    cached_auth.heard = CachedAuthorization::LookupResult::nothing;
  cached_auth.failing = false;
  cached_auth.retry_at = now.mono + ask_again_after;
  cached_auth.forget_topics();
  learn(channel, rights.topics);
  channel.acl = {};
  cached_auth.session_waits = false;
  channel.session->access.apply(rights_event(channel));
  apply_receive_rules(world_, channel, now);
  check_will(channel);
  world_.checks->rights_changed(*channel.session, now);
}

void Authorizing::check_will(Channel& channel) {
  const CachedAuthorization& cached_auth = *authorization_of(channel);
  Session& session = *channel.session;
  if (!session.will || world_.access.may_leave_will(channel, session.client_id, session.username,
                                                    cached_auth.will_topic, cached_auth.will_flags))
    return;
  if (world_.access.judge(channel, AclAction::publish, cached_auth.will_topic, cached_auth.will_flags) ==
      Judgment::unknown)
    return;
  log_denied_will(world_, channel, refusal_of(RefusalKind::publish, session, cached_auth.will_topic),
                  cached_auth.will_flags);
  life_.drop_will(session);
}

void Authorizing::take_refusal(Channel& channel, const Admission& admission, Now now) {
  CachedAuthorization& cached_auth = *authorization_of(channel);
  const bool has_failed = admission.reason == ReasonCode::server_unavailable ||
                          admission.reason == ReasonCode::server_busy ||
                          (admission.is_ambiguous && cached_auth.is_automatic_review);
  if (!has_failed) {
    return closing_.close(channel, CloseReason::not_authorized, ReasonCode::not_authorized, now, {},
                          "no longer authorized: " + admission.why);
  }
  const bool packet_waits = (channel.paused & static_cast<std::uint16_t>(PauseReason::access)) != 0;
  // SessionChecks asks again by itself.
  const bool was_for_session = std::exchange(cached_auth.session_waits, false);
  if (was_for_session && !packet_waits && !cached_auth.forgotten && !cached_auth.outdated &&
      !cached_auth.has_receive_filter)
    return;
  if ((cached_auth.outdated && packet_waits) || is_too_old(cached_auth.rights.fresh_until, now))
    return closing_.fail(channel, backend_away, now);
  cached_auth.failing = true;
  cached_auth.retry_at = now.mono + ask_again_after;
  if (cached_auth.forgotten || cached_auth.outdated) enqueue(channel, cached_auth.retry_at);
}

}  // namespace meshmq::broker
