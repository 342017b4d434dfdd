#include "rule/catalog/older_versions.hpp"

#include <algorithm>
#include <span>
#include <string_view>

#include "json/json.hpp"
#include "rule/contract/value.hpp"

namespace meshmq::rule {

namespace {

constexpr std::string_view types_of_0_2[] = {
    "backend_mysql", "backend_pgsql", "backend_redis", "bridge_kafka", "bridge_mqtt", "influxdb", "web_hook"};
constexpr std::string_view settings_after_0_2[] = {"reject_after", "max_dead_letter_bytes",
                                                   "dead_letter_overflow", "ordering_key", "escape_json"};
constexpr std::string_view settings_after_0_3[] = {"srv_record", "write_concern", "native_dates",
                                                   "literal_payloads"};
constexpr std::string_view settings_after_0_4[] = {"give_up_after", "wait_replicas", "park_over_quota",
                                                   "batch_retries", "retry_after_scope"};

std::string newer_setting_in(const std::string& json, std::span<const std::string_view> newer) {
  const Value settings = json::parse_json(json).value_or(Value());
  for (const std::string_view name : newer) {
    if (settings.find(name) != nullptr) return std::string(name);
  }
  return {};
}

std::string newer_setting_of(const std::vector<Action>& actions) {
  for (const Action& action : actions) {
    if (std::string name = newer_setting_in(action.params, settings_after_0_2); !name.empty()) return name;
    if (std::string name = newer_setting_of(action.fallbacks); !name.empty()) return name;
  }
  return {};
}

}  // namespace

std::string unknown_to_0_2(const Resource& resource) {
  return std::ranges::count(types_of_0_2, resource.type) == 0
             ? resource.type
             : newer_setting_in(resource.config, settings_after_0_2);
}

std::string unknown_to_0_2(const SharedAction& shared) {
  return newer_setting_of({shared.action});
}

std::string unknown_to_0_2(const Rule& rule) {
  return newer_setting_of(rule.actions);
}

std::string unknown_to_0_3(const Resource& resource) {
  return newer_setting_in(resource.config, settings_after_0_3);
}

std::string unknown_to_0_4(const Resource& resource) {
  return newer_setting_in(resource.config, settings_after_0_4);
}

}  // namespace meshmq::rule
