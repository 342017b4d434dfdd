// `routes match`: how a message would travel.

#include <fmt/format.h>

#include <set>
#include <string>
#include <utility>

#include "admin/commands/command.hpp"
#include "admin/commands/every_node.hpp"
#include "admin/context/node_listings.hpp"
#include "admin/context/row.hpp"
#include "topic/filter.hpp"

namespace meshmq::admin {

namespace {

struct Match {
  const node::MatchedRoutes& routes;
  const AnswersByNode& subscribers;
};

std::string trimmed(std::string text) {
  while (text.ends_with('\n')) text.pop_back();
  return text;
}

std::string indented(const std::string& text) {
  std::string result;
  for (std::size_t begin = 0; begin < text.size();) {
    const std::size_t end = std::min(text.find('\n', begin), text.size());
    result.append("  ").append(text, begin, end - begin).append("\n");
    begin = end + 1;
  }
  return result;
}

std::string describe(const Match& match) {
  std::string text;
  for (const auto& route : match.routes.routes) text += format_row("{} -> {}\n", route.filter, route.node);
  for (const auto& group : match.routes.groups) {
    text += format_row("{} -> {} ({} of {} members online), one member of the group\n", group.group,
                       group.node, group.online, group.members);
  }
  for (const auto& route : match.routes.away) {
    text +=
        format_row("{} -> {} (unreachable; QoS 1 and 2 messages are buffered)\n", route.filter, route.node);
  }
  if (text.empty()) return "No matching subscriptions.\n";
  for (const auto& [node, answer] : match.subscribers) {
    text += fmt::format("{}:\n{}", node, indented(answer ? answer->text : answer.error().message));
  }
  return text;
}

Json to_json(const Match& match) {
  const auto route = [](const node::Route& item) {
    return Json::object({{"topic", item.filter}, {"node", item.node}});
  };
  std::vector<std::pair<std::string, Json>> subscribers;
  for (const auto& [node, answer] : match.subscribers) {
    subscribers.emplace_back(
        node, answer && answer->outcome == Outcome::done
                  ? Json::raw(trimmed(answer->text))
                  : Json::object({{"error", answer ? trimmed(answer->text) : answer.error().message}}));
  }
  const auto group = [](const node::GroupRoute& item) {
    return Json::object(
        {{"group", item.group}, {"node", item.node}, {"online", item.online}, {"members", item.members}});
  };
  return Json::object({{"routes", Json::array(match.routes.routes, route)},
                       {"groups", Json::array(match.routes.groups, group)},
                       {"away", Json::array(match.routes.away, route)},
                       {"subscribers", Json::object(subscribers)}});
}

void ask_for_subscribers(Context& context, const Call& call, const node::MatchedRoutes& routes, Now now) {
  std::set<std::string> nodes;
  for (const auto& route : routes.routes) nodes.insert(route.node);
  for (const auto& group : routes.groups) nodes.insert(group.node);
  const RemoteCommand question{{"subscriptions", "match", call.words[1]}, {call.json, call.caller_gone}};
  run_on_nodes(context, {nodes.begin(), nodes.end()}, question, now,
               [call, routes](const AnswersByNode& answers) {
                 const Match match{routes, answers};
                 call.answer(describe(match), to_json(match));
               });
}

}  // namespace

void match_routes(Context& context, const Call& call) {
  const std::string& topic = call.words[1];
  if (!topic::is_valid_name(topic)) return call.refuse("Invalid topic name: " + topic);
  find_routes(context, topic, call.caller_gone,
              [&context, call](const Result<node::MatchedRoutes>& routes, Now now) {
                if (!routes) return call.refuse(routes.error().message);
                ask_for_subscribers(context, call, *routes, now);
              });
}

}  // namespace meshmq::admin
