#include "broker/channel/access.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/contract/reports/backend_text.hpp"
#include "front/peer_address.hpp"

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

bool rules_allow_entirely(std::span<const AclRulesPtr> layers, const AclClient& client, AclAction action,
                          std::string_view topic, AclFlags flags) {
  const ClientAclPtr acl = ClientAcl::make(layers, client, false);
  if (action == AclAction::publish) return acl->may_publish(topic, flags);
  return acl->may_subscribe(topic, flags) && acl->may_receive(topic);
}

AclSource source_of_layer(const AclLayer& layer) {
  if (layer.kind == AclLayer::Kind::given) return no_acl_source;
  return layer.kind == AclLayer::Kind::file ? file_acl_source : layer.member;
}

std::string backend_name(const AnswerOriginPtr& origin) {
  return origin ? origin->backend : "a backend";
}

}  // namespace

std::string address_of(std::string_view peername) {
  if (peername.starts_with("unix:")) return {"\x7F\0\0\1", 4};
  return front::parse_address(peername.substr(0, peername.rfind(':'))).value_or(std::string());
}

AclIdentity::AclIdentity(const Channel& channel, std::string_view client_id, std::string_view username)
    : address_(
          address_of(channel.session == nullptr ? channel.peer->name : channel.session->peername.view())),
      client_{client_id,
              username,
              address_,
              channel.peer ? channel.peer->cn : std::string_view(),
              channel.zone->configured_zone(),
              attributes_of(channel),
              channel.zone->attributes_allow_empty} {}

void Access::set(AccessPolicy policy) {
  policy_ = std::move(policy);
  ++generation_;
  common_.clear();
}

void Access::set_acl(AclSubject whom, std::string_view name, AclRulesPtr rules) {
  AclByName& all = whom == AclSubject::client_id ? by_client_id_ : by_username_;
  if (rules) {
    all.insert_or_assign(std::string(name), std::move(rules));
  } else if (const auto it = all.find(name); it != all.end()) {
    all.erase(it);
  }
  ++generation_;
}

AclRulesPtr Access::find(const AclByName& rules, std::string_view name) {
  const auto it = rules.find(name);
  return it == rules.end() ? nullptr : it->second;
}

bool Access::may_leave_will(const Channel& channel, std::string_view client_id, std::string_view username,
                            std::string_view topic, AclFlags flags) {
  if (!channel.zone->enable_acl) return !topic::is_system(topic);
  ++metrics_.client_check_acl;
  const AclIdentity who(channel, client_id, username);
  CachedAuthorization* cached_auth = authorization_of(channel);
  if (cached_auth == nullptr) return count(make(*channel.zone, who.client())->decide_publish(topic, flags));
  const Rights& rights = cached_auth->rights;
  const auto said = verdict_on(*cached_auth, AclAction::publish, topic, flags);
  if (said && !rights.unchecked_will) return count(*said);
  return count(make(*channel.zone, who.client(), rights, rights.unchecked_will)->decide_publish(topic, flags),
               rights.unchecked_will);
}

void Access::with_candidate(const AccessCandidate& candidate, Channel* channel,
                            const std::function<void()>& visit) {
  const AccessPolicy actual = policy_;
  if (candidate.file) {
    policy_.file = candidate.file;
    policy_.file_is_built_in = candidate.file_is_built_in;
  }
  if (candidate.everybody) policy_.everybody = candidate.everybody;
  const std::optional<AccessCandidate::Named>& named = candidate.named;
  AclByName& table = named && named->whom == AclSubject::client_id ? by_client_id_ : by_username_;
  AclByName::node_type replaced = named ? table.extract(named->name) : AclByName::node_type();
  if (named) table.emplace(named->name, named->rules);
  std::vector<CommonAcl> common = std::exchange(common_, {});
  if (channel != nullptr) channel->acl = {};
  visit();
  if (channel != nullptr) channel->acl = {};
  common_ = std::move(common);
  if (named) table.erase(named->name);
  table.insert(std::move(replaced));
  policy_ = actual;
}

