#include "admin/data/rule_data.hpp"

#include <fmt/format.h>

#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <utility>

#include "admin/rules/figures.hpp"
#include "json/json.hpp"
#include "rule/catalog/action_types.hpp"

namespace meshmq::admin {

namespace {

template <class Definition>
std::vector<Definition> read_definitions(const boost::json::object& document, const std::string& section,
                                         Result<Definition> (*decode)(std::string_view),
                                         ImportReport& report) {
  std::vector<Definition> definitions;
  std::size_t row = 0;
  for (const boost::json::value& item : document.at(section).as_array()) {
    ++row;
    auto definition = decode(boost::json::serialize(item));
    if (definition)
      definitions.push_back(*std::move(definition));
    else
      report.notes.push_back(
          fmt::format("{}, row {}: skipped, {}", section, row, definition.error().message));
  }
  return definitions;
}

void set_request_method(std::vector<rule::Action>& actions, const std::string& resource,
                        const json::Value& method) {
  for (rule::Action& action : actions) {
    json::Value params = json::parse_json(action.params).value_or(json::Value());
    if (params[rule::resource_param].text() == resource && params["method"].is_missing()) {
      params.set("method", method);
      action.params = json::to_json(params);
    }
    set_request_method(action.fallbacks, resource, method);
  }
}

/// Before 4.3 the method and the content type of requests were settings of the resource.
void upgrade_web_hooks(rule::Definitions& definitions) {
  for (rule::Resource& resource : definitions.resources) {
    if (resource.type != "web_hook") continue;
    json::Value config = json::parse_json(resource.config).value_or(json::Value());
    if (config["method"].is_text()) {
      for (rule::Rule& one : definitions.rules)
        set_request_method(one.actions, resource.id, config["method"]);
    }
    if (config["content_type"].is_text()) {
      json::Value headers = config["headers"];
      headers.set("content-type", config["content_type"]);
      config.set("headers", std::move(headers));
    }
    config.erase("method");
    config.erase("content_type");
    resource.config = json::to_json(config);
  }
}

}  // namespace

Json export_definitions(Context& context, rule::DefinitionKind kind) {
  const node::Integration& integration = integration_of(context);
  std::vector<Json> rows;
  const auto add_all = [&](const auto& definitions) {
    for (const auto& [id, definition] : definitions) {
      if (!integration.is_configured(kind, id)) rows.push_back(Json::raw(rule::encode(definition)));
    }
  };
  if (kind == rule::DefinitionKind::resource) add_all(integration.catalog().resources);
  if (kind == rule::DefinitionKind::action) add_all(integration.catalog().actions);
  if (kind == rule::DefinitionKind::rule) add_all(integration.catalog().rules);
  return Json::array(rows);
}

void import_definitions(Context& context, const rule::Definitions& definitions, Now now,
                        ImportReport& report) {
  node::Integration& integration = integration_of(context);
  const auto put = [&](const char* section, const std::string& id, const auto& definition,
                       const auto& current) {
    const auto is_same = [&](const auto& old) { return rule::encode(old) == rule::encode(definition); };
    const Existing existing = compare_existing(current.contains(id) ? &current.at(id) : nullptr, is_same);
    const auto stored =
        report.changes.apply(section, id, existing, [&] { return integration.put(definition, now); });
    if (stored)
      ++report.imported[section];
    else
      report.notes.push_back(fmt::format("{}, {}: skipped, {}", section, id, stored.error().message));
  };
  for (rule::Resource resource : definitions.resources) {
    if (resource.created_at == 0) resource.created_at = now.wall;
    put("resources", resource.id, resource, integration.catalog().resources);
  }
  for (const rule::SharedAction& action : definitions.actions)
    put("shared_actions", action.action.id, action, integration.catalog().actions);
  for (rule::Rule one : definitions.rules) {
    if (one.created_at == 0) one.created_at = now.wall;
    rule::assign_action_ids(one);
    put("rules", one.id, one, integration.catalog().rules);
  }
}

void import_definitions(Context& context, const boost::json::object& document, Now now,
                        ImportReport& report) {
  rule::Definitions definitions{
      .resources = read_definitions(document, "resources", rule::decode_resource, report),
      .actions = read_definitions(document, "shared_actions", rule::decode_action, report),
      .rules = read_definitions(document, "rules", rule::decode_rule, report)};
  upgrade_web_hooks(definitions);
  import_definitions(context, definitions, now, report);
}

}  // namespace meshmq::admin
