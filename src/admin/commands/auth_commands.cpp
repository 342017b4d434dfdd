#include "admin/commands/auth_commands.hpp"

#include <fmt/format.h>

#include <fmt/ranges.h>
#include "admin/monitor/backend_metrics.hpp"
#include "admin/operations/acl.hpp"
#include "node/access/access_admin.hpp"

namespace meshmq::admin {

namespace {

constexpr UsageLine auth_usage[] = {
    {"auth status", "Show the authentication and ACL backends, in order"},
    {"auth try <Key>=<Value> ...",
     "Test a login on each backend; keys: username password clientid peerhost zone"},
    {"auth forget username <Username>", "Clear cached results for a username, on all nodes"},
    {"auth forget clientid <ClientId>", "Clear cached results for a client ID, on all nodes"},
    {"auth forget all", "Clear all cached results, on all nodes"},
    {"auth review", "List the clients and subscriptions that are no longer allowed, on all nodes"},
    {"auth preview <Command> ...",
     "Show whom a command would cut off, without running it; the same as `--dry-run` after it"},
    {"auth revoke", "Disconnect those clients and remove those subscriptions, on all nodes"},
};

struct ZoneChain {
  std::vector<std::string> auth_order;
  std::vector<std::string> acl_order;
};

ZoneChain chain_of_zone(node::AuthChain& chain, const broker::Config& zone) {
  ZoneChain names;
  for (const node::AuthMember* member : in_order(chain.members(), zone.auth_order)) {
    if (!zone.bypass_auth && !member->sources.empty()) names.auth_order.push_back(member->name);
  }
  if (!zone.enable_acl) return names;
  for (const node::AuthMember* member : in_order(chain.members(), zone.acl_order))
    names.acl_order.push_back(member->name);
  names.acl_order.emplace_back("file");
  return names;
}

/// All members, also those that the default zone leaves out.
std::vector<node::AuthMember*> members_in_order(Context& context) {
  std::vector<std::string> order = context.control.access().config().broker.auth_order;
  std::erase_if(order, [](const std::string& name) { return name.starts_with('-'); });
  return in_order(context.control.access().chain().members(), order);
}

std::string_view member_state(const node::AuthMember& member) {
  return member.gate && !member.gate->trouble().empty() ? "down" : "up";
}

std::string member_server(const node::AuthMember& member) {
  return member.gate ? member.gate->traits().server : "built in";
}

std::string member_error(const node::AuthMember& member) {
  if (!member.gate) return {};
  const std::string trouble = member.gate->trouble();
  return trouble.empty() ? member.gate->stats().last_error : trouble;
}

std::vector<std::string> member_questions(const node::AuthMember& member) {
  constexpr const char* words[] = {"connect", "superuser", "rules", "topic"};
  if (!member.gate) return {"connect", "rules"};
  std::vector<std::string> questions;
  for (const auto& [about, text] : member.gate->traits().questions)
    questions.emplace_back(words[static_cast<std::size_t>(about)]);
  return questions;
}

Json chain_member_json(const node::AuthMember* member) {
  const node::BackendGate* gate = member->gate.get();
  std::vector<std::pair<std::string, Json>> fields = {
      {"name", member->name},
      {"server", member_server(*member)},
      {"state", member_state(*member)},
      {"on_error", member->on_error == node::OnError::deny ? "deny" : "ignore"},
      {"questions", Json::strings(member_questions(*member))},
      {"pending", gate == nullptr ? 0 : gate->pending()},
      {"cached", gate == nullptr ? 0 : gate->cached()},
      {"last_error", member_error(*member)},
      {"last_error_at", gate == nullptr ? 0 : gate->stats().last_error_at}};
  for (const auto& [name, value] : counters_of(*member)) fields.emplace_back(name, value);
  return Json::object(fields);
}

std::string chain_text(Context& context) {
  node::AccessAdmin& access = context.control.access();
  std::string text;
  for (std::size_t i = 0; i < context.defaults.zone_names.size(); ++i) {
    const broker::Config& zone = access.config().broker.zone(i);
    const ZoneChain names = chain_of_zone(access.chain(), zone);
    text +=
        fmt::format("zone {}: auth_order [{}], acl_order [{}], unknown clients {}\n",
                    context.defaults.zone_names[i], fmt::join(names.auth_order, ", "),
                    fmt::join(names.acl_order, ", "), zone.allow_anonymous ? "are accepted" : "are refused");
  }
  for (const node::AuthMember* member : members_in_order(context)) {
    text += fmt::format("{}: {} ({})\n ", member->name, member_state(*member), member_server(*member));
    for (const auto& [name, value] : counters_of(*member)) text += fmt::format(" {}={}", name, value);
    const std::string error = member_error(*member);
    text += error.empty() ? "\n" : fmt::format("\n  last error: {}\n", error);
  }
  return text;
}

std::optional<broker::Forgetting> whom_to_forget(const Call& call) {
  if (call.is("forget", 1) && call.words[1] == "all") return broker::Forgetting();
  if (!call.is("forget", 2) || call.words[2].empty()) return std::nullopt;
  if (call.words[1] == "username") return broker::Forgetting{.username = call.words[2]};
  if (call.words[1] == "clientid") return broker::Forgetting{.client_id = call.words[2]};
  return std::nullopt;
}

bool run_auth(Context& context, const Call& call) {
  if (call.is("status", 0)) {
    call.answer(chain_text(context), chain_json(context));
  } else if (const auto whom = whom_to_forget(call)) {
    forget_answers(context, call, *whom, {}, "ok\n");
  } else if (call.is("forget-here", 3)) {
    context.control.access().forget({call.words[1], call.words[2], call.words[3] == "rules"}, call.now);
    call.answer("ok\n", Json("ok"));
  } else {
    return review_access(context, call) || try_access(context, call);
  }
  return true;
}

constexpr SecretArguments auth_secrets[] = {{SecretArguments::Kind::password_pair, "try"}};
constexpr Command auth_rows[] = {
    {"auth", auth_usage, run_auth, auth_secrets, "status,review,preview,preview-here,count-here"}};

}  // namespace

Json chain_json(Context& context) {
  node::AccessAdmin& access = context.control.access();
  std::vector<Json> zones;
  for (const std::string& name : context.defaults.zone_names) {
    const broker::Config& zone = access.config().broker.zone(zones.size());
    const ZoneChain names = chain_of_zone(access.chain(), zone);
    zones.push_back(Json::object({{"name", name},
                                  {"allow_anonymous", zone.allow_anonymous},
                                  {"acl_nomatch", zone.acl_nomatch_allow ? "allow" : "deny"},
                                  {"auth_order", Json::strings(names.auth_order)},
                                  {"acl_order", Json::strings(names.acl_order)}}));
  }
  return Json::object({{"node", context.name},
                       {"zones", Json::array(zones)},
                       {"backends", Json::array(members_in_order(context), chain_member_json)}});
}

void forget_answers(Context& context, const Call& call, const broker::Forgetting& what,
                    const std::string& only, const std::string& text) {
  clear_access_cache(context, what, only, call.now, [call, text](const Result<void>& done) {
    done ? call.answer(text, Json("ok")) : call.refuse(done.error().message);
  });
}

std::span<const Command> auth_commands() {
  return auth_rows;
}

}  // namespace meshmq::admin
