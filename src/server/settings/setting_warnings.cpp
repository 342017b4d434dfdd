#include "server/settings/setting_warnings.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "config/anonymous.hpp"
#include "config/schema/secrecy.hpp"
#include "server/settings/acl_source.hpp"

namespace meshmq::server {

namespace {

bool decides_every_request(const broker::AclRule& rule) {
  return rule.everywhere && rule.who.kind == broker::AclWho::Kind::everybody &&
         rule.action == broker::AclAction::pubsub && rule.qos == broker::every_qos &&
         !rule.retain.has_value();
}

std::vector<std::string> acl_file_warnings(const config::Config& config) {
  if (!config.access.acl_file_enabled) return {"enable_acl_file = off ignores the rules of acl_file"};
  std::vector<std::string> warnings;
  if (const access::AclFile file = read_acl(effective_acl(config.access)); file.errors.empty()) {
    if (std::string warning = ineffective_rules(*file.rules); !warning.empty())
      warnings.push_back(std::move(warning));
  }
  for (const config::Listener& listener : config.listeners) {
    if (const broker::Config& zone = config.node.broker.zone(listener.zone_index); !zone.enable_acl)
      warnings.push_back(
          fmt::format("enable_acl = off ignores all ACL rules (zone {})", zone.configured_zone()));
  }
  return warnings;
}

void add_zone_overrides(const config::Loaded& loaded, const std::string& key, const std::string& value,
                        std::vector<std::string>& warnings) {
  for (const std::string& zone : loaded.config.zone_names) {
    const auto own = loaded.merged.settings.find(fmt::format("zone.{}.{}", zone, key));
    if (own == loaded.merged.settings.end() || value.empty() || own->second.value == value) continue;
    warnings.push_back(fmt::format("{} ({}) overrides {} in its zone", own->first, own->second.origin, key));
  }
}

/// An unset shell variable gives an empty value, which can bring back a password that was replaced.
void add_restored_secret(const config::Merged& merged, const std::string& key,
                         std::vector<std::string>& warnings) {
  const auto restored = merged.settings.find(key);
  if (restored == merged.settings.end() || restored->second.value.empty() || !config::is_secret(key)) return;
  warnings.push_back(fmt::format("{} was unset, so its value from {} applies", key, restored->second.origin));
}

}  // namespace

std::string ineffective_rules(const broker::AclRules& rules) {
  if (rules.empty())
    return "acl_file has no rules, so it denies nothing; acl_require_rules = on refuses such an ACL";
  const auto last = std::ranges::find_if(rules, decides_every_request);
  // Rules for receiving are a list of their own.
  if (std::count_if(last, rules.end(), [](const broker::AclRule& rule) {
        return rule.speaks_of(broker::AclAction::pubsub);
      }) <= 1)
    return {};
  return fmt::format(
      "rule {} of acl_file, {{{}, all}}, matches everything, so the rules after it never apply",
      last - rules.begin() + 1, last->allow ? "allow" : "deny");
}

std::vector<std::string> setting_warnings(const config::Config& before, const config::Loaded& after,
                                          const admin::ConfigValues& values) {
  std::vector<std::string> warnings;
  if (!after.errors.empty()) return warnings;
  if (std::ranges::count(values, "acl_file", &admin::ConfigValues::value_type::first) > 0)
    warnings = acl_file_warnings(after.config);
  for (const auto& [key, value] : values) {
    add_zone_overrides(after, key, value, warnings);
    if (value.empty()) add_restored_secret(after.merged, key, warnings);
  }
  if (const auto open = config::anonymous_access(after.config);
      open && open != config::anonymous_access(before))
    warnings.push_back("with allow_anonymous = true, " + open->message);
  return warnings;
}

std::vector<std::string> acl_reload_warnings(const config::Config& config, const config::Merged& merged) {
  std::vector<std::string> warnings = acl_file_warnings(config);
  const std::string& value = config.access.acl_file;
  if (const auto by = merged.overridden.find("acl_file"); by != merged.overridden.end()) {
    warnings.push_back("the configured acl_file was not read: " + by->second.describe("acl_file"));
  } else if (value.empty()) {
    warnings.emplace_back("no file was read: acl_file is not set");
  } else if (!access::is_acl_path(value)) {
    warnings.emplace_back(
        "no file was read: the value of acl_file is not a path; `conf acl` shows the rules");
  } else if (acl_file_or_copy(config.access) != value) {
    warnings.push_back(fmt::format("acl_file {} does not exist, so the cluster's copy applies", value));
  }
  return warnings;
}

}  // namespace meshmq::server
