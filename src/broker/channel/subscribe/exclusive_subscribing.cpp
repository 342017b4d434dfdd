// SUBSCRIBE to `$exclusive/...`: claiming, granting and losing it (docs/adr/0013-exclusive-subscriptions.md).

#include <algorithm>
#include <utility>

#include "broker/channel/subscribe/subscribing.hpp"

namespace meshmq::broker {

using mqtt::ReasonCode;

namespace {

constexpr std::string_view unsubscribed = "unsubscribed before it was granted";
constexpr std::string_view held_by_another = "another client holds this exclusive subscription";

}  // namespace

ReasonCode Subscribing::join_exclusively(Session& session, std::string name, const mqtt::Subscription& wanted,
                                         std::uint32_t subscription_id, Pending& pending,
                                         std::vector<SubscribeFilter>& filters) {
  const SharedGroup* group = world_.groups.find(name);
  // If the holder has moved to another node, only the control thread knows.
  if (group != nullptr && group->present != 0 && !world_.groups.contains(session, name)) {
    pending.text = held_by_another;
    return ReasonCode::quota_exceeded;
  }
  // The session does not have the subscription until it is granted: it receives nothing for it, and does not
  // take it along when it moves.
  pending.claims = true;
  pending.client_id = session.client_id;
  pending.accepted.push_back({name, false, pending.codes.size(),
                              PendingClaim{.options = options(session, wanted, subscription_id),
                                           .retain_handling = wanted.retain_handling,
                                           .had = world_.groups.contains(session, name)}});
  filters.push_back({std::move(name), false, false, session.client_id.str()});
  return static_cast<ReasonCode>(mqtt::min_qos(wanted.qos, session.zone->qos_max));
}

void Subscribing::claim_again(Channel& channel, const std::string& name, SubscriptionOptions chosen) {
  const std::string client_id = channel.session->client_id.str();
  const SharedGroup* group = world_.groups.find(name);
  if ((group != nullptr && group->present != 0) || is_claiming(client_id, name)) return;
  Pending pending{channel.conn, channel.generation, {}, {}, {}};
  pending.claims = true;
  pending.client_id = client_id;
  pending.accepted.push_back({name, false, 0, PendingClaim{chosen, mqtt::RetainHandling::do_not_send}});
  ask_router(channel, world_.next_subscribe_token(), std::move(pending), {{name, false, false, client_id}});
}

void Subscribing::index_claims(const Pending& pending, SubscribeToken token) {
  for (const Accepted& accepted : pending.accepted) {
    if (accepted.pending_claim) claims_.emplace(accepted.filter, token);
  }
}

void Subscribing::forget_claims(const Pending& pending, SubscribeToken token) {
  for (const Accepted& accepted : pending.accepted) {
    if (!accepted.pending_claim) continue;
    const auto [first, last] = claims_.equal_range(accepted.filter);
    const auto it = std::find_if(first, last, [&](const auto& claim) { return claim.second == token; });
    if (it != last) claims_.erase(it);
  }
}

template <class Visit>
void Subscribing::for_each_claim(std::string_view client_id, std::string_view name, Visit&& visit) {
  const auto [first, last] = claims_.equal_range(name);
  for (auto it = first; it != last; ++it) {
    Pending& pending = pending_.at(it->second);
    if (pending.client_id != client_id) continue;
    for (Accepted& accepted : pending.accepted) {
      if (accepted.pending_claim && accepted.filter == name && !accepted.pending_claim->given_up)
        visit(pending, *accepted.pending_claim);
    }
  }
}

bool Subscribing::is_claiming(std::string_view client_id, std::string_view name) {
  bool result = false;
  // A claim that has been granted belongs to its session, and ends with it even if the SUBACK is still due.
  for_each_claim(client_id, name,
                 [&](const Pending& pending, PendingClaim&) { result = result || pending.claims; });
  return result;
}

bool Subscribing::give_up_claims(std::string_view client_id, std::string_view name) {
  bool any = false;
  for_each_claim(client_id, name,
                 [&](const Pending&, PendingClaim& pending_claim) { any = pending_claim.given_up = true; });
  return any;
}

void Subscribing::settle_claims(Pending& pending, SubscribeToken token,
                                std::span<const std::size_t> refused) {
  Channel* channel = world_.channels.find(pending.conn, pending.generation);
  Session* session =
      channel == nullptr || channel->state != ChannelState::connected ? nullptr : channel->session;
  forget_claims(pending, token);
  pending.claims = false;
  for (std::size_t i = 0; i < pending.accepted.size(); ++i) {
    Accepted& accepted = pending.accepted[i];
    if (accepted.pending_claim)
      settle_claim(pending, accepted, session, std::find(refused.begin(), refused.end(), i) == refused.end());
  }
  std::erase_if(pending.accepted, [](const Accepted& accepted) { return accepted.filter.empty(); });
  index_claims(pending, token);
  if (pending.accepted.empty()) return;
  std::vector<SubscribeFilter> filters;
  for (const Accepted& accepted : pending.accepted) {
    filters.push_back({accepted.filter, false, accepted.retained && session != nullptr});
  }
  world_.node.router.subscribe_for(connection_key(pending.conn, pending.generation), token,
                                   std::move(filters));
}

void Subscribing::settle_claim(Pending& pending, Accepted& accepted, Session* session, bool may_have) {
  if (accepted.pending_claim->given_up) {
    return deny(pending, accepted, ReasonCode::unspecified_error, unsubscribed);
  }
  if (!may_have) return deny(pending, accepted, ReasonCode::quota_exceeded, held_by_another);
  if (session == nullptr) {
    // The requester has disconnected without a response. The same client may hold it otherwise, or claim it
    // again.
    if (!accepted.pending_claim->had) release_if_unused(pending.client_id, accepted.filter);
    return deny(pending, accepted, ReasonCode::unspecified_error, "the client has disconnected");
  }
  if (at_limit(*session, accepted.filter) && !world_.groups.contains(*session, accepted.filter)) {
    release_if_unused(session->client_id, accepted.filter);
    const ReasonCode code = refuse_more(*session, pending);
    return deny(pending, accepted, code, pending.text);
  }
  join_granted(*session, accepted);
}

void Subscribing::release_if_unused(std::string_view client_id, std::string_view name) {
  const Session* session = world_.sessions.find(client_id);
  const bool has = session != nullptr && world_.groups.contains(*session, name);
  if (!has && !is_claiming(client_id, name)) world_.node.exclusive.release(client_id, name);
}

void Subscribing::join_granted(Session& session, Accepted& accepted) {
  const PendingClaim& pending_claim = *accepted.pending_claim;
  store_if_changed(session, accepted.filter, world_.groups.options_of(session, accepted.filter),
                   pending_claim.options);
  const auto [group, is_new] = world_.groups.join(session, accepted.filter, pending_claim.options);
  if (is_new) world_.node.router.share(accepted.filter, group.weight());
  if (end_suspension(session, accepted.filter)) ++world_.metrics.subscriptions_resumed;
  for_each_claim(session.client_id, accepted.filter,
                 [](const Pending&, PendingClaim& other) { other.had = true; });
  // [MQTT-3.3.1-9], [MQTT-3.3.1-10], [MQTT-3.3.1-11]
  accepted.retained = pending_claim.retain_handling == mqtt::RetainHandling::send ||
                      (pending_claim.retain_handling == mqtt::RetainHandling::send_if_new && is_new);
}

void Subscribing::deny(Pending& pending, Accepted& accepted, ReasonCode code, std::string_view text) {
  const Session* session = world_.sessions.find(pending.client_id);
  if (session != nullptr && code == ReasonCode::quota_exceeded)
    world_.observation.refusals.add(refusal_of(RefusalKind::subscribe, *session, accepted.filter), text);
  // Without a request from the client, there is no reason code to set.
  if (accepted.code < pending.codes.size()) pending.codes[accepted.code] = code;
  pending.text = text;
  pending.refused_late = true;
  accepted.filter.clear();
}

void Subscribing::check_memberships(Pending& pending, const Session& session) {
  for (Accepted& accepted : pending.accepted) {
    if (!accepted.pending_claim || world_.groups.contains(session, accepted.filter)) continue;
    accepted.retained = false;
    if (accepted.code >= pending.codes.size()) continue;
    const bool given_up = accepted.pending_claim->given_up;
    pending.codes[accepted.code] = given_up ? ReasonCode::unspecified_error : ReasonCode::quota_exceeded;
    pending.text = given_up ? unsubscribed : held_by_another;
    pending.refused_late = true;
  }
  if (pending.refused_late) ++world_.metrics.packets_subscribe_error;
}

void Subscribing::answer_operator(const Pending& pending) {
  if (pending.outcome) pending.outcome(pending.codes[0]);
}

void Subscribing::lose_exclusive(std::string_view name, std::string_view client_id, std::string_view winner,
                                 Now now) {
  Session* session = world_.sessions.find(client_id);
  if (session == nullptr) return;
  const auto weight = world_.groups.leave(*session, name);
  if (!weight) return;
  world_.journal.unsubscribe(*session, name);
  ++world_.metrics.subscriptions_exclusive_lost;
  world_.observation.refusals.add(refusal_of(RefusalKind::subscribe, *session, name),
                                  fmt::format("it loses '{}': client '{}' subscribed first", name, winner));
  world_.node.router.share(name, *weight);
  if (!session->online) return;
  closing_.close(*world_.channels.find(session->conn), CloseReason::contested, ReasonCode::quota_exceeded,
                 now, held_by_another);
}

}  // namespace meshmq::broker
