#include "rule/catalog/warnings.hpp"

#include <fmt/format.h>

#include "rule/actions/record_values.hpp"
#include "rule/catalog/catalog.hpp"
#include "rule/sql/json.hpp"
#include "rule/sql/statement.hpp"

namespace meshmq::rule {

namespace {

void add_placeholder_warnings(const Statement& statement, const std::vector<CompiledAction>& actions,
                              std::vector<std::string>& out) {
  for (const CompiledAction& action : actions) {
    add_placeholder_warnings(statement, action.fallbacks, out);
    if (!action.values) continue;
    for (const Template::Segment& placeholder : action.values->placeholders()) {
      const std::string& column = placeholder.path[0];
      if (column != "record_id" && !statement.may_select(column))
        out.push_back(fmt::format("action {} uses {}, but the rule does not select {}", action.id,
                                  placeholder.text, column));
    }
  }
}

}  // namespace

std::vector<std::string> warnings_of(const Resource& resource) {
  const Value config = effective_config(resource).and_then(parse_json).value_or(Value());
  const bool is_https = config["url"].text().find("://") == std::string_view("https").size();
  const bool uses_certificate = is_https || (config["ssl"].boolean() && config["psk"].text().empty());
  if (!uses_certificate || config["verify"].boolean()) return {};
  return {
      "the server's TLS certificate is not verified, so an impostor would get the records and credentials; "
      "set verify to true"};
}

std::vector<std::string> warnings_of(const CompiledRule& compiled) {
  std::vector<std::string> warnings;
  add_placeholder_warnings(*compiled.statement, compiled.actions, warnings);
  return warnings;
}

}  // namespace meshmq::rule
