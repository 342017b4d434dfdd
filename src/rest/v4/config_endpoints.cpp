// The configuration of this node, and changes of it here or everywhere.

#include <algorithm>

#include "admin/context/configuration.hpp"
#include "rest/contract/body.hpp"
#include "rest/server/api_server.hpp"
#include "rest/server/redaction.hpp"
#include "rest/v4/config_values.hpp"

namespace meshmq::rest {

namespace {

/// nullptr: it has been told that there is none.
admin::Configuration* configuration(ApiServer& api, const Call& call) {
  admin::Configuration* found = api.context().configuration;
  if (found == nullptr) call.fail(Code::unknown, "this node has no configuration");
  return found;
}

/// Secret keys are already hidden from everybody.
std::vector<admin::ConfigEntry> entries_for(const Call& call, const admin::Configuration& all) {
  auto entries = all.entries();
  if (call.all_rights) return entries;
  for (admin::ConfigEntry& entry : entries) {
    for (std::string* value : {&entry.value, &entry.pending}) {
      if (is_hidden_from_viewers(entry, *value)) *value = redacted;
    }
  }
  return entries;
}

void list_settings(ApiServer& api, const Call& call) {
  const auto* all = configuration(api, call);
  if (all == nullptr) return;
  auto entries = entries_for(call, *all);
  const std::string_view prefix_parameter = call.get("_prefix");
  std::erase_if(entries,
                [&](const admin::ConfigEntry& entry) { return !entry.key.starts_with(prefix_parameter); });
  call.ok(Json::array(entries, admin::entry_json));
}

void look_up_setting(ApiServer& api, const Call& call) {
  const auto* all = configuration(api, call);
  if (all == nullptr) return;
  const auto entries = entries_for(call, *all);
  const auto entry = std::find_if(entries.begin(), entries.end(),
                                  [&](const admin::ConfigEntry& one) { return one.key == call.get("key"); });
  if (entry != entries.end()) return call.ok(admin::entry_json(*entry));
  const std::string key(call.get("key"));
  call.fail(Code::bad_parameter, "unknown key " + key + all->hint(key), 404);
}

void change(ApiServer& api, const Call& call) {
  if (configuration(api, call) == nullptr) return;
  Body body(call.body.get());
  const bool cluster = body.boolean("cluster", false);
  const admin::ConfigValues values = config_values_of(body);
  if (!body.good()) return call.fail(body.code(), body.problem());
  admin::change_config(
      api.context(), values, cluster, call.now,
      [call](const std::vector<admin::ConfigChange>& changes) { call.ok(admin::changes_json(changes)); });
}

void reload(ApiServer& api, const Call& call) {
  auto* all = configuration(api, call);
  if (all != nullptr) call.ok(admin::changes_json(all->reload()));
}

constexpr Parameter prefix_parameter[] = {{"_prefix", "string", "Filter by key prefix"}};

constexpr Endpoint config_rows[] = {
    {.method = "GET",
     .path = "/configs",
     .name = "list_configs",
     .help = "List the configuration keys with their values on this node",
     .run = list_settings,
     .data = "[ConfigEntry]",
     .query = prefix_parameter},
    {.method = "GET",
     .path = "/configs/:key",
     .name = "get_config",
     .help = "Get a configuration key",
     .run = look_up_setting,
     .data = "ConfigEntry"},
    {.method = "PUT",
     .path = "/configs",
     .name = "set_configs",
     .help = "Set keys atomically, on this node or on all nodes",
     .run = change,
     .data = "[ConfigChange]",
     .body = "ConfigChanges"},
    {.method = "POST",
     .path = "/configs/reload",
     .name = "reload_configs",
     .help = "Reload this node's configuration file",
     .run = reload,
     .data = "[ConfigChange]"},
};

}  // namespace

std::span<const Endpoint> config_endpoints() {
  return config_rows;
}

}  // namespace meshmq::rest
