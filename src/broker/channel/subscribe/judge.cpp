#include "broker/channel/subscribe/judge.hpp"

#include "broker/channel/authorizing.hpp"
#include "broker/channel/subscribe/session_acl.hpp"
#include "topic/filter.hpp"
#include "topic/shared_filter.hpp"

namespace meshmq::broker {

Judge::Judge(World& world, Session& session)
    : world_(world),
      session_(session),
      zone_(world.zones.zone(world.zones.index_of(*session.zone))),
      channel_(session.online ? *world.channels.find(session.conn) : stand_in_),
      knows_rights_(session.online || (session.access.has_local_rights() && world.local_rules_suffice &&
                                       zone_.zone_name == session.zone->zone_name)) {
  stand_in_.zone = &zone_;
  stand_in_.session = &session;
}

bool Judge::awaits_rights() const {
  const CachedAuthorization* cached_auth = authorization_of(channel_);
  return cached_auth != nullptr &&
         (cached_auth->outdated || (cached_auth->forgotten && !cached_auth->rights.has_only_tables()));
}

Judgment Judge::subscription(std::string_view stored, mqtt::QoS qos) {
  if (!is_below_mountpoint(stored, session_.mountpoint()) && zone_.reauthorize_sessions)
    return Judgment::denied;
  const auto shared = topic::parse_shared(stored);
  std::string_view filter = shared ? shared->filter : stored;
  if (session_.extras) filter.remove_prefix(session_.extras->view.hidden(filter));
  if (!zone_.enable_acl || is_granted_automatically(world_.config, session_, filter))
    return Judgment::allowed;
  if (!shared && filters_deliveries(session_)) {
    // Without the rules of a backend that has failed, the filter would drop allowed messages.
    const CachedAuthorization* cached_auth = authorization_of(channel_);
    const bool lacks_rules =
        cached_auth != nullptr && std::ranges::any_of(cached_auth->rights.layers, &AclLayer::failed);
    return lacks_rules ? Judgment::unknown : Judgment::allowed;
  }
  if (!knows_rights_) return Judgment::unknown;
  // A restored session gets its delivery filter when its client connects.
  if (!shared && !session_.online && zone_.acl_filter_delivery) return Judgment::allowed;
  if (shared && !world_.access.may_receive(channel_, filter)) return Judgment::denied;
  return world_.access.judge(channel_, AclAction::subscribe,
                             acl_subject_of(world_, channel_, stored, filter, qos), {qos});
}

Judgment Judge::topic_name(std::string_view mounted, mqtt::QoS qos) {
  if (!mounted.starts_with(session_.mountpoint())) return Judgment::denied;
  if (!session_.online) return Judgment::unknown;
  mounted.remove_prefix(session_.mountpoint().size());
  if (is_granted_automatically(world_.config, session_, mounted)) return Judgment::allowed;
  return world_.access.judge(channel_, AclAction::subscribe, mounted, {qos});
}

Judgment Judge::message(const Outgoing& outgoing) {
  const auto by_acl = [&] { return topic_name(outgoing.message->topic(), outgoing.qos); };
  // This runs for every page of a backlog, and the ACL is usually the cheaper test.
  if (!asks_per_topic(channel_) && by_acl() == Judgment::allowed) return Judgment::allowed;
  return is_subscribed(outgoing) ? Judgment::allowed : by_acl();
}

bool Judge::is_subscribed(const Outgoing& outgoing) {
  Outgoing copy = outgoing;
  return outgoing.group ? world_.groups.contains(session_, outgoing.group->text())
                        : world_.dispatcher.reconsider(session_, copy);
}

bool Judge::is_suspended(const Outgoing& outgoing) {
  if (outgoing.group) return session_.is_suspended(outgoing.group->text());
  if (session_.suspended_count() == 0 || is_subscribed(outgoing)) return false;
  return std::ranges::any_of(session_.suspension()->filters, [&](const auto& one) {
    return topic::matches(one.first, outgoing.message->topic());
  });
}

Judgment Judge::will() {
  if (!session_.will || !zone_.enable_acl) return Judgment::allowed;
  // The ACL applies to the topic as the client sent it, and a rewrite has lost that.
  if (!knows_rights_ || awaits_rights() || world_.config.rewrite_publish != nullptr) return Judgment::unknown;
  const mqtt::Message& last = *session_.will->message;
  return world_.access.judge(channel_, AclAction::publish, will_topic_for_acl(session_, world_.config),
                             {last.qos(), last.retain()});
}

}  // namespace meshmq::broker
