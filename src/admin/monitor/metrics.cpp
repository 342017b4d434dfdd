#include "admin/monitor/metrics.hpp"

#include <algorithm>
#include <map>

#include "admin/monitor/backend_metrics.hpp"
#include "admin/monitor/hook_figures.hpp"
#include "admin/rules/figures.hpp"
#include "node/access/access_admin.hpp"
#include "rule/catalog/web_hook_event.hpp"

namespace meshmq::admin {

namespace {

using M = broker::Metrics;

struct Named {
  std::string_view name;
  std::uint64_t M::*field;
};

constexpr Named table[] = {
    {"bytes.received", &M::bytes_received},
    {"bytes.sent", &M::bytes_sent},
    {"client.acl.allow", &M::client_acl_allow},
    {"client.acl.cache_hit", &M::client_acl_cache_hit},
    {"client.acl.cache_miss", &M::client_acl_cache_miss},
    {"client.acl.deny", &M::client_acl_deny},
    {"client.acl.nomatch.allow", &M::client_acl_nomatch_allow},
    {"client.acl.nomatch.deny", &M::client_acl_nomatch_deny},
    {"client.acl.superuser", &M::client_acl_superuser},
    {"client.auth.anonymous", &M::client_auth_anonymous},
    {"client.auth.banned", &M::client_auth_banned},
    {"client.auth.failure", &M::client_auth_failure},
    {"client.auth.success", &M::client_auth_success},
    {"client.authenticate", &M::client_authenticate},
    {"client.check_acl", &M::client_check_acl},
    {"client.connack", &M::packets_connack_sent},
    {"client.connect", &M::packets_connect_received},
    {"client.connected", &M::client_connected},
    {"client.disconnected", &M::client_disconnected},
    {"client.history.displaced", &M::client_history_displaced},
    {"client.subscribe", &M::packets_subscribe_received},
    {"client.too_slow", &M::client_too_slow},
    {"client.unsubscribe", &M::packets_unsubscribe_received},
    {"delivery.dropped", &M::delivery_dropped},
    {"delivery.dropped.expired", &M::delivery_dropped_expired},
    {"delivery.dropped.no_local", &M::delivery_dropped_no_local},
    {"delivery.dropped.qos0_msg", &M::delivery_dropped_qos0_msg},
    {"delivery.dropped.queue_full", &M::delivery_dropped_queue_full},
    {"delivery.dropped.too_large", &M::delivery_dropped_too_large},
    {"memory.refused", &M::memory_refused},
    {"session_store.refused", &M::session_store_refused},
    {"messages.acked", &M::messages_acked},
    {"messages.delayed", &M::messages_delayed},
    {"messages.delivered", &M::messages_delivered},
    {"messages.dropped", &M::messages_dropped},
    {"messages.dropped.expired", &M::messages_dropped_expired},
    {"messages.dropped.no_subscribers", &M::messages_dropped_no_subscribers},
    {"messages.evicted.acknowledged", &M::messages_evicted_acknowledged},
    {"messages.forward", &M::messages_forward},
    {"messages.forward.dropped", &M::messages_forward_dropped},
    {"messages.forward.received", &M::messages_forward_received},
    {"messages.publish", &M::messages_publish},
    {"messages.qos0.received", &M::messages_qos0_received},
    {"messages.qos0.sent", &M::messages_qos0_sent},
    {"messages.qos1.received", &M::messages_qos1_received},
    {"messages.qos1.sent", &M::messages_qos1_sent},
    {"messages.qos2.received", &M::messages_qos2_received},
    {"messages.qos2.sent", &M::messages_qos2_sent},
    {"messages.received", &M::messages_received},
    {"messages.retained", &M::messages_retained},
    {"messages.sent", &M::messages_sent},
    {"packets.auth.received", &M::packets_auth_received},
    {"packets.auth.sent", &M::packets_auth_sent},
    {"packets.connack.auth_error", &M::packets_connack_auth_error},
    {"packets.connack.error", &M::packets_connack_error},
    {"packets.connack.sent", &M::packets_connack_sent},
    {"packets.connect.received", &M::packets_connect_received},
    {"packets.disconnect.received", &M::packets_disconnect_received},
    {"packets.disconnect.sent", &M::packets_disconnect_sent},
    {"packets.pingreq.received", &M::packets_pingreq_received},
    {"packets.pingresp.sent", &M::packets_pingresp_sent},
    {"packets.puback.inuse", &M::packets_puback_inuse},
    {"packets.puback.missed", &M::packets_puback_missed},
    {"packets.puback.received", &M::packets_puback_received},
    {"packets.puback.sent", &M::packets_puback_sent},
    {"packets.pubcomp.inuse", &M::packets_pubcomp_inuse},
    {"packets.pubcomp.missed", &M::packets_pubcomp_missed},
    {"packets.pubcomp.received", &M::packets_pubcomp_received},
    {"packets.pubcomp.sent", &M::packets_pubcomp_sent},
    {"packets.publish.auth_error", &M::packets_publish_auth_error},
    {"packets.publish.dropped", &M::packets_publish_dropped},
    {"packets.publish.error", &M::packets_publish_error},
    {"packets.publish.inuse", &M::packets_publish_inuse},
    {"packets.publish.received", &M::packets_publish_received},
    {"packets.publish.sent", &M::packets_publish_sent},
    {"packets.pubrec.inuse", &M::packets_pubrec_inuse},
    {"packets.pubrec.missed", &M::packets_pubrec_missed},
    {"packets.pubrec.received", &M::packets_pubrec_received},
    {"packets.pubrec.sent", &M::packets_pubrec_sent},
    {"packets.pubrel.missed", &M::packets_pubrel_missed},
    {"packets.pubrel.received", &M::packets_pubrel_received},
    {"packets.pubrel.sent", &M::packets_pubrel_sent},
    {"packets.received", &M::packets_received},
    {"packets.sent", &M::packets_sent},
    {"packets.suback.sent", &M::packets_suback_sent},
    {"packets.subscribe.auth_error", &M::packets_subscribe_auth_error},
    {"packets.subscribe.error", &M::packets_subscribe_error},
    {"packets.subscribe.received", &M::packets_subscribe_received},
    {"packets.unsuback.sent", &M::packets_unsuback_sent},
    {"packets.unsubscribe.error", &M::packets_unsubscribe_error},
    {"packets.unsubscribe.received", &M::packets_unsubscribe_received},
    {"quota.conn_messages_routing", &M::quota_conn_messages_routing},
    {"quota.overall_messages_routing", &M::quota_overall_messages_routing},
    {"rate_limit.conn_bytes_in", &M::rate_limit_conn_bytes_in},
    {"rate_limit.conn_messages_in", &M::rate_limit_conn_messages_in},
    {"replays.deferred", &M::replays_deferred},
    {"session.created", &M::session_created},
    {"session.discarded", &M::session_discarded},
    {"session.dedup.overflow", &M::session_dedup_overflow},
    {"session_store.unshared", &M::session_store_unshared},
    {"session.jobs.overdue", &M::session_jobs_overdue},
    {"session.order.overflow", &M::session_order_overflow},
    {"session.resumed", &M::session_resumed},
    {"session.takeovered", &M::session_takeovered},
    {"session.terminated", &M::session_terminated},
    {"subscriptions.exclusive.lost", &M::subscriptions_exclusive_lost},
};

/// `webhook.<action>`, for the events that web.hook.rule.* names.
void add_web_hook_counters(const node::Integration& integration, Counters& counters) {
  constexpr std::string_view prefix = rule::web_hook_rule_prefix;
  const auto& rules = integration.catalog().rules;
  std::map<std::string, std::uint64_t> sums;
  for (auto it = rules.lower_bound(prefix); it != rules.end() && it->first.starts_with(prefix); ++it) {
    std::string action = it->first.substr(prefix.size(), it->first.rfind('.') - prefix.size());
    std::ranges::replace(action, '.', '_');
    sums["webhook." + action] += integration.counters(it->first).passed;
  }
  counters.insert(counters.end(), sums.begin(), sums.end());
}

void add_sparkplug_counters(const node::SparkplugCounters& counted, Counters& counters) {
  if (counted == node::SparkplugCounters()) return;
  counters.emplace_back("sparkplug.births.dropped", counted.births_dropped);
  counters.emplace_back("sparkplug.births.received", counted.births);
  counters.emplace_back("sparkplug.metrics.unresolved", counted.unresolved);
  counters.emplace_back("sparkplug.rebirths.requested", counted.rebirth_requests);
}

void add_sso_counters(const SsoCounters& counted, Counters& counters) {
  counters.emplace_back("sso.logins.denied", counted.denied);
  counters.emplace_back("sso.logins.failed", counted.failed);
  counters.emplace_back("sso.logins.invalid", counted.invalid);
  counters.emplace_back("sso.logins.overloaded", counted.overloaded);
  counters.emplace_back("sso.logins.succeeded", counted.succeeded);
}

}  // namespace

Counters metrics_of(const std::vector<node::QueryReply>& replies) {
  Counters counters;
  for (const Named& named : table) {
    std::uint64_t sum = 0;
    for (const node::QueryReply& reply : replies) sum += reply.metrics.*named.field;
    counters.emplace_back(named.name, sum);
  }
  for (std::size_t i = 0; i < broker::discard_reasons; ++i) {
    const auto why = static_cast<broker::Discard>(i);
    std::uint64_t sum = 0;
    for (const node::QueryReply& reply : replies) sum += reply.metrics.discards.of(why);
    const std::string_view name = broker::counter_name(why);
    const auto follows = [name](const auto& counter) { return counter.first > name; };
    counters.emplace(std::ranges::find_if(counters, follows), name, sum);
  }
  return counters;
}

Counters metrics_of(Context& context, const std::vector<node::QueryReply>& replies) {
  Counters counters = metrics_of(replies);
  for (const node::AuthMember& member : context.control.access().chain().members()) {
    if (!member.gate) continue;
    for (const auto& [name, value] : counters_of(member))
      counters.emplace_back("auth." + member.name + "." + name, value);
  }
  for (auto& counter : hook_counters(context.hook_servers)) counters.push_back(std::move(counter));
  add_sparkplug_counters(integration_of(context).sparkplug_counters(), counters);
  if (context.sso_logins) add_sso_counters(*context.sso_logins, counters);
  add_web_hook_counters(integration_of(context), counters);
  return counters;
}

Counters stats_of(Context& context, const std::vector<node::QueryReply>& replies) {
  broker::Stats sum;
  for (const node::QueryReply& reply : replies) {
    sum.connections += reply.stats.connections;
    sum.sessions += reply.stats.sessions;
    sum.subscriptions += reply.stats.subscriptions;
    sum.shared_subscriptions += reply.stats.shared_subscriptions;
  }
  const node::ControlStats control = context.control.stats();
  const std::pair<const char*, std::uint64_t> sizes[] = {
      {"channels", sum.sessions},           {"connections", sum.connections},
      {"delayed", control.delayed},         {"retained", control.retained},
      {"routes", control.routes},           {"sessions", sum.sessions},
      {"suboptions", sum.subscriptions},    {"subscribers", sum.subscriptions - sum.shared_subscriptions},
      {"subscriptions", sum.subscriptions}, {"subscriptions.shared", sum.shared_subscriptions},
      {"topics", control.topics},
  };
  Counters counters;
  for (const auto& [name, size] : sizes) {
    counters.emplace_back(std::string(name) + ".count", size);
    counters.emplace_back(std::string(name) + ".max", context.peak(name, size));
  }
  return counters;
}

void sample(Context& context, Now now) {
  context.query(node::QueryKind::stats, {}, now, [&context](const std::vector<node::QueryReply>& replies) {
    (void)stats_of(context, replies);
  });
}

}  // namespace meshmq::admin
