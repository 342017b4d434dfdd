// One node's part of `trace explain`.

#include <fmt/format.h>

#include <algorithm>

#include "admin/commands/command.hpp"
#include "admin/commands/explain.hpp"
#include "admin/commands/explain_steps.hpp"
#include "admin/context/node_listings.hpp"

namespace meshmq::admin {

namespace {

using Steps = std::vector<broker::ExplainStep>;

std::optional<mqtt::QoS> qos_of(const std::string& word) {
  if (word.size() != 1 || word[0] < '0' || word[0] > '2') return std::nullopt;
  return static_cast<mqtt::QoS>(word[0] - '0');
}

/// The steps of a worker that reports a failure, otherwise those of the first that reports any.
const Steps* worst(const std::vector<node::QueryReply>& replies) {
  const Steps* result = nullptr;
  for (const node::QueryReply& reply : replies) {
    const bool bad = std::any_of(reply.steps.begin(), reply.steps.end(), [](const auto& s) { return !s.ok; });
    if (!reply.steps.empty() && (result == nullptr || bad)) result = &reply.steps;
  }
  return result;
}

void answer(const Call& call, const Steps& steps) {
  call.answer(encode_steps(steps), Json("ok"));
}

/// `explain-publish <Topic> <QoS> <Publisher>`: the last step is the topic that is routed.
void explain_publish(Context& context, const Call& call, node::Query query) {
  query.kind = node::QueryKind::explain_publish;
  context.ask_workers(std::move(query), call.now, [call](const std::vector<node::QueryReply>& replies) {
    // Only the publisher's worker knows its ACL; the others reply for a generic client.
    const node::QueryReply* best = nullptr;
    for (const node::QueryReply& reply : replies) {
      if (best == nullptr || reply.done) best = &reply;
    }
    answer(call, best == nullptr ? Steps() : best->steps);
  });
}

Steps routes_to(const node::MatchedRoutes& matched, const std::string& topic, const std::string& to,
                mqtt::QoS qos) {
  Steps steps;
  for (const node::Route& route : matched.routes) {
    if (route.node == to)
      steps.push_back({"route", true, fmt::format("'{}' is routed to {}", route.filter, to)});
  }
  for (const node::GroupRoute& group : matched.groups) {
    if (group.node != to) continue;
    steps.push_back({"route", true,
                     fmt::format("'{}' has {} of {} members online on {}", group.group, group.online,
                                 group.members, to)});
  }
  for (const node::Route& route : matched.away) {
    if (route.node != to) continue;
    const bool kept = qos != mqtt::QoS::at_most_once;
    steps.push_back({"route", kept,
                     fmt::format("'{}' is routed to {}, which is unreachable: {}", route.filter, to,
                                 kept ? "the message is buffered (cluster.forward_keep)"
                                      : "QoS 0 messages are dropped")});
  }
  if (steps.empty()) {
    steps.push_back({"route", false,
                     fmt::format("no route for '{}' to {}: that node has no matching subscription, or the "
                                 "route has not been replicated yet (cluster verify; cluster.suback_wait)",
                                 topic, to)});
  }
  return steps;
}

void explain_link(Context& context, const Call& call, const std::string& to, Steps steps, Now now) {
  const node::ClusterStatus status = context.control.status();
  if (!status.partitions.empty())
    steps.push_back({"cluster", true, "the cluster is partitioned: see `cluster status` (cluster.autoheal)"});
  if (to == context.name) return answer(call, steps);
  node::Query query;
  query.kind = node::QueryKind::explain_link;
  query.node = to;
  context.ask_workers(std::move(query), now,
                      [call, steps = std::move(steps)](const std::vector<node::QueryReply>& replies) mutable {
                        if (const Steps* link = worst(replies))
                          steps.insert(steps.end(), link->begin(), link->end());
                        answer(call, steps);
                      });
}

/// `explain-way <Node> <Topic> <QoS>`: the route from this node to the client's node.
void explain_way(Context& context, const Call& call, const std::string& to, const std::string& topic,
                 mqtt::QoS qos) {
  find_routes(context, topic, call.caller_gone,
              [=, &context](const Result<node::MatchedRoutes>& routes, Now now) {
                if (!routes) return call.refuse(routes.error().message);
                explain_link(context, call, to, routes_to(*routes, topic, to, qos), now);
              });
}

/// `explain-delivery <ClientId> <Topic> <QoS> <Publisher>`: nothing if there is no session here.
void explain_delivery(Context& context, const Call& call, node::Query query) {
  query.kind = node::QueryKind::explain_delivery;
  context.ask_workers(std::move(query), call.now, [call](const std::vector<node::QueryReply>& replies) {
    const Steps* steps = worst(replies);
    answer(call, steps == nullptr ? Steps() : *steps);
  });
}

}  // namespace

std::string encode_steps(const Steps& steps) {
  std::string text;
  for (const broker::ExplainStep& step : steps) {
    std::string one_line = step.text;
    std::replace(one_line.begin(), one_line.end(), '\n', ' ');
    text += fmt::format("{} {}: {}\n", step.ok ? '+' : '-', step.step, one_line);
  }
  return text;
}

Steps decode_steps(std::string_view text) {
  Steps steps;
  while (!text.empty()) {
    const std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    if (line.size() < 2) continue;
    const std::size_t end = line.find(": ", 2);
    if (end == std::string_view::npos) continue;
    steps.push_back(
        {std::string(line.substr(2, end - 2)), line[0] == '+', std::string(line.substr(end + 2))});
  }
  return steps;
}

bool explain_part(Context& context, const Call& call) {
  node::Query query;
  if (call.is("explain-publish", 3)) {
    const auto qos = qos_of(call.words[2]);
    if (!qos) return false;
    query.filter = call.words[1];
    query.qos = *qos;
    query.publisher = call.words[3];
    explain_publish(context, call, std::move(query));
  } else if (call.is("explain-way", 3)) {
    const auto qos = qos_of(call.words[3]);
    if (!qos) return false;
    explain_way(context, call, call.words[1], call.words[2], *qos);
  } else if (call.is("explain-delivery", 4)) {
    const auto qos = qos_of(call.words[3]);
    if (!qos) return false;
    query.client_id = call.words[1];
    query.filter = call.words[2];
    query.qos = *qos;
    query.publisher = call.words[4];
    explain_delivery(context, call, std::move(query));
  } else {
    return false;
  }
  return true;
}

}  // namespace meshmq::admin
