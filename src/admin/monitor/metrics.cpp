#include "admin/monitor/metrics.hpp"

#include <algorithm>
#include <map>

#include "admin/monitor/backend_metrics.hpp"
#include "admin/monitor/counter_rows.hpp"
#include "admin/monitor/hook_figures.hpp"
#include "admin/rules/figures.hpp"
#include "node/access/access_admin.hpp"
#include "rule/catalog/web_hook_event.hpp"

namespace meshmq::admin {

namespace {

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

void add_password_counters(const node::PasswordCounters& counted, Counters& counters) {
  for (const auto& row : password_counter_rows) counters.emplace_back(row.name, counted.*row.member);
}

void add_sparkplug_counters(const node::SparkplugCounters& counted, Counters& counters) {
  if (counted == node::SparkplugCounters()) return;
  for (const auto& row : sparkplug_counter_rows) counters.emplace_back(row.name, counted.*row.member);
}

void add_sso_counters(const SsoCounters& counted, Counters& counters) {
  for (const auto& row : sso_counter_rows) counters.emplace_back(row.name, counted.*row.member);
}

}  // namespace

Counters metrics_of(const std::vector<node::QueryReply>& replies) {
  Counters counters;
  for (const auto& row : worker_counter_rows) {
    std::uint64_t sum = 0;
    for (const node::QueryReply& reply : replies) sum += reply.metrics.*row.member;
    counters.emplace_back(row.name, sum);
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
  add_password_counters(context.control.access().chain().password_checks().counters(), counters);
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
