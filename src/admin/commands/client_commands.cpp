
#include <iterator>

#include "admin/commands/command.hpp"
#include "admin/commands/connection_history.hpp"
#include "admin/commands/listing.hpp"
#include "admin/commands/refusals.hpp"
#include "admin/context/node_listings.hpp"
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
    {"clients refusals [<ClientId>]",
     "List recent denials, failed logins, drops and disconnects on all nodes"},
    {"clients history <ClientId>", "List a client's recent connections on all nodes, and why each ended"},
    {"clients peek <ClientId> [<Count> [<Page>]]", "List the messages that wait for a client, on any node"},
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

Result<std::string> format_one_client(const Clients& found, bool json) {
  if (found.empty()) return fail(Errc::not_found, not_found);
  return json ? client_json(found.front()).text() + "\n" : format_client(found.front());
}

Json subscription_json(const broker::SubscriptionInfo& s) {
  return Json::object({{"clientid", s.client_id}, {"topic", s.filter}, {"qos", static_cast<int>(s.qos)}});
}

std::string_view without_group(const broker::SubscriptionInfo& s) {
  const auto shared = topic::parse_shared(s.filter);
  return shared ? shared->filter : std::string_view(s.filter);
}

/// As EMQ X prints it: without the group. JSON has it.
std::string subscription_line(const broker::SubscriptionInfo& s) {
  return format_row("{} -> {}\n", s.client_id, without_group(s));
}

Result<std::string> format_client_subscriptions(const Subscriptions& found, bool json) {
  if (found.empty()) return fail(Errc::not_found, not_found);
  return format_rows(found, json, subscription_line, subscription_json);
}

/// Scripts rely on `show` searching only this node, so the client's node is named on standard error.
Call with_location_hint(const Context& context, Call call, std::string_view command) {
  const std::string node = context.control.session_holder(call.words[1]);
  if (node.empty()) return call;
  const std::string hint =
      format_row("'{}' is on {}. `meshmq_ctl --table {} show <ClientId>` searches all nodes.\n",
                 call.words[1], node, command);
  call.done = [hint, done = std::move(call.done)](Answer answer) {
    if (answer.outcome == Outcome::refused) answer.notice = hint;
    done(std::move(answer));
  };
  return call;
}

bool run_clients(Context& context, const Call& call) {
  if (call.is("list", 0)) {
    answer_listing(context, call, client_listing(context), format_client, client_json);
  } else if (call.is("show", 1)) {
    answer_formatted(context, with_location_hint(context, call, "clients"),
                     client_listing(context, call.words[1]), format_one_client);
  } else if (call.is("peek", 1) || call.is("peek", 2) || call.is("peek", 3)) {
    peek_client(context, call);
  } else if (call.is("kick", 1)) {
    kick_client(context, call.words[1], call.now,
                [call](bool found) { found ? call.answer("ok\n", Json("ok")) : call.refuse(not_found); });
  } else {
    return run_refusals(context, call) || run_connection_history(context, call);
  }
  return true;
}

/// Clients, each with its filters as subscribed.
void answer_matching(Context& context, const Call& call, const std::string& topic) {
  const auto matches = [topic](const broker::SubscriptionInfo& s) {
    return topic::matches(without_group(s), topic);
  };
  const auto line = [](const broker::SubscriptionInfo& s) {
    return format_row("{} -> {} qos={}\n", s.client_id, s.filter, static_cast<int>(s.qos));
  };
  answer_listing(context, call, subscription_listing(context, {}, matches), line, subscription_json);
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
    answer_matching(context, call, call.words[1]);
  } else if (call.is("show", 1)) {
    answer_formatted(context, with_location_hint(context, call, "subscriptions"),
                     subscription_listing(context, call.words[1]), format_client_subscriptions);
  } else if (call.is("list", 0)) {
    answer_listing(context, call, subscription_listing(context), subscription_line, subscription_json);
  } else {
    return false;
  }
  return true;
}

constexpr Command client_rows[] = {
    {"clients",
     clients_usage,
     run_clients,
     {},
     "list,show,refusals,local-refusals,history,local-history,peek"},
    {"subscriptions", subscriptions_usage, run_subscriptions, {}, "list,show,match"},
};

}  // namespace

std::span<const Command> client_commands() {
  return client_rows;
}

}  // namespace meshmq::admin
