#include "node/dynsec/client_rules.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "topic/control_topic.hpp"
#include "topic/filter.hpp"

namespace meshmq::node::dynsec {

namespace {

using broker::AclAction;
using Match = broker::AclTopic::Match;

bool has_placeholder_level(const Acl& acl) {
  if (acl.type == AclType::subscribe_literal || acl.topic.find('%') == std::string::npos) return false;
  const std::string levels = '/' + acl.topic + '/';
  return levels.find("/%c/") != std::string::npos || levels.find("/%u/") != std::string::npos;
}

AclAction action_of_type(AclType type) {
  if (type == AclType::send) return AclAction::publish;
  return type == AclType::receive ? AclAction::receive : AclAction::subscribe;
}

broker::AclTopic topic_of(AclType type, const std::string& filter) {
  if (type == AclType::subscribe_literal) return {filter, true};
  return broker::AclTopic::verbatim(filter,
                                    type == AclType::subscribe_pattern ? Match::covering : Match::message);
}

broker::AclRule denial(AclAction action, Match match, std::string_view filter, std::string part) {
  return {.action = action,
          .topics = {broker::AclTopic::verbatim(std::string(filter), match)},
          .part = std::move(part)};
}

broker::AclRule control_denial(AclAction action) {
  return denial(action, Match::prefix, "$CONTROL", "the default");
}

void deny_if_disabled(const Entity& entity, broker::AclRules& rules) {
  if (!entity.disabled) return;
  for (const AclAction action : {AclAction::pubsub, AclAction::receive})
    rules.push_back({.action = action, .everywhere = true, .part = "a disabled entry"});
}

broker::AclRules role_rules(const Entity& role, Placeholders placeholders, Wildcards wildcards) {
  broker::AclRules rules;
  deny_if_disabled(role, rules);
  if (!role.allows_wildcards)
    rules.push_back(denial(AclAction::subscribe, Match::any_wildcard, "+ or #", {}));
  for (const Acl& acl : role.acls) {
    if (acl.type >= AclType::unsubscribe_literal) continue;
    // createRole accepts any text, but a slip such as `a/#/b` must not allow `a/#`.
    if (acl.allow && !topic::is_valid_filter(acl.topic)) continue;
    const bool replaces =
        (!acl.allow || placeholders == Placeholders::replaced) && has_placeholder_level(acl);
    broker::AclRule rule{
        .allow = acl.allow, .action = action_of_type(acl.type), .topics = {topic_of(acl.type, acl.topic)}};
    if (wildcards == Wildcards::strict && allows_by_leading_wildcard(acl))
      rule.topics.front().match = Match::message;
    if (replaces) rule.topics.front().placeholders = broker::AclTopic::Placeholders::whole_levels;
    if (replaces && !acl.allow) rule.topics.push_back(topic_of(acl.type, acl.topic));
    rules.push_back(std::move(rule));
  }
  return rules;
}

broker::AclRules default_rules(const Entity& defaults) {
  broker::AclRules rules;
  for (const AclType type : {AclType::send, AclType::receive, AclType::subscribe_pattern}) {
    const bool allow =
        std::ranges::any_of(defaults.acls, [&](const Acl& acl) { return acl.type == type && acl.allow; });
    if (allow) rules.push_back(control_denial(action_of_type(type)));
    rules.push_back(
        {.allow = allow, .action = action_of_type(type), .everywhere = true, .part = "the default"});
  }
  return rules;
}

/// The client and its groups, each with the words that follow the name of one of its roles.
std::vector<std::pair<const Entity*, std::string>> role_holders(const Directory& directory,
                                                                const Entity* client) {
  if (client == nullptr) return {};
  std::vector<std::pair<const Entity*, std::string>> holders = {{client, ""}};
  for (const Link& link : client->groups) {
    if (const Entity* group = directory.find(Kind::group, link.name))
      holders.emplace_back(group, " of group '" + link.name + "'");
  }
  return holders;
}

}  // namespace

bool allows_by_leading_wildcard(const Acl& acl) {
  return acl.allow && acl.type == AclType::subscribe_pattern && acl.topic.find_first_of("+#") == 0;
}

bool allows_by_placeholder(const Acl& acl) {
  return acl.allow && acl.type < AclType::unsubscribe_literal && has_placeholder_level(acl);
}

void CompiledRoles::forget(Kind kind, std::string_view name) {
  if (kind == Kind::role) roles_.erase(std::string(name));
  if (kind == Kind::setting) defaults_ = nullptr;
}

std::optional<broker::AclRules> CompiledRoles::rules_of(std::string_view username, Placeholders placeholders,
                                                        Wildcards wildcards) {
  if (std::exchange(wildcards_, wildcards) != wildcards) roles_.clear();
  if (std::exchange(placeholders_, placeholders) != placeholders) roles_.clear();
  const bool is_anonymous = username.empty();
  const Entity* client = is_anonymous ? directory_.find(Kind::setting, anonymous_setting)
                                      : directory_.find(Kind::client, username);
  if (client == nullptr && !is_anonymous) return broker::AclRules{control_denial(AclAction::pubsub)};
  // A node of an earlier version routes commands like any message.
  broker::AclRules rules = {denial(AclAction::receive, Match::message, topic::command_topic, "the commands")};
  std::set<std::string_view> seen;
  std::size_t count = 0;
  for (const auto& [holder, through] : role_holders(directory_, client)) {
    deny_if_disabled(*holder, rules);
    for (const Link& link : holder->roles) {
      const Entity* role = directory_.find(Kind::role, link.name);
      if (role == nullptr || !seen.insert(link.name).second) continue;
      count += role->acls.size();
      if (count > client_rules_max) return std::nullopt;
      broker::AclRulesPtr& compiled = roles_[link.name];
      if (!compiled) compiled = broker::compile_acl(role_rules(*role, placeholders, wildcards));
      rules.push_back({.part = "role '" + link.name + "'" + through, .included = compiled});
    }
  }
  if (!defaults_) defaults_ = broker::compile_acl(default_rules(directory_.defaults()));
  rules.push_back({.included = defaults_});
  rules.shrink_to_fit();
  return rules;
}

}  // namespace meshmq::node::dynsec
