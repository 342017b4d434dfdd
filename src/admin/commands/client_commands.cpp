#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <tuple>

#include "admin/commands/command.hpp"
#include "admin/context/row.hpp"
#include "admin/operations/clients.hpp"
#include "topic/filter.hpp"
#include "topic/shared_filter.hpp"

namespace meshmq::admin {

namespace {

constexpr UsageLine clients_usage[] = {
    {"clients list", "List all clients"},
    {"clients show <ClientId>", "Show a client"},
    {"clients kick <ClientId>", "Kick out a client"},
};

constexpr UsageLine subscriptions_usage[] = {
    {"subscriptions list", "List all subscriptions"},
    {"subscriptions show <ClientId>", "Show subscriptions of a client"},
    {"subscriptions add <ClientId> <Topic> <QoS>", "Add a static subscription manually"},
    {"subscriptions del <ClientId> <Topic>", "Delete a static subscription manually"},
    {"subscriptions match <Topic>", "List this node's subscriptions that match a topic"},
};

constexpr const char* not_found = "Not Found.";

using Clients = std::vector<broker::ClientInfo>;
using Subscriptions = std::vector<broker::SubscriptionInfo>;

Clients clients_of(std::vector<node::QueryReply>& replies) {
  Clients all;
  for (node::QueryReply& reply : replies)
    std::move(reply.clients.begin(), reply.clients.end(), std::back_inserter(all));
  std::sort(all.begin(), all.end(), [](const auto& a, const auto& b) { return a.client_id < b.client_id; });
  return all;
}

Subscriptions subscriptions_of(std::vector<node::QueryReply>& replies) {
  Subscriptions all;
  for (node::QueryReply& reply : replies) {
    std::move(reply.subscriptions.begin(), reply.subscriptions.end(), std::back_inserter(all));
  }
  std::sort(all.begin(), all.end(), [](const auto& a, const auto& b) {
    return std::tie(a.client_id, a.filter) < std::tie(b.client_id, b.filter);
  });
  return all;
}

void answer_clients(const Call& call, const Clients& clients) {
  std::string text;
  for (const broker::ClientInfo& client : clients) text += format_client(client);
  call.answer(text, Json::array(clients, client_json));
}

Json subscription_json(const broker::SubscriptionInfo& s) {
  return Json::object({{"clientid", s.client_id}, {"topic", s.filter}, {"qos", static_cast<int>(s.qos)}});
}

void answer_subscriptions(const Call& call, const Subscriptions& subscriptions) {
  std::string text;
  for (const auto& s : subscriptions) {
    // As EMQ X prints it: without the group. JSON has it.
    const auto shared = topic::parse_shared(s.filter);
    text += format_row("{} -> {}\n", s.client_id, shared ? shared->filter : std::string_view(s.filter));
  }
  call.answer(text, Json::array(subscriptions, subscription_json));
}

bool run_clients(Context& context, const Call& call) {
  if (call.is("list", 0)) {
    context.query(node::QueryKind::clients, {}, call.now, [call](std::vector<node::QueryReply> replies) {
      answer_clients(call, clients_of(replies));
    });
  } else if (call.is("show", 1)) {
    context.query(
        node::QueryKind::clients, call.words[1], call.now, [call](std::vector<node::QueryReply> replies) {
          Clients found = clients_of(replies);
          std::erase_if(found, [&](const auto& client) { return client.client_id != call.words[1]; });
          if (found.empty()) return call.refuse(not_found);
          call.answer(format_client(found.front()), client_json(found.front()));
        });
  } else if (call.is("kick", 1)) {
    kick_client(context, call.words[1], call.now,
                [call](bool found) { found ? call.answer("ok\n", Json("ok")) : call.refuse(not_found); });
  } else {
    return false;
  }
  return true;
}

/// Clients, each with its filters as subscribed.
void answer_matching(const Call& call, const std::string& topic, Subscriptions found) {
  std::erase_if(found, [&](const broker::SubscriptionInfo& s) {
    const auto shared = topic::parse_shared(s.filter);
    return !topic::matches(shared ? shared->filter : s.filter, topic);
  });
  std::string text;
  for (const auto& s : found) {
    text += format_row("{} -> {} qos={}\n", s.client_id, s.filter, static_cast<int>(s.qos));
  }
  call.answer(text, Json::array(found, subscription_json));
}

/// For a client that is connected to this node.
void add_or_delete_subscription(Context& context, const Call& call) {
  const bool add = call.words[0] == "add";
  if (add && call.words[3] != "0" && call.words[3] != "1" && call.words[3] != "2")
    return call.refuse("QoS should be 0, 1, 2");
  SubscriptionChange change{.subscribe = add, .client_id = call.words[1], .filter = call.words[2]};
  if (add) change.qos = static_cast<mqtt::QoS>(call.words[3][0] - '0');
  change_subscription(context, change, call.now, [call](const Checked<void>& done) { call.report(done); });
}

bool run_subscriptions(Context& context, const Call& call) {
  if (call.is("add", 3) || call.is("del", 2)) {
    add_or_delete_subscription(context, call);
    return true;
  }
  if (call.is("match", 1)) {
    if (!topic::is_valid_name(call.words[1])) {
      call.refuse("Invalid topic name: " + call.words[1]);
      return true;
    }
    context.query(node::QueryKind::subscriptions, {}, call.now,
                  [call](std::vector<node::QueryReply> replies) {
                    answer_matching(call, call.words[1], subscriptions_of(replies));
                  });
    return true;
  }
  const bool show = call.is("show", 1);
  if (!show && !call.is("list", 0)) return false;
  context.query(node::QueryKind::subscriptions, show ? call.words[1] : std::string(), call.now,
                [call, show](std::vector<node::QueryReply> replies) {
                  Subscriptions found = subscriptions_of(replies);
                  if (show) std::erase_if(found, [&](const auto& s) { return s.client_id != call.words[1]; });
                  if (show && found.empty()) return call.refuse(not_found);
                  answer_subscriptions(call, found);
                });
  return true;
}

constexpr Command client_rows[] = {
    {"clients", clients_usage, run_clients, {}, "list,show"},
    {"subscriptions", subscriptions_usage, run_subscriptions, {}, "list,show,match"},
};

}  // namespace

std::span<const Command> client_commands() {
  return client_rows;
}

}  // namespace meshmq::admin
