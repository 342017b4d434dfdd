#include "admin/context/acl_json.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <cctype>
#include <string>
#include <utility>
#include <vector>

namespace meshmq::admin {

namespace {

std::string acl_field_text(const boost::json::value& value) {
  return value.is_string() ? std::string(value.get_string()) : boost::json::serialize(value);
}

/// False if there is anything but text.
bool add_acl_topics(const boost::json::value& value, std::vector<std::string>& topics) {
  if (value.is_string()) topics.emplace_back(value.get_string());
  if (!value.is_array()) return value.is_string();
  for (const boost::json::value& item : value.get_array()) {
    if (!item.is_string()) return false;
    topics.emplace_back(item.get_string());
  }
  return true;
}

Json acl_rule_json(const broker::AclRule& rule, const broker::AclTopic& where) {
  using enum broker::AclAction;
  std::vector<std::pair<std::string, Json>> members{
      {"topic", where.exact ? "eq " + where.filter : where.filter},
      {"permission", rule.allow ? "allow" : "deny"},
      {"action", rule.action == pubsub    ? "all"
                 : rule.action == publish ? "publish"
                                          : "subscribe"}};
  std::vector<Json> levels;
  for (int level = 0; level < 3; ++level) {
    if ((rule.qos & broker::qos_bit(static_cast<mqtt::QoS>(level))) != 0) levels.emplace_back(level);
  }
  if (rule.qos != broker::every_qos) members.emplace_back("qos", Json::array(levels));
  if (rule.retain) members.emplace_back("retain", *rule.retain);
  return Json::object(members);
}

/// What applications keep beside a rule, and what cannot be a condition. `createdAt` counts as `created_at`.
bool is_acl_annotation(std::string_view name) {
  constexpr std::string_view known[] = {"id",       "uuid",    "name",    "label",  "title",  "description",
                                        "desc",     "comment", "note",    "notes",  "remark", "tags",
                                        "priority", "order",   "index",   "ruleid", "aclid",  "version",
                                        "v",        "meta",    "metadata"};
  std::string word;
  for (const char c : name) {
    if (c != '_' && c != '-') word += static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  }
  return std::ranges::count(known, word) > 0 || word.starts_with("create") || word.starts_with("update");
}

}  // namespace

Result<broker::AclFields> parse_acl_fields(const boost::json::value& value) {
  if (!value.is_object()) return fail(Errc::malformed, "expected an object");
  broker::AclFields fields;
  for (const auto& member : value.get_object()) {
    const std::string_view name = member.key();
    if (member.value().is_null()) continue;
    if (name == "topic" || name == "topics") {
      if (!add_acl_topics(member.value(), fields.topics)) return fail(Errc::malformed, "topic must be text");
    } else if (name == "permission") {
      fields.permission = acl_field_text(member.value());
    } else if (name == "action") {
      fields.action = acl_field_text(member.value());
    } else if (name == "qos") {
      std::erase(fields.qos.emplace_back(acl_field_text(member.value())), '"');
    } else if (name == "retain") {
      fields.retain = acl_field_text(member.value());
    } else if (!is_acl_annotation(name)) {
      return fail(
          Errc::malformed,
          fmt::format("unknown field '{:.40}'; expected permission, action, topic, qos and retain", name));
    }
  }
  return fields;
}

Result<broker::AclRules> parse_acl_rules(const boost::json::value& value) {
  if (!value.is_array()) return fail(Errc::malformed, "expected a list of rules");
  broker::AclRules rules;
  for (const boost::json::value& item : value.get_array()) {
    auto rule = parse_acl_fields(item).and_then(broker::make_acl_rule);
    if (!rule)
      return fail(Errc::malformed, fmt::format("rule {}: {}", rules.size() + 1, rule.error().message));
    rules.push_back(*std::move(rule));
  }
  return rules;
}

Json acl_rules_json(const broker::AclRules& rules) {
  std::vector<Json> items;
  for (const broker::AclRule& rule : rules) {
    for (const broker::AclTopic& where : rule.topics) items.push_back(acl_rule_json(rule, where));
  }
  return Json::array(items);
}

}  // namespace meshmq::admin
