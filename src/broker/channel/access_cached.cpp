// Access checks for clients with backend data, and explanations of the decisions.

#include <fmt/format.h>

#include <utility>

#include "broker/channel/access.hpp"
#include "broker/contract/backend_text.hpp"

namespace meshmq::broker {

namespace {

/// Whether one of these rules decides, which is the case if acl_nomatch makes no difference.
bool rules_speak(std::span<const AclRulesPtr> layers, const AclClient& client, AclAction action,
                 std::string_view topic, AclFlags flags) {
  const auto allows = [&](bool otherwise) {
    const ClientAclPtr acl = ClientAcl::make(layers, client, otherwise);
    return action == AclAction::publish ? acl->may_publish(topic, flags) : acl->may_subscribe(topic, flags);
  };
  return allows(true) == allows(false);
}

std::string describe_origin(const AnswerOrigin& origin, Now now) {
  return backend_query_text(origin.backend, now.mono - origin.at, origin.question);
}

/// The first rule that decides; empty: none does.
std::string deciding_rule(const AclRulesPtr& rules, const AclClient& client, AclAction action,
                          std::string_view topic, AclFlags flags) {
  for (std::size_t i = 0; rules && i < rules->size(); ++i) {
    const AclRule& rule = (*rules)[i];
    const AclRulesPtr alone[] = {std::make_shared<const AclRules>(1, rule)};
    if (!rules_speak(alone, client, action, topic, flags)) continue;
    return fmt::format("{} {} ({})", rule.row != 0 ? "row" : "rule", rule.row != 0 ? rule.row : i + 1,
                       to_string(rule));
  }
  return {};
}

}  // namespace

void Access::add_rules(const AclLayer& layer, const AclClient& client, std::vector<AclRulesPtr>& to) const {
  if (layer.kind == AclLayer::Kind::file)
    return to.push_back(policy_.file_is_built_in ? nullptr : policy_.file);
  if (layer.kind != AclLayer::Kind::tables) return to.push_back(layer.rules);
  to.insert(to.end(),
            {find(by_client_id_, client.client_id), find(by_username_, client.username), policy_.everybody});
}

ClientAclPtr Access::make(const Config& zone, const AclClient& client, const Rights& rights, bool superuser) {
  const bool has_own = std::any_of(rights.layers.begin(), rights.layers.end(), [](const AclLayer& layer) {
    return layer.kind == AclLayer::Kind::file || (layer.rules && !layer.rules->empty());
  });
  if (!has_own && !superuser) return make(zone, client);
  std::vector<AclRulesPtr> layers;
  if (superuser)
    layers.push_back(std::make_shared<const AclRules>(1, AclRule{.allow = true, .everywhere = true}));
  for (const AclLayer& layer : rights.layers) add_rules(layer, client, layers);
  layers.push_back(file_for(zone));
  return ClientAcl::make(layers, client, zone.acl_nomatch_allow);
}

bool Access::decides_unasked(const CachedAuthorization& cached_auth, const AclClient& client,
                             AclAction action, std::string_view topic, AclFlags flags) const {
  std::vector<AclRulesPtr> before;
  for (const AclLayer& layer : cached_auth.rights.layers) {
    if (layer.kind == AclLayer::Kind::asked) break;
    add_rules(layer, client, before);
  }
  return rules_speak(before, client, action, topic, flags);
}

void Access::learn(CachedAuthorization& cached_auth, const AclClient& client,
                   std::vector<JudgedTopic> topics) const {
  if (!cached_auth.asks_about_topics()) return;
  drop_outdated_topics(cached_auth);
  for (auto& [action, topic, verdict, flags] : topics) {
    if (decides_unasked(cached_auth, client, action, topic, flags)) verdict.allow.reset();
    cached_auth.topics(action).insert_or_assign(
        {std::move(topic), flags}, CachedAuthorization::KnownTopic{verdict, verdict.fresh_until});
  }
}

std::optional<bool> Access::verdict_on(CachedAuthorization& cached_auth, AclAction action,
                                       std::string_view topic, AclFlags flags) {
  if (!cached_auth.asks_about_topics()) return std::nullopt;
  if (const auto* known = cached_auth.find_nearest(action, topic, flags)) return known->verdict.allow;
  // The backend was not queried about an operator's subscription, or about the result of a topic rewrite.
  if (action == AclAction::subscribe || topic::is_system(topic)) return std::nullopt;
  return false;
}

std::optional<bool> Access::overruled(const Channel& channel, AclAction action, std::string_view topic,
                                      AclFlags flags) {
  CachedAuthorization* cached_auth = authorization_of(channel);
  if (cached_auth == nullptr) return std::nullopt;
  if (cached_auth->expired) return false;
  return cached_auth->rights.superuser ? std::nullopt : verdict_on(*cached_auth, action, topic, flags);
}

Access::Explanation Access::explain(Channel& channel, AclAction action, std::string_view topic,
                                    AclFlags flags, Now now) {
  const bool allowed = action == AclAction::publish ? would_publish(channel, topic, flags)
                                                    : would_subscribe(channel, topic, flags);
  CachedAuthorization* cached_auth = authorization_of(channel);
  const bool of_system = action == AclAction::publish && topic::is_system(topic);
  if (cached_auth == nullptr || !channel.zone->enable_acl || of_system) return {allowed, {}};
  const Rights& rights = cached_auth->rights;
  if (rights.until && *rights.until <= now.wall) return {false, "its token has expired"};
  if (rights.superuser)
    return {allowed, "a superuser of " + (rights.accepted_by ? describe_origin(*rights.accepted_by, now)
                                                             : "the built-in database")};
  const AclIdentity who(channel);
  const AclClient& client = who.client();
  const ClientAcl& acl = acl_of(channel);
  const bool by_rules =
      action == AclAction::publish ? acl.may_publish(topic, flags) : acl.may_subscribe(topic, flags);
  for (const AclLayer& layer : rights.layers) {
    if (layer.kind == AclLayer::Kind::asked) {
      const auto* known = cached_auth->find_nearest(action, topic, flags);
      if (known == nullptr)
        return {true, fmt::format("if {} allows it; it has not been queried yet", layer.origin->backend)};
      if (known->verdict.allow) return {allowed, describe_origin(*known->verdict.origin, now)};
    }
    std::vector<AclRulesPtr> lists;
    add_rules(layer, client, lists);
    for (const AclRulesPtr& rules : lists) {
      const std::string rule = deciding_rule(rules, client, action, topic, flags);
      if (rule.empty()) continue;
      if (layer.kind == AclLayer::Kind::file) return {by_rules, rule + " of acl_file"};
      return {
          by_rules,
          rule + " of " + (layer.origin ? describe_origin(*layer.origin, now) : "the built-in ACL database")};
    }
  }
  const std::string rule = deciding_rule(file_for(*channel.zone), client, action, topic, flags);
  return {by_rules, rule.empty() ? "no ACL rule matches: zone.*.acl_nomatch" : rule + " of acl_file"};
}

}  // namespace meshmq::broker
