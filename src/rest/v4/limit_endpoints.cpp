// Rate limits and quotas of single connections.

#include <algorithm>
#include <memory>

#include "config/contract/value.hpp"
#include "rest/contract/body.hpp"
#include "rest/server/api_server.hpp"

namespace meshmq::rest {

namespace {

using node::QueryKind;

struct LimitMember {
  std::string_view name;
  broker::RateLimit broker::RateLimits::*limit;
  QueryKind kind;
};
constexpr LimitMember limit_members[] = {
    {"conn_messages_in", &broker::RateLimits::messages_in, QueryKind::set_rates},
    {"conn_bytes_in", &broker::RateLimits::bytes_in, QueryKind::set_rates},
    {"conn_messages_routing", &broker::RateLimits::routing, QueryKind::set_quota},
};

/// The report has a row if the client is connected to this node.
template <QueryKind Kind>
void limit_here(ApiServer& api, const Question& question, Now now, const ReportDone& done) {
  Params params = question.params;
  const auto limits = std::make_shared<broker::RateLimits>();
  for (const LimitMember& member : limit_members) {
    const std::string name(member.name);
    if (const auto rate = config::parse_rate("per-client " + name, params[name]))
      *limits.*member.limit = *rate;
  }
  api.context().ask_workers({.query = {}, .kind = Kind, .client_id = params["clientid"], .limits = limits},
                            now, [done](const std::vector<node::QueryReply>& replies) {
                              const bool found = std::any_of(replies.begin(), replies.end(),
                                                             [](const auto& reply) { return reply.done; });
                              done(found ? Report::one(Json(true)) : Report());
                            });
}

void answer_limited(const Call& call, const Gathered& gathered) {
  for (const auto& [node, report] : gathered.reports) {
    if (!report.rows.empty()) return call.ok();
  }
  if (const Report* failure = gathered.failure()) return call.fail(failure->code, failure->message);
  call.fail(Code::not_online, "not_found");
}

/// DELETE has no body, and so sets no limits.
template <QueryKind Kind>
void limit_client(ApiServer& api, const Call& call) {
  Body body(call.body.get());
  Question question{Kind == QueryKind::set_rates ? "set_rates" : "set_quota"};
  for (const LimitMember& member : limit_members) {
    if (member.kind != Kind || !body.has(member.name)) continue;
    const std::string name(member.name);
    question.params[name] = body.text(name);
    if (const auto value = config::parse_value(config::Type::rate, question.params[name], {}, {}); !value)
      body.fail(Code::bad_parameter, name + ": expected " + value.error().message);
  }
  if (question.params.empty()) body.fail(Code::missing_parameter, "the body must contain at least one limit");
  if (call.body && !body.good()) return call.fail(body.code(), body.problem());
  question.params["clientid"] = call.get("clientid");
  api.ask_all(question, call.now, [call](const Gathered& gathered) { answer_limited(call, gathered); });
}

constexpr Endpoint limit_rows[] = {
    {.method = "POST",
     .path = "/clients/:clientid/ratelimit",
     .name = "set_ratelimit_policy",
     .help = "Override a client's rate limits until it disconnects",
     .run = limit_client<QueryKind::set_rates>,
     .body = "ClientRates"},
    {.method = "DELETE",
     .path = "/clients/:clientid/ratelimit",
     .name = "clean_ratelimit",
     .help = "Reset a client's rate limits to those of its zone",
     .run = limit_client<QueryKind::set_rates>},
    {.method = "POST",
     .path = "/clients/:clientid/quota",
     .name = "set_quota_policy",
     .help = "Override a client's quota until it disconnects",
     .run = limit_client<QueryKind::set_quota>,
     .body = "ClientQuota"},
    {.method = "DELETE",
     .path = "/clients/:clientid/quota",
     .name = "clean_quota",
     .help = "Reset a client's quota to that of its zone",
     .run = limit_client<QueryKind::set_quota>},
};

constexpr Reporter limit_reports[] = {{"set_rates", limit_here<QueryKind::set_rates>},
                                      {"set_quota", limit_here<QueryKind::set_quota>}};

}  // namespace

std::span<const Endpoint> limit_endpoints() {
  return limit_rows;
}

std::span<const Reporter> limit_reporters() {
  return limit_reports;
}

}  // namespace meshmq::rest
