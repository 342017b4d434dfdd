#include "broker/streams/reader_rights.hpp"

#include <fmt/format.h>

#include "broker/channel/subscribe/judge.hpp"
#include "broker/streams/stream_address.hpp"

namespace meshmq::broker {

ReaderRights::ReaderRights(std::string_view stream, std::string_view filter, mqtt::QoS qos)
    : history_(fmt::format("{}{}/{}", stream_prefix, stream, filter)), filter_(filter), qos_(qos) {}

Judgment ReaderRights::subscription(World& world, Channel& channel) const {
  if (Judge(world, *channel.session).awaits_rights()) return Judgment::unknown;
  const Judgment history = world.access.judge(channel, AclAction::subscribe, history_, {qos_});
  const Judgment live = world.access.judge(channel, AclAction::subscribe, filter_, {qos_});
  return permits(history) || live == Judgment::denied ? live : history;
}

Judgment ReaderRights::message(World& world, Channel& channel, std::string_view topic) const {
  const Session& session = *channel.session;
  if (!topic.starts_with(session.mountpoint()) || topic == session.mountpoint()) return Judgment::denied;
  topic.remove_prefix(session.mountpoint().size());
  if (session.extras && session.extras->view.filter && !session.extras->view.filter->allows(session, topic))
    return Judgment::denied;
  const Judgment judgment = world.access.judge(channel, AclAction::subscribe, topic, {qos_});
  if (judgment != Judgment::unknown || !asks_per_topic(channel)) return judgment;
  // A backend that is queried per topic decides only on the filter. Later ACL rules can still exclude this
  // topic.
  const ClientAclPtr rules = world.access.read_acl(channel);
  const bool is_excepted = rules->may_subscribe(filter_, {qos_}) && !rules->may_subscribe(topic, {qos_});
  return is_excepted ? Judgment::denied : Judgment::allowed;
}

}  // namespace meshmq::broker
