#include "admin/monitor/metric_help.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "admin/monitor/counter_rows.hpp"
#include "broker/contract/reports/discards.hpp"

namespace meshmq::admin {

namespace {

struct MetricHelp {
  std::string_view name;
  std::string_view text;
};

/// The last part of `exhook.<server>.<hook>.*`.
constexpr MetricHelp hook_counter_texts[] = {
    {"succeed", "Calls that the hook server answered"},
    {"failed", "Calls that failed, timed out or had an invalid response"},
    {"dropped", "Events that were not sent because their buffer was full"},
    {"unchecked", "Messages that were passed on although their call had failed"},
};

/// The last part of `auth.<backend>.*`.
constexpr MetricHelp backend_counter_texts[] = {
    {"allow", "Clients accepted"},
    {"deny", "Clients rejected"},
    {"unknown", "Clients not recognized"},
    {"failed", "Clients left without a result"},
    {"queries", "Queries sent"},
    {"cache_hits", "Lookups served from the cache"},
    {"coalesced", "Lookups merged into a query in progress"},
    {"errors", "Failed queries, including timeouts"},
    {"timeouts", "Queries that timed out"},
    {"query_ms", "Total query time in milliseconds"},
};

constexpr MetricHelp gauge_texts[] = {
    {"channels", "Sessions on this node, connected or offline"},
    {"connections", "Clients connected to this node"},
    {"delayed", "Delayed messages waiting to be published"},
    {"retained", "Retained messages stored"},
    {"routes", "Routes (pairs of topic filter and node) in the cluster"},
    {"sessions", "Sessions on this node, connected or offline"},
    {"suboptions", "Subscriptions on this node (same value as subscriptions)"},
    {"subscribers", "Non-shared subscriptions on this node"},
    {"subscriptions", "Subscriptions on this node"},
    {"subscriptions.shared", "Shared subscriptions on this node"},
    {"topics", "Distinct topic filters with a route in the cluster"},
};

std::string_view help_in(std::span<const MetricHelp> texts, std::string_view name) {
  const auto found =
      std::find_if(texts.begin(), texts.end(), [&](const MetricHelp& help) { return help.name == name; });
  return found == texts.end() ? std::string_view() : found->text;
}

std::string_view row_help(const auto& rows, std::string_view name) {
  const auto found = std::ranges::find_if(rows, [&](const auto& row) { return row.name == name; });
  return found == std::end(rows) ? std::string_view() : found->help;
}

/// Describes a counter of the families `auth.*` and `exhook.*`. Empty for any other.
std::string family_help(std::string_view name) {
  const std::size_t first_dot = name.find('.');
  const std::size_t last_dot = name.rfind('.');
  if (first_dot == last_dot) return {};
  const std::string_view member = name.substr(first_dot + 1, last_dot - first_dot - 1);
  if (name.starts_with("exhook.")) return std::string(help_in(hook_counter_texts, name.substr(last_dot + 1)));
  const std::string_view backend = help_in(backend_counter_texts, name.substr(last_dot + 1));
  if (name.starts_with("auth.") && !backend.empty()) return fmt::format("{} ({} backend)", backend, member);
  return {};
}

std::string discard_help(std::string_view name) {
  for (std::size_t i = 0; i < broker::discard_reasons; ++i) {
    const auto why = static_cast<broker::Discard>(i);
    if (broker::counter_name(why) == name)
      return fmt::format("A message was discarded: {}", broker::explanation(why));
  }
  return {};
}

}  // namespace

std::string counter_help(std::string_view name) {
  std::string text(row_help(worker_counter_rows, name));
  if (text.empty()) text = row_help(password_counter_rows, name);
  if (text.empty()) text = row_help(sparkplug_counter_rows, name);
  if (text.empty()) text = row_help(sso_counter_rows, name);
  if (name.starts_with("webhook.")) text = "Events of this kind that were queued for the webhook";
  if (text.empty()) text = discard_help(name);
  if (text.empty()) text = family_help(name);
  return text.empty() ? std::string(name) : text + "; counted since the node started";
}

std::string gauge_help(std::string_view name) {
  const std::string_view text = help_in(gauge_texts, name.substr(0, name.rfind('.')));
  if (text.empty()) return std::string(name);
  return fmt::format("{}; {}", text,
                     name.ends_with(".max") ? "peak since the node started" : "current value");
}

}  // namespace meshmq::admin
