// Subscriptions, and subscribing for clients.

#include <algorithm>
#include <charconv>
#include <tuple>

#include "admin/context/node_listings.hpp"
#include "rest/server/api_server.hpp"
#include "rest/server/paging.hpp"
#include "rest/v4/node_reports.hpp"
#include "rest/v4/subscription_changes.hpp"
#include "topic/filter.hpp"
#include "topic/shared_filter.hpp"

namespace meshmq::rest {

namespace {

constexpr std::string_view subscription_conditions[] = {"clientid", "topic", "share", "qos", "_match_topic"};

bool filtered(const Params& params) {
  return std::any_of(std::begin(subscription_conditions), std::end(subscription_conditions),
                     [&](std::string_view name) { return params.contains(name); });
}

bool fits(const Params& params, const broker::SubscriptionInfo& s) {
  const auto differs = [&params](std::string_view name, std::string_view value) {
    const auto wanted = params.find(name);
    return wanted != params.end() && wanted->second != value;
  };
  if (differs("clientid", s.client_id) || differs("qos", std::to_string(static_cast<int>(s.qos))))
    return false;
  const auto shared = topic::parse_shared(s.filter);
  const std::string_view filter = shared ? shared->filter : std::string_view(s.filter);
  if (const auto wanted = params.find("topic");
      wanted != params.end() && wanted->second != filter && wanted->second != s.filter)
    return false;
  if (params.contains("share") && (!shared || differs("share", shared->group))) return false;
  const auto match = params.find("_match_topic");
  if (match == params.end()) return true;
  return topic::has_wildcard(match->second) ? topic::matches(match->second, filter)
                                            : topic::matches(filter, match->second);
}

Json row_of(const std::string& node, const broker::SubscriptionInfo& s) {
  return Json::object(
      {{"node", node}, {"clientid", s.client_id}, {"topic", s.filter}, {"qos", static_cast<int>(s.qos)}});
}

void report_subscriptions(ApiServer& api, const Question& question, Now, const ReportDone& done) {
  report_subscriptions_as(row_of, api, question, done);
}

void list_subscriptions(ApiServer& api, const Call& call) {
  answer_page_of_all(api, call, {"subscriptions", call.params}, filtered(call.params));
}
void list_subscriptions_on_node(ApiServer& api, const Call& call) {
  answer_page_of_node(api, call, {"subscriptions", call.params}, filtered(call.params));
}
void look_up_subscription(ApiServer& api, const Call& call) {
  answer_rows_of_all(api, call, {"subscriptions", call.params});
}
void look_up_subscription_on_node(ApiServer& api, const Call& call) {
  answer_rows_of_node(api, call, {"subscriptions", call.params});
}

constexpr Parameter subscription_list_parameters[] = {
    page_parameters[0],
    page_parameters[1],
    {"clientid", "string", "Filter by client ID"},
    {"topic", "string", "Filter by exact topic filter"},
    {"share", "string", "Filter by shared group"},
    {"qos", "integer", "Filter by QoS"},
    {"_match_topic", "string", "Only subscriptions that match this topic, or that this filter covers"},
};

constexpr Endpoint subscription_rows[] = {
    {.method = "GET",
     .path = "/subscriptions",
     .name = "list_subscriptions",
     .help = "List the subscriptions of the cluster",
     .run = list_subscriptions,
     .data = "[Subscription]",
     .query = subscription_list_parameters,
     .meta = Meta::more},
    {.method = "GET",
     .path = "/nodes/:node/subscriptions",
     .name = "list_node_subscriptions",
     .help = "List the subscriptions of one node",
     .run = list_subscriptions_on_node,
     .data = "[Subscription]",
     .query = subscription_list_parameters,
     .meta = Meta::more},
    {.method = "GET",
     .path = "/subscriptions/:clientid",
     .name = "lookup_client_subscriptions",
     .help = "List the subscriptions of a client",
     .run = look_up_subscription,
     .data = "[Subscription]"},
    {.method = "GET",
     .path = "/nodes/:node/subscriptions/:clientid",
     .name = "lookup_client_subscriptions_with_node",
     .help = "List the subscriptions of a client on one node",
     .run = look_up_subscription_on_node,
     .data = "[Subscription]"},
};

constexpr Reporter subscription_reports[] = {{"subscriptions", report_subscriptions},
                                             {"subscribe", report_subscription_change},
                                             {"subscribe_with_options", report_subscription_change},
                                             {"unsubscribe", report_subscription_change}};

}  // namespace

void report_subscriptions_as(SubscriptionForm form, ApiServer& api, const Question& question,
                             const ReportDone& done) {
  const auto match = question.params.find("_match_topic");
  if (match != question.params.end() && !topic::is_valid_filter(match->second))
    return done(Report::failure(Code::bad_parameter, "_match_topic must be a topic name or a topic filter"));
  std::function<bool(const broker::SubscriptionInfo&)> wanted;
  if (filtered(question.params))
    wanted = [params = question.params](const auto& s) { return fits(params, s); };
  report_listing(api, question, admin::subscription_listing(api.context(), client_of(question), wanted),
                 std::bind_front(form, api.context().name), done);
}

std::span<const Endpoint> subscription_endpoints() {
  return subscription_rows;
}

std::span<const Reporter> subscription_reporters() {
  return subscription_reports;
}

}  // namespace meshmq::rest
