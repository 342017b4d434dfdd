#include "server/upgrade/downgrade.hpp"

#include <fmt/format.h>

#include "access/client_attributes.hpp"
#include "config/schema/schema.hpp"
#include "node/access/inline_acl.hpp"

namespace meshmq::server {

namespace {

/// The list of a release does not describe free text.
bool is_text_after_0_2(const config::Setting& setting) {
  if (setting.key.starts_with("client_attrs.")) return !access::is_sql_attribute(setting.value);
  return setting.key.starts_with("auth.") && setting.value.find("${cert_pem}") != std::string::npos;
}

bool is_text_after_0_3(const config::Setting& setting) {
  if (setting.key == "acl_file") return setting.value.starts_with(node::inline_acl_prefix);
  if (setting.key.ends_with(".pubkey")) return setting.value.find("\\n") != std::string::npos;
  return setting.key.ends_with("acl_order") && setting.value.find("-mnesia") != std::string::npos;
}

/// The earlier release reads neither our defaults nor the pins, and ignores the same foreign keys.
bool is_read_after_downgrade(const config::Setting& setting) {
  return !config::is_default_origin(setting.origin) && setting.origin != config::pin_origin &&
         setting.key != config::Saved::acl_copy_key && config::find_key(setting.key) != nullptr;
}

}  // namespace

std::vector<std::string> downgrade_obstacles(Version target, const config::Merged& settings,
                                             const StoredData& stored) {
  const Release release(target);
  std::vector<std::string> lines;
  const auto report = [&](const std::string& place, const std::vector<std::string>& missing) {
    for (const std::string& what : missing)
      lines.push_back(fmt::format("{}: version {} does not support {}", place, format_version(target), what));
  };
  for (const auto& [key, setting] : settings.settings) {
    if (!is_read_after_downgrade(setting)) continue;
    if (!release.accepts(key, setting.value) || (target < version_0_4 && is_text_after_0_3(setting)) ||
        (target < version_0_3 && is_text_after_0_2(setting)))
      report(setting.origin, {(release.knows_key(key) ? "this value of " : "the key ") + key});
  }
  for (const auto& [id, one] : stored.definitions.resources) report("resource " + id, release.lacks(one));
  for (const auto& [id, one] : stored.definitions.actions) report("action " + id, release.lacks(one.action));
  for (const auto& [id, one] : stored.definitions.rules) report("rule " + id, release.lacks(one));
  for (const broker::QueueDefinition& one : stored.queues) report("queue " + one.name, release.lacks(one));
  for (const auto& [table, names] : stored.reported_rows) {
    const cluster::DowngradeCheck& check = find_table(cluster::shared_tables, table)->downgrade;
    if (target >= check.since) continue;
    for (const std::string& name : names)
      report(fmt::format("{} {}", check.row_noun, name), {std::string(check.feature)});
  }
  return lines;
}

}  // namespace meshmq::server
