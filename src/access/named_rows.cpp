#include "access/named_rows.hpp"

#include <fmt/format.h>

#include <utility>

#include "access/database_rows.hpp"
#include "access/json_rights.hpp"
#include "admin/context/acl_json.hpp"
#include "broker/acl/acl_fields.hpp"

namespace meshmq::access {

namespace {

std::string first_value(const db::Cell& cell) {
  return cell.empty() ? std::string() : cell.front();
}

/// Collects rules with the numbers of their rows, and notes the first allow row that is skipped.
struct NamedRules {
  broker::AclRules rules;
  std::string skipped;

  void add(std::size_t row, Result<broker::AclRule> rule) {
    if (rule) {
      rule->row = static_cast<std::uint32_t>(row);
      rules.push_back(*std::move(rule));
    } else if (skipped.empty()) {
      skipped = fmt::format("skipped the ACL rule in row {}: {}", row, rule.error().message);
    }
  }
  node::AuthAnswer answer() {
    node::AuthAnswer made = node::AuthAnswer::with_rules(std::move(rules));
    made.why = skipped;
    return made;
  }
};

Result<broker::AclRule> redis_rule(const std::string& filter, const std::string& value) {
  const auto object = parse_json_object(value);
  auto fields = object ? admin::parse_acl_fields(*object) : broker::AclFields{.action = value};
  if (!fields) return tl::unexpected(fields.error());
  if (!fields->permission.empty() && fields->permission != "allow")
    return fail(Errc::unsupported, "rules in Redis can only allow");
  fields->permission = "allow";
  fields->topics = {filter};
  return broker::make_acl_rule(*fields);
}

}  // namespace

std::vector<std::string> user_columns() {
  return {"password_hash", "salt", "is_superuser", "password"};
}

node::AuthAnswer named_user_answer(const std::string& scheme, const db::Rows& rows) {
  if (rows.empty()) return node::AuthAnswer::unknown();
  const db::Row& row = rows.front();
  const db::Cell& hash = row[0].empty() && row.size() > 3 ? row[3] : row[0];
  node::AuthAnswer answer = password_answer(scheme, {hash, {first_value(row[1])}});
  answer.reason = mqtt::ReasonCode::bad_user_name_or_password;
  const std::string flag = first_value(row[2]);
  answer.superuser = flag == "1" || flag == "t" || flag == "true";
  return answer;
}

std::vector<std::string> rule_columns() {
  return {"permission", "action", "topic", "qos", "retain", "topics"};
}

node::AuthAnswer named_rules_answer(const db::Rows& rows) {
  if (rows.empty()) return node::AuthAnswer::unknown();
  NamedRules made;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const db::Row& row = rows[i];
    const broker::AclFields fields{first_value(row[0]), first_value(row[1]), row[2].empty() ? row[5] : row[2],
                                   row[3], first_value(row[4])};
    auto rule = broker::make_acl_rule(fields);
    // Skipping a row that may deny would allow more than its author meant.
    if (!rule && fields.permission != "allow")
      return node::AuthAnswer::unusable(fmt::format("row {} of acl_query: {}", i + 1, rule.error().message));
    made.add(i + 1, std::move(rule));
  }
  return made.answer();
}

node::AuthAnswer named_redis_rules_answer(const db::Row& fields) {
  if (fields.empty()) return node::AuthAnswer::unknown();
  if (fields.size() % 2 != 0)
    return node::AuthAnswer::failed("acl_cmd must return fields and values, as HGETALL does");
  NamedRules made;
  for (std::size_t i = 0; i < fields.size(); i += 2) {
    auto rule = redis_rule(first_value(fields[i]), first_value(fields[i + 1]));
    if (!rule && rule.error().code == Errc::unsupported)
      return node::AuthAnswer::unusable(rule.error().message);
    made.add(i / 2 + 1, std::move(rule));
  }
  return made.answer();
}

}  // namespace meshmq::access
