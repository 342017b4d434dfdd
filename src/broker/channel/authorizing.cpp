#include "broker/channel/authorizing.hpp"

#include <algorithm>
#include <utility>

#include "topic/delayed_topic.hpp"
#include "topic/shared_filter.hpp"

namespace meshmq::broker {

using mqtt::ReasonCode;

namespace {

/// The least time between two questions for the same rules, and for a topic while its backend fails.
constexpr Duration ask_again_after = std::chrono::seconds(1);

// A denial would make MQTT 3 acknowledge a message and drop it. DISCONNECT has no 0x88.
constexpr Fatal backend_away{ReasonCode::server_busy,
                             "a backend of access fails or is overloaded (auth.stale_max, auth.max_pending)",
                             CloseReason::limit};
constexpr Fatal other_mountpoint{ReasonCode::administrative_action, "its backend names another mountpoint",
                                 CloseReason::kicked};

}  // namespace

AdmissionToken Authorizing::token_for(const Channel& channel) {
  return AdmissionToken(Token{channel.generation} << 32 | own_token | channel.conn.value);
}

Channel* Authorizing::channel_of(AdmissionToken token) const {
  return world_.channels.find(ConnId(static_cast<std::uint32_t>(token.value & ~own_token)),
                              static_cast<std::uint32_t>(token.value >> 32));
}

// ---------------------------------------------------------------- packets that wait

bool Authorizing::holds_back(Channel& channel, mqtt::PacketType type, mqtt::Decoder& decoder, Now now) {
  const Standing* standing = standing_of(channel);
  const bool publishes = type == mqtt::PacketType::publish;
  if (standing == nullptr || channel.state != ChannelState::connected) return false;
  if (!publishes && type != mqtt::PacketType::subscribe) return false;
  if (timekeeping_.ends_expired(channel, now)) return true;
  if (standing->expired) return false;
  const AclAction action = publishes ? AclAction::publish : AclAction::subscribe;
  if (awaits_rules(channel, action, now)) return true;
  if (standing->rights.superuser || !standing->asks_about_topics()) return false;
  if (publishes) {
    const std::string_view topic = topic_of(channel, decoder.publish(), now);
    return !topic.empty() && awaits_topics(channel, action, {&topic, 1}, now);
  }
  std::vector<std::string_view> filters;
  for (const mqtt::Subscription& wanted : std::get_if<mqtt::Subscribe>(&decoder.packet())->subscriptions) {
    const auto shared = topic::parse_shared(wanted.filter);
    filters.push_back(shared ? shared->filter : wanted.filter);
  }
  std::sort(filters.begin(), filters.end());
  return awaits_topics(channel, action, filters, now);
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

bool Authorizing::awaits_rules(Channel& channel, AclAction action, Now now) {
  const Standing& standing = *standing_of(channel);
  if (now.mono < standing.rights.fresh_until || now.mono < standing.retry_at) return false;
  // A packet that has waited for its topics does not begin anew: with a slow backend it would never end.
  if (standing.heard != Standing::Heard::nothing && !standing.forgotten) return false;
  // A subscription outlasts the rules that allowed it, so it is worth the wait.
  const bool urgent = !standing.failing && (standing.forgotten || action == AclAction::subscribe);
  if (!urgent && !is_too_old(standing.rights.fresh_until, now)) {
    enqueue(channel, now.mono);
    return false;
  }
  ask_for_rights(channel);
  world_.sender.pause(channel, PauseReason::access);
  return true;
}

/// `topics` are sorted.
bool Authorizing::awaits_topics(Channel& channel, AclAction action, std::span<const std::string_view> topics,
                                Now now) {
  Standing& standing = *standing_of(channel);
  world_.access.drop_outdated_topics(standing);
  const Standing::Heard heard = std::exchange(standing.heard, Standing::Heard::nothing);
  std::vector<TopicUse> open;
  for (const std::string_view topic : topics) {
    Standing::KnownTopic* known = standing.find(action, topic);
    // An answer that may not be kept still counts for the packet that has waited for it.
    if (known != nullptr && (now.mono < known->ask_at || heard == Standing::Heard::answer)) continue;
    if (known != nullptr && heard == Standing::Heard::failure &&
        !is_too_old(known->verdict.fresh_until, now)) {
      known->ask_at = now.mono + ask_again_after;
    } else {
      open.push_back({action == AclAction::subscribe, std::string(topic)});
    }
  }
  if (open.empty()) return false;
  make_room(standing.topics(action), topics);
  const std::string address = address_of(channel.session->peername);
  const AclClient client{channel.session->client_id, channel.session->username, address};
  std::erase_if(open, [&](const TopicUse& use) {
    if (!world_.access.decides_unasked(standing, client, action, use.topic)) return false;
    standing.topics(action)[use.topic] = {{}, TimePoint::max()};
    return true;
  });
  if (open.empty()) return false;
  if (heard == Standing::Heard::failure) {
    closing_.fail(channel, backend_away, now);
    return true;
  }
  ask(channel, AdmissionPurpose::topics, std::move(open));
  world_.sender.pause(channel, PauseReason::access);
  return true;
}

/// The node's cache still has what is dropped here.
void Authorizing::make_room(Standing::Topics& known, std::span<const std::string_view> needed) const {
  for (auto next = known.begin(); next != known.end() && known.size() >= world_.config.acl_cache_max;) {
    const bool stays = std::binary_search(needed.begin(), needed.end(), std::string_view(next->first));
    next = stays ? std::next(next) : known.erase(next);
  }
}

// ---------------------------------------------------------------- questions

void Authorizing::ask(Channel& channel, AdmissionPurpose purpose, std::vector<TopicUse> topics) {
  Standing& standing = *standing_of(channel);
  if (standing.asking) return;
  standing.asking = purpose;
  const Session& session = *channel.session;
  AdmissionRequest request{.client_id = session.client_id.str(),
                           .username = session.username.str(),
                           .peername = session.peername.str(),
                           .zone = standing.zone,
                           .purpose = purpose,
                           .port = channel.listener_port,
                           .topics = std::move(topics)};
  if (channel.peer) {
    request.cn = channel.peer->cn;
    request.dn = channel.peer->dn;
  }
  if (purpose == AdmissionPurpose::review) {
    request.password = standing.password;
    request.mountpoint =
        expand_mountpoint(channel.zone->mountpoint, session.client_id, session.username).value_or("");
  } else if (session.view) {
    request.mountpoint = session.view->mountpoint;
  }
  world_.node.admissions.ask(token_for(channel), std::move(request));
}

void Authorizing::ask_for_rights(Channel& channel) {
  const Standing& standing = *standing_of(channel);
  std::vector<TopicUse> topics;
  if (channel.session->will) topics.push_back({.topic = standing.will_topic});
  ask(channel, standing.forgotten.value_or(AdmissionPurpose::rules), std::move(topics));
}

void Authorizing::enqueue(Channel& channel, TimePoint at) {
  if (!std::exchange(standing_of(channel)->queued, true)) queue_.emplace(at, token_for(channel));
}

void Authorizing::tick(Now now) {
  while (!queue_.empty() && queue_.begin()->first <= now.mono && background_.size() < background_max) {
    const AdmissionToken token = queue_.extract(queue_.begin()).mapped();
    Channel* channel = channel_of(token);
    if (channel == nullptr || channel->state == ChannelState::closed) continue;
    Standing& standing = *standing_of(*channel);
    standing.queued = false;
    if (now.mono < standing.rights.fresh_until) continue;
    if (channel->state != ChannelState::connected || standing.asking) {
      enqueue(*channel, now.mono + world_.config.tick_interval);
    } else {
      background_.insert(token);
      ask_for_rights(*channel);
    }
  }
}

void Authorizing::forget(const Forgetting& what, Now now) {
  world_.channels.for_each([&](Channel& channel) {
    Standing* standing = standing_of(channel);
    if (standing == nullptr) return;
    // A client that is accepted but not yet connected has no names to go by, and counts as meant.
    const Session* session = channel.session;
    if (session != nullptr && !what.means(session->client_id, session->username)) return;
    if (session != nullptr) standing->forget_topics();
    if (!what.rules_only && standing->rights.reviewable) standing->forgotten = AdmissionPurpose::review;
    if (!standing->forgotten) standing->forgotten = AdmissionPurpose::rules;
    standing->rights.fresh_until = std::min(standing->rights.fresh_until, now.mono);
    standing->retry_at = {};
    standing->failing = false;
    enqueue(channel, now.mono);
  });
  tick(now);
}

// ---------------------------------------------------------------- answers

void Authorizing::answered(AdmissionToken token, const Admission& admission, Now now) {
  background_.erase(token);
  Channel* channel = channel_of(token);
  if (channel != nullptr && channel->state == ChannelState::connected) {
    Standing& standing = *standing_of(*channel);
    const AdmissionPurpose purpose = std::exchange(standing.asking, {}).value_or(AdmissionPurpose::rules);
    if (purpose == AdmissionPurpose::topics) {
      standing.heard = admission.rights ? Standing::Heard::answer : Standing::Heard::failure;
      if (admission.rights) learn(*channel, admission.rights->topics);
    } else if (admission.rights) {
      take_rights(*channel, purpose, *admission.rights, now);
    } else {
      take_refusal(*channel, admission, now);
    }
    world_.sender.resume(*channel, PauseReason::access);
  }
  tick(now);
}

void Authorizing::learn(Channel& channel, std::vector<JudgedTopic> topics) const {
  const Session& session = *channel.session;
  const std::string address = address_of(session.peername);
  world_.access.learn(*standing_of(channel), {session.client_id, session.username, address},
                      std::move(topics));
}

void Authorizing::take_rights(Channel& channel, AdmissionPurpose purpose, const Rights& rights, Now now) {
  Standing& standing = *standing_of(channel);
  // The review that an operator has asked for meanwhile is still to come.
  if (standing.forgotten == AdmissionPurpose::review && purpose != AdmissionPurpose::review) return;
  if (purpose == AdmissionPurpose::review) {
    if (rights.mountpoint != standing.rights.mountpoint) return closing_.fail(channel, other_mountpoint, now);
    standing.rights = rights;
    standing.expired = false;
    timekeeping_.watch(channel, now);
  } else {
    for (RuleLayer& layer : standing.rights.layers) {
      for (const RuleLayer& newer : rights.layers) {
        if (newer.kind == layer.kind && newer.member == layer.member) layer = newer;
      }
    }
    standing.rights.fresh_until = standing.rights.superuser ? TimePoint::max() : rights.fresh_until;
  }
  standing.forgotten.reset();
  standing.failing = false;
  standing.retry_at = now.mono + ask_again_after;
  standing.forget_topics();
  learn(channel, rights.topics);
  channel.acl = {};
  Session& session = *channel.session;
  if (!session.will ||
      world_.access.may_leave_will(channel, session.client_id, session.username, standing.will_topic))
    return;
  world_.log.about(about(session), LogLevel::info,
                   "client '{}' ({}) may no longer publish to '{}': its will is dropped", session.client_id,
                   session.peername, standing.will_topic);
  life_.drop_will(session);
}

void Authorizing::take_refusal(Channel& channel, const Admission& admission, Now now) {
  Standing& standing = *standing_of(channel);
  if (admission.reason != ReasonCode::server_unavailable && admission.reason != ReasonCode::server_busy) {
    const Session& session = *channel.session;
    world_.log.about(about(session), LogLevel::warning,
                     "client '{}' ({}) with user name '{}' may not stay: {}", session.client_id,
                     session.peername, session.username, admission.why);
    return closing_.close(channel, CloseReason::not_authorized, ReasonCode::not_authorized, now);
  }
  if (is_too_old(standing.rights.fresh_until, now)) return closing_.fail(channel, backend_away, now);
  standing.failing = true;
  standing.retry_at = now.mono + ask_again_after;
  if (standing.forgotten) enqueue(channel, standing.retry_at);
}

}  // namespace meshmq::broker