ClientAclPtr Access::read_acl(Channel& channel) {
  const CachedAuthorization* cached_auth = authorization_of(channel);
  if (cached_auth != nullptr && cached_auth->expired) return {};
  (void)acl_of(channel);
  return channel.acl;
}

ClientAclPtr Access::nameless_acl(const Channel& channel) {
  const AclIdentity who(channel, channel.session->client_id, {});
  return make(*channel.zone, who.client());
}

void Access::renew(Channel& channel) {
  const AclIdentity who(channel);
  const AclClient& client = who.client();
  const CachedAuthorization* cached_auth = authorization_of(channel);
  channel.acl = cached_auth == nullptr
                    ? make(*channel.zone, client)
                    : make(*channel.zone, client, cached_auth->rights, cached_auth->rights.superuser);
  if (cached_auth != nullptr && cached_auth->may_overrule_rules()) channel.acl->check_receive_at_subscribe();
  channel.acl_generation = generation_;
}

ClientAclPtr Access::make(const Config& zone, const AclClient& client) {
  const AclRulesPtr layers[] = {find(by_client_id_, client.client_id), find(by_username_, client.username),
                                policy_.everybody, file_for(zone)};
  constexpr AclSource sources[] = {built_in_acl_source, built_in_acl_source, built_in_acl_source,
                                   file_acl_source};
  const bool otherwise = zone.acl_nomatch_allow;
  if (layers[0] || layers[1]) return ClientAcl::make(layers, client, otherwise, sources);
  AclSelection selection = ClientAcl::select(layers, client, sources);
  for (const CommonAcl& common : common_) {
    if (common.nomatch_allow == otherwise && common.selection == selection) return common.acl;
  }
  ClientAclPtr acl = ClientAcl::make(layers, client, otherwise, sources);
  if (acl->is_personal()) return acl;
  if (common_.size() == common_max) common_.clear();
  common_.push_back({std::move(selection), otherwise, acl});
  return acl;
}

// ---------------------------------------------------------------- rights from backends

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
  if (superuser) layers.push_back(compile_acl({{.allow = true, .everywhere = true}}));
  std::vector<AclSource> sources(layers.size(), no_acl_source);
  for (const AclLayer& layer : rights.layers) {
    add_rules(layer, client, layers);
    sources.resize(layers.size(), source_of_layer(layer));
  }
  layers.push_back(file_for(zone));
  sources.push_back(file_acl_source);
  return ClientAcl::make(layers, client, zone.acl_nomatch_allow, sources);
}

bool Access::decides_unasked(const CachedAuthorization& cached_auth, const AclClient& client,
                             AclAction action, std::string_view topic, AclFlags flags) const {
  std::vector<AclRulesPtr> before;
  std::vector<AclRulesPtr> alternatives;
  bool is_before = true;
  for (const AclLayer& layer : cached_auth.rights.layers) {
    if (layer.kind == AclLayer::Kind::asked && !layer.cannot_veto) break;
    is_before = is_before && layer.kind != AclLayer::Kind::asked;
    if (is_before || layer.cannot_veto) add_rules(layer, client, layer.cannot_veto ? alternatives : before);
  }
  return rules_speak(before, client, action, topic, flags) ||
         (!alternatives.empty() && rules_allow_entirely(alternatives, client, action, topic, flags));
}

bool Access::lacks_rules(const Channel& channel, AclAction action, std::string_view name,
                         AclFlags flags) const {
  const Rights& rights = authorization_of(channel)->rights;
  const auto failed = std::ranges::find_if(rights.layers, &AclLayer::failed);
  if (rights.superuser || failed == rights.layers.end()) return false;
  const AclIdentity who(channel);
  std::vector<AclRulesPtr> before;
  for (auto layer = rights.layers.begin(); layer != failed; ++layer) add_rules(*layer, who.client(), before);
  return !rules_speak(before, who.client(), action, name, flags);
}

