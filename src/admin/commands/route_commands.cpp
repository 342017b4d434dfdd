#include <fmt/format.h>

#include <algorithm>

#include "admin/commands/command.hpp"
#include "admin/commands/listing.hpp"
#include "admin/context/node_listings.hpp"
#include "admin/context/row.hpp"
#include "admin/operations/messages.hpp"
#include "mqtt/message.hpp"
#include "node/retained_and_delayed.hpp"

namespace meshmq::admin {

namespace {

constexpr UsageLine routes_usage[] = {
    {"routes list", "List all routes"},
    {"routes show <Topic>", "Show a route"},
    {"routes match <Topic>", "Show the nodes and subscribers that a topic is routed to"},
};
constexpr UsageLine topics_usage[] = {{"topics list", "List all routed topics and filters"}};
constexpr UsageLine trie_usage[] = {{"trie list", "List all wildcard filters"}};
constexpr UsageLine retainer_usage[] = {
    {"retainer info", "Show the count of retained messages"},
    {"retainer topics", "Show all topics of retained messages"},
    {"retainer clean", "Clean all retained messages"},
    {"retainer clean <Topic>", "Clean retained messages by the specified topic filter"},
};

std::string format_routes(const std::vector<node::Route>& routes, bool json) {
  return format_rows(
      routes, json,
      [](const node::Route& route) { return format_row("{} -> {}\n", route.filter, route.node); },
      [](const node::Route& route) {
        return Json::object({{"topic", route.filter}, {"node", route.node}});
      });
}

std::string format_filters(std::vector<node::Route> routes, bool json) {
  const auto same = [](const node::Route& a, const node::Route& b) { return a.filter == b.filter; };
  routes.erase(std::unique(routes.begin(), routes.end(), same), routes.end());
  return format_rows(
      routes, json, [](const node::Route& route) { return printable(route.filter) + "\n"; },
      [](const node::Route& route) { return Json(route.filter); });
}

bool run_routes(Context& context, const Call& call) {
  if (call.is("match", 1)) {
    match_routes(context, call);
  } else if (call.is("show", 1)) {
    call.done({Outcome::done, format_routes(context.control.listing().routes_of(call.words[1]), call.json)});
  } else if (call.is("list", 0)) {
    answer_formatted(context, call, route_listing(context), format_routes);
  } else {
    return false;
  }
  return true;
}

bool run_topics(Context& context, const Call& call) {
  if (!call.is("list", 0)) return false;
  answer_formatted(context, call, route_listing(context), format_filters);
  return true;
}

bool run_trie(Context& context, const Call& call) {
  if (!call.is("list", 0)) return false;
  answer_formatted(context, call, route_listing(context, topic::has_wildcard), format_filters);
  return true;
}

void clean_retainer(Context& context, const Call& call, const std::string& filter) {
  clean_retained(context, filter, [call](const Result<std::size_t>& count) {
    if (!count) return call.refuse(count.error().message);
    call.answer(fmt::format("Cleaned {} retained messages\n", *count), Json::object({{"cleaned", *count}}));
  });
}

bool run_retainer(Context& context, const Call& call) {
  if (call.is("info", 0)) {
    const std::size_t count = context.control.stats().retained;
    call.answer(fmt::format("retained/total: {}\n", count), Json::object({{"retained", count}}));
  } else if (call.is("topics", 0)) {
    answer_names(context, call, context.control.messages().retained_store().scan("#"),
                 [](const mqtt::MessagePtr& message) { return message->topic(); });
  } else if (call.is("clean", 0) || call.is("clean", 1)) {
    clean_retainer(context, call, call.words.size() == 2 ? call.words[1] : "#");
  } else {
    return false;
  }
  return true;
}

constexpr Command route_rows[] = {
    {"routes", routes_usage, run_routes, {}, "list,show,match"},
    {"topics", topics_usage, run_topics, {}, "list"},
    {"trie", trie_usage, run_trie, {}, "list"},
    {"retainer", retainer_usage, run_retainer, {}, "info,topics"},
};

}  // namespace

std::span<const Command> route_commands() {
  return route_rows;
}

}  // namespace meshmq::admin
