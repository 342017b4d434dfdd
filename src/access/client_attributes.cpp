#include "access/client_attributes.hpp"

#include <fmt/format.h>
#include <re2/re2.h>

#include <memory>
#include <utility>
#include <vector>

#include "rule/sql/statement.hpp"

namespace meshmq::access {

namespace {

rule::Value client_variables(const node::AuthQuestion& client) {
  return rule::Value::object({{"clientid", client.client_id},
                              {"username", client.username},
                              {"peerhost", client.address},
                              {"zone", client.zone},
                              {"cn", client.cn},
                              {"dn", client.dn},
                              {"cert_common_name", client.cn},
                              {"cert_subject", client.dn}});
}

/// The evaluator would take an unknown variable for a missing value, and silently set no attribute.
std::string unknown_variable(std::string expression) {
  static const RE2 quoted(R"('(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*")");
  static const RE2 word(R"(\b([A-Za-z_]\w*)\s*(\(?))");
  RE2::GlobalReplace(&expression, quoted, "''");
  const rule::Value known = client_variables({});
  re2::StringPiece rest(expression);
  for (std::string name, call; RE2::FindAndConsume(&rest, word, &name, &call);) {
    if (call.empty() && known.find(name) == nullptr) return name;
  }
  return {};
}

struct AttributeExpressions {
  std::vector<std::pair<std::string, rule::Statement>> statements;
  rule::Evaluator evaluator;

  topic::Attributes compute(const node::AuthQuestion& client) {
    const rule::Value variables = client_variables(client);
    topic::Attributes attributes;
    for (const auto& [name, statement] : statements) {
      const auto rows = evaluator.run(statement, variables, {});
      if (!rows || rows->empty()) continue;
      const rule::Value& value = rows->front()["attribute"];
      if (value.is_integer()) attributes.emplace_back(name, std::to_string(value.integer()));
      if (!value.text().empty()) attributes.emplace_back(name, value.text());
    }
    return attributes;
  }
};

}  // namespace

Result<node::InitialAttributes> make_initial_attributes(
    const std::map<std::string, std::string>& expressions) {
  if (expressions.empty()) return node::InitialAttributes();
  const auto compiled = std::make_shared<AttributeExpressions>();
  for (const auto& entry : expressions) {
    const auto wrong = [&](const std::string& what) {
      return fail(Errc::invalid_argument, fmt::format("client_attrs.{}: {}", entry.first, what));
    };
    if (!topic::is_attribute_name(entry.first)) return wrong("a name consists of letters, digits, _ and -");
    if (const std::string unknown = unknown_variable(entry.second); !unknown.empty())
      return wrong(
          fmt::format("unknown variable {}; expected clientid, username, peerhost, zone, cn or dn", unknown));
    auto statement = rule::Statement::parse(fmt::format("SELECT {} AS attribute FROM \"#\"", entry.second),
                                            rule::Dialect::v5);
    // The position would be that in the statement, not in the key's value.
    if (!statement) return wrong(statement.error().message.substr(statement.error().message.find(": ") + 2));
    compiled->statements.emplace_back(entry.first, *std::move(statement));
  }
  return node::InitialAttributes(
      [compiled](const node::AuthQuestion& client) { return compiled->compute(client); });
}

}  // namespace meshmq::access
