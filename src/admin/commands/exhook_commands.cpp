#include "admin/commands/command.hpp"
#include "admin/context/row.hpp"
#include "admin/monitor/hook_figures.hpp"

namespace meshmq::admin {

namespace {

constexpr UsageLine exhook_usage[] = {
    {"exhook server list", "List this node's hook servers and their hooks"},
    {"exhook stats", "Show the number of calls for each server and hook"},
};

void list_hook_servers(const exhook::Status& servers, const Call& call) {
  std::string text;
  for (const exhook::ServerStatus& server : servers) {
    std::string hooks;
    for (const auto& entry : server.hooks)
      hooks.append(hooks.empty() ? "" : ",").append(exhook::name_of(entry.first));
    text += format_row("Server(name={}, url={}, active={}, hooks=[{}]{})\n", server.settings.name,
                       server.settings.url, server.up, hooks,
                       server.trouble.empty() ? "" : ", error=" + server.trouble);
  }
  call.answer(text, Json::array(servers, hook_server_json));
}

bool run_exhook(Context& context, const Call& call) {
  if (call.is("server", 1) && call.words[1] == "list") {
    list_hook_servers(context.hook_servers, call);
  } else if (call.is("stats", 0)) {
    const Counters counters = hook_counters(context.hook_servers);
    call.answer(format_counters(counters), counters_json(counters));
  } else {
    return false;
  }
  return true;
}

constexpr Command exhook_rows[] = {{"exhook", exhook_usage, run_exhook, {}, "server list,stats"}};

}  // namespace

std::span<const Command> exhook_commands() {
  return exhook_rows;
}

}  // namespace meshmq::admin
