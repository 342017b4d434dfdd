#include "broker/explaining.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/channel/publish/publish_checks.hpp"
#include "broker/channel/publish/publishing.hpp"
#include "broker/channel/subscribe/session_acl.hpp"
#include "mqtt/encoder.hpp"
#include "topic/filter.hpp"
#include "topic/shared_filter.hpp"

namespace meshmq::broker {

namespace {

constexpr std::size_t filters_shown = 5;

std::string joined(const std::vector<std::string>& items) {
  std::string text;
  for (std::size_t i = 0; i < items.size() && i < filters_shown; ++i)
    text += (i == 0 ? "'" : ", '") + items[i] + "'";
  if (items.size() > filters_shown) text += fmt::format(" and {} more", items.size() - filters_shown);
  return text;
}

int number(mqtt::QoS qos) {
  return static_cast<int>(qos);
}

}  // namespace

void Explaining::add(std::string_view step, bool ok, std::string text) {
  steps_.push_back({std::string(step), ok, std::move(text)});
}

// ---------------------------------------------------------------- on the publisher's side

std::vector<ExplainStep> Explaining::publish(const ExplainQuestion& question, Now now) {
  // The decoder accepts only valid topic names.
  if (!topic::is_valid_name(question.topic)) {
    add("topic", false, fmt::format("'{}' is not a valid topic name", question.topic));
    return std::move(steps_);
  }
  const Session* session = question.publisher.empty() ? nullptr : world_.sessions.find(question.publisher);
  Channel* channel = session == nullptr || !session->online ? nullptr : world_.channels.find(session->conn);
  const std::string_view username = session == nullptr ? std::string_view() : session->username;
  const PublishChecks::Listener listener = [this](std::string_view step, bool ok, std::string text) {
    add(step, ok, std::move(text));
  };
  PublishChecks checks(world_);
  const PublishTarget target = checks.locate(
      {channel == nullptr ? world_.config : *channel->zone, {question.publisher, username}, channel},
      {question.topic, question.qos}, now, &listener);
  if (steps_.back().ok && question.qos != mqtt::QoS::at_most_once) {
    const PublishRefusal why = publishing_.storage_refusal(target);
    // A later step names the declared queue that is full.
    if (why != PublishRefusal::none && why != PublishRefusal::queue_full)
      add("storage", false, std::string(to_string(why)));
  }
  if (world_.hooks == nullptr || !steps_.back().ok) return std::move(steps_);
  // The last step names the topic for the steps that follow.
  if (auto [ok, text] = world_.hooks->explain(steps_.back().text); !text.empty())
    steps_.insert(ok ? steps_.end() - 1 : steps_.end(), {"hook", ok, std::move(text)});
  return std::move(steps_);
}

// ---------------------------------------------------------------- on the subscriber's side

std::vector<ExplainStep> Explaining::delivery(const ExplainQuestion& question, Now now) {
  Session* session = world_.sessions.find(question.client_id);
  if (session == nullptr) return {};
  say_session(*session, now);
  const Matched matched = match(*session, question);
  if (matched.filters.empty() && say_stream(*session, question.topic)) return std::move(steps_);
  if (!say_subscriptions(*session, question, matched)) return std::move(steps_);
  if (!passes_filter(*session, question.topic, now)) return std::move(steps_);
  if (!matched.direct) say_groups(matched);
  if (!filters_deliveries(*session)) say_access(*session, matched, now);
  const mqtt::QoS granted = world_.delivery.qos_for(*session, question.qos, matched.qos);
  add("qos", true,
      fmt::format("published at QoS {}, subscribed at QoS {}: delivered at QoS {}{}", number(question.qos),
                  number(matched.qos), number(granted),
                  session->zone->upgrade_qos ? " (zone.*.upgrade_qos)" : ""));
  say_way_out(*session, question.topic, granted);
  return std::move(steps_);
}

/// False: the client reads the topic from no stream.
bool Explaining::say_stream(const Session& session, std::string_view topic) {
  if (!world_.streams || !session.online) return false;
  const auto reading = world_.stream_readers->reading(*world_.channels.find(session.conn), topic);
  if (!reading) return false;
  add("reader", true, fmt::format("'{}' reads it from its stream", reading->subscription));
  if (!reading->is_allowed)
    add("access", false,
        fmt::format("it may not subscribe to or receive '{}' itself, and a stream checks each topic", topic));
  return true;
}

void Explaining::say_session(const Session& session, Now now) {
  if (session.online) {
    add("session", true,
        fmt::format("connected from {}, MQTT {}", session.peername,
                    session.version == mqtt::Version::v5     ? "5.0"
                    : session.version == mqtt::Version::v3_1 ? "3.1"
                                                             : "3.1.1"));
  } else if (session.expiry_s == expiry_never) {
    add("session", true, "offline; its session does not expire");
  } else {
    const auto left = std::chrono::duration_cast<std::chrono::seconds>(session.expires_at() - now.mono);
    add("session", true,
        fmt::format("offline; its session expires in {} s (zone.*.session_expiry_interval, or the client's "
                    "Session Expiry Interval)",
                    std::max<std::int64_t>(left.count(), 0)));
  }
  if (session.moving == Moving::leaving)
    add("move", true, "the session is moving to another node; new messages are forwarded to it");
  if (session.moving == Moving::arriving)
    add("move", true,
        "the session has just moved here; messages in transit from the previous node are delivered first");
}

Explaining::Matched Explaining::match(Session& session, const ExplainQuestion& question) const {
  Matched matched;
  const auto take = [&](std::string_view filter, SubscriptionOptions options, const SharedGroup* group) {
    matched.filters.emplace_back(filter);
    if (options.no_local && question.publisher == session.client_id) return;
    matched.qos = mqtt::max_qos(matched.qos, options.qos());
    if (group == nullptr || topic::is_exclusive(filter)) {
      matched.direct = true;
    } else {
      matched.groups.push_back(group);
    }
  };
  for (const SubscriptionRef& ref : session.subscriptions) {
    const std::string_view filter = SubscriptionTable::filter_of(*ref.list);
    if (topic::matches(filter, question.topic)) take(filter, (*ref.list)[ref.index].options, nullptr);
  }
  for (const SharedRef& ref : session.shared ? *session.shared : std::vector<SharedRef>()) {
    const auto shared = topic::parse_shared(ref.group->name->text());
    if (shared && topic::matches(shared->filter, question.topic))
      take(ref.group->name->text(), ref.group->members[ref.index].options, ref.group);
  }
  return matched;
}

/// False: the message goes no further.
bool Explaining::say_subscriptions(Session& session, const ExplainQuestion& question,
                                   const Matched& matched) {
  if (matched.filters.empty()) {
    std::string text = fmt::format("none of its {} subscriptions matches '{}'", session.subscription_count(),
                                   question.topic);
    if (!session.mountpoint().empty())
      text += fmt::format("; they are prefixed with '{}' (zone.*.mountpoint)", session.mountpoint());
    add("subscription", false, text + why_unsubscribed(session, question));
    return false;
  }
  add("subscription", true, joined(matched.filters) + (matched.filters.size() == 1 ? " matches" : " match"));
  if (matched.direct || !matched.groups.empty()) return true;
  add("no local", false,
      "the client is the publisher and does not receive its own messages (No Local, bridge mode or "
      "mqtt.ignore_loop_deliver)");
  return false;
}

/// A refusal that the client has met, or else one that it would meet. Empty if there is neither.
std::string Explaining::why_unsubscribed(const Session& session, const ExplainQuestion& question) const {
  if (const Suspension* suspension = session.suspension()) {
    for (const auto& [stored, options] : suspension->filters) {
      const auto shared = topic::parse_shared(stored);
      if (topic::matches(shared ? shared->filter : stored, question.topic))
        return fmt::format("; its subscription to '{}' is suspended, because the ACL denied it", stored);
    }
  }
  if (!question.topic.starts_with(session.mountpoint())) return {};
  const std::string_view name = std::string_view(question.topic).substr(session.mountpoint().size());
  for (const RefusalRecord& record : world_.observation.refusals.list(session.client_id)) {
    const auto shared = topic::parse_shared(record.topic);
    const std::string_view filter = shared ? shared->filter : record.topic;
    if (record.kind == RefusalKind::subscribe && topic::is_valid_filter(filter) &&
        topic::matches(filter, name))
      return fmt::format("; its subscription to '{}' was refused: {}", record.topic, record.reason);
  }
  Channel* channel = session.online ? world_.channels.find(session.conn) : nullptr;
  if (channel == nullptr || world_.access.would_subscribe(*channel, name, {question.qos})) return {};
  const Access::Source source = world_.access.source_of(*channel, AclIdentity(*channel).client(),
                                                        AclAction::subscribe, name, {question.qos});
  return source.pending ? std::string() : "; the ACL would deny subscribing to it: " + source.text;
}

bool Explaining::passes_filter(Session& session, std::string_view topic, Now now) {
  if (!session.extras || !session.extras->view.filter) return true;
  topic.remove_prefix(session.extras->view.hidden(topic));
  if (session.extras->view.filter->allows(session, topic)) return true;
  std::string why = "the rules of its last connection";
  if (session.zone->acl_filter_delivery) why += ", acl_filter_delivery";
  if (session.online) {
    Channel& channel = *world_.channels.find(session.conn);
    const auto action = world_.access.may_receive(channel, topic) ? AclAction::subscribe : AclAction::receive;
    const Access::Explanation acl = world_.access.explain(channel, action, topic, {}, now);
    why = acl.allowed ? "its username is not authenticated" : acl.why;
  }
  add("access", false, fmt::format("it may not receive '{}' ({})", topic, why));
  return false;
}

void Explaining::say_groups(const Matched& matched) {
  for (const SharedGroup* group : matched.groups) {
    if (const DeclaredQueue* queue = world_.queues ? world_.queues->of_group(group->name->text()) : nullptr) {
      add("group", true,
          fmt::format(
              "it consumes from queue '{}', which leases each of its messages to one connected consumer",
              queue->name));
      continue;
    }
    add("group", true,
        fmt::format("one member of '{}' receives it, not necessarily this client: {} of {} members on this "
                    "worker are online (broker.shared_subscription_strategy)",
                    group->name->text(), group->online, group->present));
  }
}

void Explaining::say_access(Session& session, const Matched& matched, Now now) {
  Channel* channel = session.online ? world_.channels.find(session.conn) : nullptr;
  if (channel == nullptr) return;
  for (const std::string& filter : matched.filters) {
    const auto shared = topic::parse_shared(filter);
    std::string_view own = shared ? shared->filter : filter;
    if (own.starts_with(session.mountpoint())) own.remove_prefix(session.mountpoint().size());
    const auto [allowed, why] =
        world_.access.explain(*channel, AclAction::subscribe, own, {matched.qos}, now);
    if (allowed && authorization_of(*channel) != nullptr)
      add("access", true, fmt::format("it may subscribe to '{}' ({})", own, why));
    if (allowed) continue;
    // [MQTT5 3.8.4] The ACL is checked when a client subscribes, not for every message.
    add("access", true,
        fmt::format(
            "the ACL now denies subscribing to '{}' ({}), but the existing subscription stays in effect",
            filter, why));
  }
}

void Explaining::say_way_out(const Session& session, std::string_view topic, mqtt::QoS qos) {
  const Config& zone = *session.zone;
  if (session.packet_bytes_max < mqtt::packet_bytes_max) {
    add("size", true,
        fmt::format(
            "the client accepts packets of up to {} bytes; larger ones are dropped (Maximum Packet Size)",
            session.packet_bytes_max));
  }
  const std::size_t waiting = session.queue ? session.queue->size(zone.queue_priorities.of(topic)) : 0;
  const std::size_t limit = zone.queue_messages_max;
  const bool beyond_length = qos != mqtt::QoS::at_most_once && Delivery::keeps_surplus(session);
  const bool full =
      limit != 0 && waiting >= limit && (!beyond_length || session.queue->bytes() >= zone.queue_bytes_max);
  const bool at_once = world_.delivery.has_place(session, topic, qos, true);
  if (qos == mqtt::QoS::at_most_once && !(at_once && session.online) &&
      !world_.delivery.queues_qos0(session, 0)) {
    add("queue", false,
        session.online
            ? fmt::format(
                  "the client reads too slowly: more than {} bytes are buffered (listener.*.high_watermark) "
                  "and its queue takes no more QoS 0 (zone.*.max_mqueue_bytes, zone.*.mqueue_store_qos0)",
                  world_.config.output_bytes_max)
            : "the client is offline, and QoS 0 messages are not queued (zone.*.mqueue_store_qos0 = false)");
    return;
  }
  const std::size_t inflight = session.inflight.size();
  if (session.online && qos != mqtt::QoS::at_most_once) {
    add("window", true,
        fmt::format("{} of {} in-flight slots are in use (zone.*.max_inflight, Receive Maximum)", inflight,
                    session.inflight.window()));
  }
  if (at_once && session.online) return add("queue", true, "sent immediately");
  if (session.online && limit != 0) {
    add("queue", true,
        fmt::format(
            "queued behind {} messages, {} bytes; backpressure begins at {} bytes (zone.*.max_mqueue_bytes)",
            waiting, session.queue ? session.queue->bytes() : 0, zone.queue_bytes_max));
    return;
  }
  add("queue", true,
      fmt::format("queued behind {} messages; {} (zone.*.max_mqueue_len = {})", waiting,
                  full ? "the queue is full, so the oldest message is dropped" : "the queue is not full",
                  limit));
}

}  // namespace meshmq::broker