Judgment Access::judge(Channel& channel, AclAction action, std::string_view name, AclFlags flags) {
  if (!channel.zone->enable_acl) return Judgment::allowed;
  const ClientAcl& acl = acl_of(channel);
  bool allowed = action == AclAction::publish ? acl.may_publish(name, flags) : acl.may_subscribe(name, flags);
  CachedAuthorization* cached_auth = authorization_of(channel);
  if (cached_auth == nullptr) return allowed ? Judgment::allowed : Judgment::denied;
  if (cached_auth->expired) return Judgment::denied;
  bool failed = lacks_rules(channel, action, name, flags);
  if (asks_per_topic(channel) &&
      !decides_unasked(*cached_auth, AclIdentity(channel).client(), action, name, flags)) {
    drop_outdated_topics(*cached_auth);
    const auto* known = cached_auth->find_nearest(action, name, flags);
    if (known == nullptr) return Judgment::unknown;
    allowed = known->verdict.allow.value_or(allowed);
    failed = failed || known->verdict.failed;
  }
  if (allowed) return failed ? Judgment::tolerated : Judgment::allowed;
  return failed || cached_auth->rights.login_failed ? Judgment::unknown : Judgment::denied;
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

std::optional<AclDecision> Access::verdict_on(CachedAuthorization& cached_auth, AclAction action,
                                              std::string_view topic, AclFlags flags) {
  if (!cached_auth.asks_about_topics()) return std::nullopt;
  if (const auto* known = cached_auth.find_nearest(action, topic, flags)) {
    const TopicVerdict& verdict = known->verdict;
    if (!verdict.allow) return std::nullopt;
    return AclDecision{.allowed = *verdict.allow, .source = verdict.member};
  }
  // The backend was not queried about an operator's subscription, or about the result of a topic rewrite.
  if (action == AclAction::subscribe || topic::is_system(topic)) return std::nullopt;
  return AclDecision{.allowed = false};
}

std::optional<AclDecision> Access::overruled(const Channel& channel, AclAction action, std::string_view topic,
                                             AclFlags flags) {
  CachedAuthorization* cached_auth = authorization_of(channel);
  if (cached_auth == nullptr) return std::nullopt;
  if (cached_auth->expired) return AclDecision{.allowed = false};
  return cached_auth->rights.superuser ? std::nullopt : verdict_on(*cached_auth, action, topic, flags);
}

struct Access::Question {
  const AclClient& client;
  AclAction action;
  std::string_view topic;
  AclFlags flags;

  bool publishes_to_system() const { return action == AclAction::publish && topic::is_system(topic); }

  /// The first rule that decides; empty: none does.
  std::string deciding_rule(const AclRulesPtr& rules, std::string_view owner,
                            std::string_view outer_part = {}) const {
    for (std::size_t i = 0; rules && i < rules->size(); ++i) {
      const AclRule& rule = (*rules)[i];
      if (std::string inner = deciding_rule(rule.included, owner, rule.part); !inner.empty()) return inner;
      if (!ClientAcl::decides(rule, client, action, topic, flags)) continue;
      const std::string_view part = rule.part.empty() ? outer_part : rule.part;
      if (!part.empty()) return fmt::format("{} ({}) of {}", part, to_string(rule), owner);
      return fmt::format("{} {} ({}) of {}", rule.row != 0 ? "row" : "rule", rule.row != 0 ? rule.row : i + 1,
                         to_string(rule), owner);
    }
    return {};
  }
};

Access::Source Access::source_in(const AclLayer& layer, const Question& question) const {
  if (layer.kind == AclLayer::Kind::file)
    return {question.deciding_rule(policy_.file_is_built_in ? nullptr : policy_.file, "acl_file")};
  if (layer.kind != AclLayer::Kind::tables)
    return {question.deciding_rule(layer.rules, backend_name(layer.origin)), layer.origin};
  const std::pair<AclRulesPtr, std::string_view> tables[] = {
      {find(by_client_id_, question.client.client_id), "the built-in ACL database for its client ID"},
      {find(by_username_, question.client.username), "the built-in ACL database for its username"},
      {policy_.everybody, "the built-in ACL database for all clients"}};
  for (const auto& [rules, owner] : tables) {
    if (std::string rule = question.deciding_rule(rules, owner); !rule.empty()) return {std::move(rule)};
  }
  return {};
}

Access::Source Access::find_source(const Channel& channel, const Question& question) const {
  const bool to_system = question.publishes_to_system();
  if (!channel.zone->enable_acl)
    return {to_system ? "$SYS topics need an ACL rule, but zone.*.enable_acl is off"
                      : "zone.*.enable_acl is off"};
  CachedAuthorization* cached_auth = authorization_of(channel);
  const std::vector<AclLayer> only_tables(1);
  for (const AclLayer& layer : cached_auth == nullptr ? only_tables : cached_auth->rights.layers) {
    if (layer.kind == AclLayer::Kind::asked) {
      const auto* known = cached_auth->find_nearest(question.action, question.topic, question.flags);
      if (known == nullptr && !to_system)
        return {fmt::format("if {} allows it; it has not been queried yet", backend_name(layer.origin)),
                {},
                true};
      if (known != nullptr && known->verdict.allow) {
        const AnswerOriginPtr& origin = known->verdict.origin;
        return {"the response of " + backend_name(origin), origin};
      }
    }
    if (Source source = source_in(layer, question); !source.text.empty()) return source;
  }
  std::string rule = question.deciding_rule(
      file_for(*channel.zone),
      policy_.file_is_built_in ? "the default ACL, which acl_file replaces" : "acl_file");
  if (!rule.empty()) return {std::move(rule)};
  return {to_system ? "no ACL rule explicitly allows this $SYS topic"
                    : "no ACL rule matches: zone.*.acl_nomatch"};
}

Access::Source Access::source_of(const Channel& channel, const AclClient& client, AclAction action,
                                 std::string_view topic, AclFlags flags) const {
  const Question question{client, action, topic, flags};
  const CachedAuthorization* cached_auth = channel.zone->enable_acl ? authorization_of(channel) : nullptr;
  if (cached_auth != nullptr && cached_auth->expired) return {"its token has expired"};
  if (cached_auth == nullptr || !cached_auth->rights.superuser || question.publishes_to_system())
    return find_source(channel, question);
  const AnswerOriginPtr& origin = cached_auth->rights.accepted_by;
  return {"a superuser of " + (origin ? origin->backend : "the built-in database"), origin};
}

Access::Source Access::source_of_will(const Channel& channel, const AclClient& client, std::string_view topic,
                                      AclFlags flags) const {
  return find_source(channel, {client, AclAction::publish, topic, flags});
}

Access::Explanation Access::explain(Channel& channel, AclAction action, std::string_view topic,
                                    AclFlags flags, Now now) {
  const Source source = source_of(channel, AclIdentity(channel).client(), action, topic, flags);
  // The backend is not queried about a topic that an earlier rule decides, until the client uses it.
  const bool by_rules = asks_per_topic(channel) && !authorization_of(channel)->expired &&
                        authorization_of(channel)->find_nearest(action, topic, flags) == nullptr;
  const bool allowed =
      source.pending || (action == AclAction::receive   ? may_receive(channel, topic)
                         : action != AclAction::publish ? would_subscribe(channel, topic, flags)
                         : by_rules                     ? acl_of(channel).may_publish(topic, flags)
                                                        : would_publish(channel, topic, flags));
  if (!source.origin) return {allowed, source.text};
  return {allowed, backend_query_text(source.text, now.mono - source.origin->at, source.origin->question)};
}

}  // namespace meshmq::broker
