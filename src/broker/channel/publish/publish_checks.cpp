#include "broker/channel/publish/publish_checks.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "topic/delayed_topic.hpp"
#include "topic/filter.hpp"

namespace meshmq::broker {

using mqtt::ReasonCode;

namespace {

// [MQTT-3.2.2-11]
constexpr Fatal qos_too_high{ReasonCode::qos_not_supported, "QoS above mqtt.max_qos_allowed"};
// [MQTT-3.2.2-14]
constexpr Fatal no_retain{ReasonCode::retain_not_supported, "retain is disabled by mqtt.retain_available"};
constexpr Fatal too_many_levels{ReasonCode::topic_name_invalid,
                                "topic with more levels than mqtt.max_topic_levels", CloseReason::limit};
constexpr Fatal too_long{ReasonCode::topic_name_invalid, "topic is too long with zone.*.mountpoint",
                         CloseReason::limit};

/// Formats out of line, so that the steps are small enough to be inlined into one function.
template <class... Values>
[[gnu::cold, gnu::noinline]] void tell_step(const PublishChecks::Listener& listener, std::string_view step,
                                            bool ok, fmt::format_string<Values&...> text, Values... values) {
  listener(step, ok, fmt::format(text, values...));
}

inline bool end_connection(PublishTarget& target, const PublishChecks::Listener* listener,
                           const Fatal& fatal) {
  target.refusal = fatal.reason;
  target.fatal = &fatal;
  if (listener != nullptr) tell_step(*listener, "topic", false, "{}", fatal.text);
  return false;
}

}  // namespace

PublishTarget PublishChecks::locate(const Publisher& publisher, const PublishHeader& header, Now now,
                                    const Listener* listener) {
  Way way{publisher, header, now, listener, {.topic = header.topic}};
  const bool goes_on = keeps_limits(way) && has_usable_prefix(way) && is_allowed(way) &&
                       is_rewritten_well(way) && is_mounted_well(way);
  if (goes_on && listener != nullptr) tell_step(*listener, "topic", true, "{}", way.target.topic);
  return way.target;
}

inline bool PublishChecks::keeps_limits(Way& way) {
  const Config& zone = way.publisher.zone;
  if (way.header.qos > zone.qos_max) return end_connection(way.target, way.listener, qos_too_high);
  if (way.header.retain && !zone.retain_available) return end_connection(way.target, way.listener, no_retain);
  if (topic::has_more_levels(way.header.topic, zone.topic_levels_max))
    return end_connection(way.target, way.listener, too_many_levels);
  return true;
}

bool PublishChecks::take_delay(PublishTarget& target, Now now) const {
  if (!topic::is_delayed(target.topic) || !world_.config.delayed)
    return !world_.access.is_reserved(target.topic);
  // A rewrite rule may delay a message that its client has already delayed; the delays then add up.
  const WallMillis from = target.due.value_or(now.wall);
  const auto delayed = topic::parse_delayed(target.topic, from);
  if (!delayed) return false;
  target.topic = delayed->topic;
  target.due = target.due ? std::max(from, delayed->due) : delayed->due;
  return !world_.access.is_reserved(target.topic);
}

inline bool PublishChecks::has_usable_prefix(Way& way) const {
  const std::string_view said = way.target.topic;
  if (!said.starts_with('$')) [[likely]]
    return true;
  const bool ok = take_delay(way.target, way.now);
  if (!ok)
    way.target.refusal =
        world_.access.is_reserved(way.target.topic) ? reserved_topic : ReasonCode::topic_name_invalid;
  if (way.listener == nullptr) return ok;
  if (way.target.refusal == reserved_topic) {
    tell_step(*way.listener, "topic", false, "'{}' is reserved for dynamic security, and is not routed",
              way.target.topic);
  } else if (!ok) {
    tell_step(*way.listener, "topic", false, "'{}' is not $delayed/<seconds>/<topic> (module.delayed)", said);
  } else if (way.target.topic != said) {
    tell_step(*way.listener, "delay", true, "delayed by {} s (module.delayed)",
              (*way.target.due - way.now.wall) / 1000);
  }
  return ok;
}

inline bool PublishChecks::may_publish(const Way& way, std::string_view topic) {
  Channel& channel = *way.publisher.channel;
  return way.listener == nullptr
             ? world_.access.may_publish(channel, topic, {way.header.qos, way.header.retain})
             : world_.access.would_publish(channel, topic, {way.header.qos, way.header.retain});
}

inline bool PublishChecks::is_allowed(Way& way) {
  const std::string_view client_id = way.publisher.names.client_id;
  if (way.publisher.channel == nullptr) {
    if (way.listener != nullptr && !client_id.empty())
      tell_step(*way.listener, "access", true, "'{}' is not connected: its ACL is not checked", client_id);
    return true;
  }
  const bool allowed = way.listener == nullptr ? may_publish(way, way.target.topic) : explain_access(way);
  if (!allowed) way.target.refusal = ReasonCode::not_authorized;
  return allowed;
}

bool PublishChecks::explain_access(const Way& way) {
  const auto [allowed, why] =
      world_.access.explain(*way.publisher.channel, AclAction::publish, way.target.topic,
                            {way.header.qos, way.header.retain}, way.now);
  (*way.listener)("access", allowed,
                  fmt::format("'{}' {} publish to '{}' ({})", way.publisher.names.client_id,
                              allowed ? "may" : "may not", way.target.topic, why));
  return allowed;
}

inline bool PublishChecks::is_rewritten_well(Way& way) {
  if (!world_.config.rewrite_publish) return true;
  const std::string_view said = way.target.topic;
  way.target.topic = world_.config.rewrite_publish->apply(said, way.publisher.names, rewritten_);
  if (way.listener != nullptr && way.target.topic != said) {
    tell_step(*way.listener, "rewrite", true, "'{}' becomes '{}' (module.rewrite.pub.rule)", said,
              way.target.topic);
  }
  // A rewrite rule may have added the delay.
  if (!has_usable_prefix(way)) return false;
  const std::string_view topic = way.target.topic;
  // The final topic may be one that the client supplied.
  if (!topic::is_system(topic) || way.publisher.channel == nullptr || may_publish(way, topic)) return true;
  way.target.refusal = ReasonCode::not_authorized;
  if (way.listener != nullptr)
    tell_step(*way.listener, "access", false, "'{}' is a system topic and no ACL rule explicitly allows it",
              topic);
  return false;
}

inline bool PublishChecks::is_mounted_well(Way& way) {
  if (way.publisher.channel == nullptr || !way.publisher.channel->session->extras) return true;
  const auto name = mounted(way.publisher.channel->session->mountpoint(), way.target.topic, mounted_);
  if (!name) return end_connection(way.target, way.listener, too_long);
  way.target.topic = *name;
  return true;
}

}  // namespace meshmq::broker
