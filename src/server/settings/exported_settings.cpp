#include "server/settings/exported_settings.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <utility>

#include "config/emqx5_layer.hpp"
#include "config/load.hpp"
#include "config/schema/effect.hpp"
#include "config/schema/schema.hpp"

namespace meshmq::server {

namespace {

config::Values values_by_key(const std::vector<config::Setting>& settings) {
  config::Values values;
  for (const config::Setting& setting : settings) values[setting.key] = setting.value;
  return values;
}

std::vector<std::string> lines_except(std::vector<std::string> lines, const std::vector<std::string>& known) {
  std::erase_if(lines, [&](const std::string& line) { return std::ranges::count(known, line) > 0; });
  return lines;
}

template <class Definition>
std::vector<Definition> definitions_except(std::vector<Definition> all,
                                           const std::vector<Definition>& known) {
  std::erase_if(all, [&](const Definition& one) { return std::ranges::count(known, one) > 0; });
  return all;
}

/// Names, addresses and certificates differ between nodes, and EMQX may still be using the ports.
bool is_node_local(std::string_view key) {
  return key.starts_with("node.") || key.starts_with("cluster.") || key.starts_with("listener.") ||
         key.starts_with("dashboard.") || key.starts_with("management.") ||
         config::effect_of(key) == config::Effect::file_only;
}

bool controls_access(std::string_view key) {
  return config::group_of(key) == "access" || config::group_of(key) == "auth";
}

class ExportPlanner {
 public:
  ExportPlanner(config::emqx5::TranslatedExport translated, config::Loaded running)
      : export_(std::move(translated)),
        running_(std::move(running)),
        after_(values_by_key(export_.after.settings)) {}

  admin::Emqx5Settings run() {
    take_messages();
    for (const auto& [key, value] : wanted_values()) take_value(key, config::shareable(key, value));
    if (!node_local_.empty()) {
      result_.unapplied.push_back(
          fmt::format("settings: skipped, give each node EMQX's data directory or configure these keys: {}",
                      fmt::join(node_local_, ", ")));
    }
    const rule::Definitions& all = export_.after.definitions;
    const rule::Definitions& known = export_.before.definitions;
    result_.definitions = {.resources = definitions_except(all.resources, known.resources),
                           .actions = definitions_except(all.actions, known.actions),
                           .rules = definitions_except(all.rules, known.rules)};
    describe_tables();
    return std::move(result_);
  }

 private:
  void take_messages() {
    const auto& before = export_.before;
    const auto& after = export_.after;
    const bool is_lenient = running_.config.access.ignores_unsupported_emqx_settings;
    (is_lenient ? result_.unapplied : result_.obstacles) =
        lines_except(after.unsupported, before.unsupported);
    result_.obstacles.insert(result_.obstacles.end(), after.errors.begin(), after.errors.end());
    result_.omitted = lines_except(after.omitted, before.omitted);
    result_.remarks = lines_except(lines_except(after.warnings, before.warnings), after.omitted);
  }

  /// What the export adds to the deployment, with the defaults of EMQX that it relies on.
  config::Values wanted_values() const {
    config::Values wanted = after_;
    for (const config::Setting& known : export_.before.settings) {
      if (wanted.contains(known.key) && wanted[known.key] == known.value) wanted.erase(known.key);
    }
    config::Values defaults = values_by_key(export_.before.defaults);
    for (const auto& [key, value] : values_by_key(export_.after.defaults)) {
      const bool is_needed =
          defaults[key] != value || (export_.knows_authorization && key.starts_with("acl_"));
      if (is_needed && !after_.contains(key) && own_setting(key) == nullptr) wanted[key] = value;
    }
    std::erase_if(wanted, [](const auto& entry) { return config::is_definition_key(entry.first); });
    return wanted;
  }

  void take_value(const std::string& key, const std::string& value) {
    if (is_in_effect(key, value)) return;
    const config::Setting* own = own_setting(key);
    if (is_node_local(key)) {
      node_local_.push_back(key);
    } else if (own != nullptr && (own->origin == "--set" || own->origin.starts_with("environment "))) {
      (controls_access(key) ? result_.obstacles : result_.unapplied)
          .push_back(fmt::format("settings, {}: skipped, {} sets another value", key, own->origin));
    } else if (!value.empty() && !config::can_be_saved(key, value)) {
      result_.obstacles.push_back(fmt::format("settings, {}: this value can only be set in a file", key));
    } else if (!value.empty() || own != nullptr) {
      result_.changes.emplace_back(key, value);
    }
  }

  /// nullptr if the key has a default.
  const config::Setting* own_setting(const std::string& key) const {
    const auto found = running_.merged.settings.find(key);
    const bool is_set = found != running_.merged.settings.end() && !found->second.origin.ends_with("default");
    return is_set ? &found->second : nullptr;
  }

  /// EMQX's dashboard writes dozens of defaults, in its own spelling.
  bool is_in_effect(const std::string& key, const std::string& value) const {
    const auto holding = std::ranges::find(running_.holdings, key, &config::Holding::key);
    if (holding == running_.holdings.end()) return value.empty();
    if (holding->value == value) return true;
    const config::Key& row = *holding->row;
    const std::string_view type = config::type_name(row.type);
    if (type != "duration" && type != "size") return false;
    const auto ours = config::parse_value(row.type, holding->value, row.range, row.words);
    const auto theirs = config::parse_value(row.type, value, row.range, row.words);
    return ours && theirs && ours->number == theirs->number;
  }

  /// From EMQX's configuration, or else from the operator's.
  std::string stated(const std::string& key) const {
    if (after_.contains(key)) return after_.at(key);
    const config::Setting* own = own_setting(key);
    return own == nullptr ? std::string() : own->value;
  }

  void describe_tables() {
    result_.hash_scheme = stated("auth.mnesia.import_hash");
    result_.users_by_client_id = stated("auth.mnesia.lookup") == "clientid";
    result_.user_chain = export_.after.user_chain;
    result_.scram_chain = export_.after.scram_chain;
    const std::string iterations = after_["auth.scram.iterations"];
    std::from_chars(iterations.data(), iterations.data() + iterations.size(), result_.scram_iterations);
    result_.uses_acl_lists =
        !export_.knows_authorization || stated("acl_order").find("mnesia") != std::string::npos;
  }

  const config::emqx5::TranslatedExport export_;
  const config::Loaded running_;
  config::Values after_;
  std::vector<std::string> node_local_;
  admin::Emqx5Settings result_;
};

}  // namespace

Result<admin::Emqx5Settings> exported_settings(std::string_view cluster_hocon, const config::Request& request,
                                               const config::Merged& running) {
  auto translated = config::translate_emqx5_export(cluster_hocon, request);
  if (!translated) return tl::unexpected(translated.error());
  return ExportPlanner(*std::move(translated), config::load(running, request.environment)).run();
}

}  // namespace meshmq::server
