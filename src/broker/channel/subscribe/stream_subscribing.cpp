// The part of SUBSCRIBE that concerns streams.

#include <algorithm>

#include "broker/channel/subscribe/session_acl.hpp"
#include "broker/channel/subscribe/subscribing.hpp"
#include "topic/filter.hpp"

namespace meshmq::broker {

bool Subscribing::names_stream(Session& session, std::string_view filter) const {
  return world_.streams && world_.stream_readers->acl_subjects(session, filter).has_value();
}

/// Neither acl_filter_delivery nor an automatic subscription replaces this check.
bool Subscribing::authorize_stream(Channel& channel, const mqtt::Subscription& wanted) {
  const auto subjects = world_.stream_readers->acl_subjects(*channel.session, wanted.filter);
  return std::ranges::all_of(*subjects, [&](const std::string& subject) {
    return authorize_subscription(world_, channel, subject, wanted.qos, {});
  });
}

mqtt::ReasonCode Subscribing::read_stream(Session& session, const mqtt::Subscription& wanted,
                                          std::uint32_t subscription_id, Pending& pending) {
  if (!pending.packet_id) {
    pending.text = "only a client's own SUBSCRIBE can read a stream";
    return mqtt::ReasonCode::implementation_specific_error;
  }
  if (!session.zone->wildcard_subscription && topic::has_wildcard(wanted.filter))
    return mqtt::ReasonCode::wildcard_subscriptions_not_supported;
  Channel& channel = *world_.channels.find(session.conn);
  if (!authorize_stream(channel, wanted)) return mqtt::ReasonCode::not_authorized;
  if (at_limit(session, wanted.filter)) return refuse_more(session, pending);
  const auto outcome = world_.stream_readers->subscribe(
      channel, wanted.filter, options(session, wanted, subscription_id), pending.properties);
  pending.text = outcome.text;
  if (!is_error(outcome.code)) pending.readers.emplace_back(pending.codes.size(), outcome.reader);
  return outcome.code;
}

bool Subscribing::awaits_streams(SubscribeToken token, Pending& pending,
                                 std::vector<std::vector<mqtt::MessagePtr>>& retained) {
  const auto retry = [this, token](Now now) { done(token, std::move(pending_.at(token).retained), {}, now); };
  for (const auto& [code, reader] : pending.readers) {
    if (!world_.stream_readers->awaits_stream(reader, retry)) continue;
    pending.retained = std::move(retained);
    return true;
  }
  for (const auto& [code, reader] : pending.readers) {
    const auto refusal = world_.stream_readers->confirm(reader);
    if (!refusal) continue;
    if (std::ranges::none_of(pending.codes, [](mqtt::ReasonCode one) { return is_error(one); }))
      ++world_.metrics.packets_subscribe_error;
    pending.codes[code] = refusal->code;
    pending.text = refusal->text;
  }
  return false;
}

}  // namespace meshmq::broker
