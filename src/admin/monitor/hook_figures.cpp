#include "admin/monitor/hook_figures.hpp"

#include <fmt/format.h>

namespace meshmq::admin {

namespace {

Json hook_metrics_json(const exhook::HookCounters& counters) {
  return Json::object({{"succeed", counters.succeeded},
                       {"failed", counters.failed},
                       {"dropped", counters.dropped},
                       {"unchecked", counters.unchecked},
                       {"rate", counters.rate},
                       {"max_rate", counters.max_rate}});
}

std::string hook_duration(Duration time) {
  return time.count() % 1000 == 0 ? fmt::format("{}s", time.count() / 1000)
                                  : fmt::format("{}ms", time.count());
}

}  // namespace

Counters hook_counters(const exhook::Status& servers) {
  Counters counters;
  for (const exhook::ServerStatus& server : servers) {
    for (const auto& [hook, counted] : server.counters) {
      const std::string prefix = fmt::format("exhook.{}.{}.", server.settings.name, exhook::name_of(hook));
      counters.emplace_back(prefix + "succeed", counted.succeeded);
      counters.emplace_back(prefix + "failed", counted.failed);
      counters.emplace_back(prefix + "dropped", counted.dropped);
      if (hook == exhook::Hook::message_publish)
        counters.emplace_back(prefix + "unchecked", counted.unchecked);
    }
  }
  return counters;
}

Json hook_server_json(const exhook::ServerStatus& server) {
  const exhook::ServerSettings& settings = server.settings;
  const auto hook_json = [&](const auto& entry) {
    const auto& [hook, filters] = entry;
    return Json::object(
        {{"name", exhook::name_of(hook)},
         {"params",
          is_about_message(hook) ? Json::object({{"topics", Json::strings(filters)}}) : Json::object({})},
         {"metrics", hook_metrics_json(server.counters.at(hook))}});
  };
  const bool retries = settings.auto_reconnect != Duration(0);
  return Json::object(
      {{"name", settings.name},
       {"enable", true},
       {"url", settings.url},
       {"request_timeout", hook_duration(settings.timeout)},
       {"failed_action", settings.deny_on_failure ? "deny" : "ignore"},
       {"publish_failed_action", settings.refuse_on_failure ? "refuse" : "ignore"},
       {"auto_reconnect", retries ? Json(hook_duration(settings.auto_reconnect)) : Json(false)},
       {"status", server.up                   ? "connected"
                  : retries || server.version ? "connecting"
                                              : "disconnected"},
       {"version", server.version ? Json(static_cast<int>(*server.version)) : Json()},
       {"error", server.trouble},
       {"metrics", hook_metrics_json(server.total())},
       {"hooks", Json::array(server.hooks, hook_json)}});
}

}  // namespace meshmq::admin
