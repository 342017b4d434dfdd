#include "admin/operations/access_warnings.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "broker/acl/client_acl.hpp"
#include "broker/acl/topic_match.hpp"
#include "node/access/access_admin.hpp"
#include "node/dynsec/dynamic_security.hpp"
#include "node/profiles.hpp"
#include "node/tables/shared_settings.hpp"

namespace meshmq::admin {

namespace {

void warn_of_zones(Context& context, std::string_view what, bool (*applies)(const broker::Config&)) {
  const broker::Config& first = context.control.access().config().broker;
  std::set<std::string_view> names;
  if (applies(first)) names.insert(first.configured_zone());
  for (const broker::Config& zone : first.more_zones) {
    if (applies(zone)) names.insert(zone.configured_zone());
  }
  if (!names.empty()) context.effect()->warn(fmt::format("{} (zone {})", what, fmt::join(names, ", ")));
}

std::string setting_in_effect(const Context& context, const std::string& key) {
  return context.configuration == nullptr ? std::string() : context.configuration->value_of(key);
}

void warn_of_other_accounts(Context& context, const node::Subject& subject) {
  warn_of_configured_user(context, subject);
  if (subject.kind != node::SubjectKind::username) return;
  if (context.control.access().tables().is_scram_user(subject.name))
    context.effect()->warn(subject.name + " can still log in with SCRAM: see `sasl scram delete`");
  const node::DynamicSecurity& security = context.control.dynsec();
  const node::dynsec::Entity* client = security.directory().find(node::dynsec::Kind::client, subject.name);
  if (security.enabled() && client != nullptr && !client->disabled && !client->password_hash.empty())
    context.effect()->warn(subject.name + " can still log in as a client of dynamic security");
}

/// A right of one subject. Its other names and its address are unknown.
struct StoredRight {
  broker::AclClient client;
  broker::AclAction action;
  std::string filter;

  /// Nothing: no rule matches.
  std::optional<bool> verdict_of(const broker::AclRulesPtr& rules) const {
    if (!rules) return std::nullopt;
    const auto allows = [&](bool otherwise) {
      const auto acl = broker::ClientAcl::make({&rules, 1}, client, otherwise);
      return action == broker::AclAction::publish ? acl->may_publish(filter) : acl->may_subscribe(filter);
    };
    const bool allowed = allows(false);
    return allowed == allows(true) ? std::optional(allowed) : std::nullopt;
  }
};

std::set<std::pair<broker::AclAction, std::string>> grants_in(const broker::AclRulesPtr& rules,
                                                              const broker::AclClient& client) {
  std::set<std::pair<broker::AclAction, std::string>> grants;
  if (!rules) return grants;
  for (const broker::AclRule& rule : *rules) {
    for (const broker::AclAction action : {broker::AclAction::publish, broker::AclAction::subscribe}) {
      if (!rule.allow || !rule.speaks_of(action)) continue;
      for (const broker::AclTopic& where : rule.topics) {
        if (auto filter = broker::filter_for(where, client, true)) grants.emplace(action, *std::move(filter));
      }
    }
  }
  return grants;
}

/// The source after the subject's own rules that allows it; empty if there is none.
std::string_view later_grant(const node::AccessAdmin& access, const node::Subject& subject,
                             const StoredRight& right) {
  const broker::AccessPolicy& policy = access.policy();
  if (subject.kind != node::SubjectKind::everybody) {
    if (const auto verdict = right.verdict_of(policy.everybody))
      return *verdict ? "a stored rule for all clients" : "";
  }
  const auto verdict = right.verdict_of(policy.file);
  if (verdict == false) return {};
  if (verdict.has_value() && !policy.file_is_built_in) return "acl_file";
  const auto is_open = [](const broker::Config& zone) { return zone.enable_acl && zone.acl_nomatch_allow; };
  return access.config().broker.in_any_zone(is_open) ? "acl_nomatch = allow" : "";
}

/// The backends that some zone queries for rights, or only those that precede the stored rules.
std::set<std::string> acl_backends_in_use(node::AccessAdmin& access, bool only_earlier) {
  std::set<std::string> names;
  for (std::size_t i = 0; i <= access.config().broker.more_zones.size(); ++i) {
    for (const node::AuthMember* member :
         in_order(access.chain().members(), access.config().broker.zone(i).acl_order)) {
      if (only_earlier && member->name == node::built_in_member) break;
      if (member->authorizes()) names.insert(member->name);
    }
  }
  return names;
}

}  // namespace

void warn_of_configured_user(Context& context, const node::Subject& subject) {
  // Listing the keys is expensive.
  if (context.configuration == nullptr || std::ranges::count(context.control.access().config().users,
                                                             subject.name, &node::ConfiguredUser::name) == 0)
    return;
  const std::string_view family =
      subject.kind == node::SubjectKind::client_id ? "auth.client." : "auth.user.";
  for (const ConfigEntry& entry : context.configuration->entries()) {
    if (!entry.key.starts_with(family) || entry.key.ends_with(".password") || entry.value != subject.name)
      continue;
    context.effect()->warn(fmt::format(
        "{0} is defined by {1} ({2}), whose password stays valid: change {1}.password, or remove the entry",
        subject.name, setting_group(entry.key), entry.source));
  }
}

void warn_of_remaining_logins(Context& context, const node::Subject& subject) {
  warn_of_other_accounts(context, subject);
  if (context.control.access().tables().user(subject))
    context.effect()->warn(subject.name + " can still log in with a password: see `user del`");
}

void warn_of_user_deletion(Context& context, const node::Subject& subject) {
  if (const auto user = context.control.access().tables().user(subject); user && user->from_bootstrap)
    warn_of_bootstrap_file(context, "auth.mnesia.bootstrap_file");
  warn_of_other_accounts(context, subject);
}

void warn_of_unused_password(Context& context, const node::Subject& subject) {
  using Lookup = node::AccessSettings::Lookup;
  const Lookup other = subject.kind == node::SubjectKind::client_id ? Lookup::username : Lookup::client_id;
  if (context.control.access().config().access.lookup == other)
    context.effect()->warn(fmt::format("auth.mnesia.lookup ignores accounts by {}", to_string(subject.kind)));
  warn_of_zones(context, "bypass_auth_plugins = true checks no passwords",
                [](const broker::Config& zone) { return zone.bypass_auth; });
  if (!context.control.access().config().broker.in_any_zone(
          [](const broker::Config& zone) { return !node::lacks_built_in(zone.auth_order); }))
    context.effect()->warn("auth_order excludes the built-in users in every zone");
}

void warn_of_connected_clients(const Context& context, Effect& effect) {
  if (setting_in_effect(context, "auth.revocation") == "enforce") return;
  effect.warn("clients with the old password stay connected until `auth revoke` (auth.revocation = report)");
}

void warn_of_bootstrap_file(const Context& context, const std::string& key) {
  if (setting_in_effect(context, key).empty()) return;
  context.effect()->warn("the entry returns when a node starts, unless you remove it from " + key);
}

void warn_of_unused_acl(Context& context, const node::Subject& subject) {
  warn_of_zones(context, "enable_acl = off ignores all ACL rules",
                [](const broker::Config& zone) { return !zone.enable_acl; });
  warn_of_zones(context, "acl_order excludes the stored ACL rules",
                [](const broker::Config& zone) { return node::lacks_built_in(zone.acl_order); });
  if (const auto user = context.control.access().tables().user(subject); user && user->superuser)
    context.effect()->warn(subject.name + " is a superuser, to whom no ACL rule applies");
}

void warn_of_unused_bans(Context& context) {
  warn_of_zones(context, "enable_ban = off accepts banned clients",
                [](const broker::Config& zone) { return !zone.enable_ban; });
}

void warn_of_missing_rule(const Context& context, std::string_view topic) {
  context.effect()->warn(fmt::format(
      "nothing was deleted: there is no such single rule for {}; see also `acl lists` and acl_file", topic));
}

void warn_of_earlier_sources(Context& context) {
  node::AccessAdmin& access = context.control.access();
  std::set<std::string> names = acl_backends_in_use(access, /*only_earlier=*/true);
  const auto file_is_earlier = [](const broker::Config& zone) {
    return node::is_after_file(zone.acl_order, node::built_in_member);
  };
  if (access.config().access.strict_acl_order && access.config().broker.in_any_zone(file_is_earlier))
    names.insert("file");
  if (!names.empty())
    context.effect()->warn(
        fmt::format("acl_order lets {} allow what a stored rule denies", fmt::join(names, ", ")));
}

void warn_of_remaining_grants(Context& context, const node::Subject& subject,
                              const broker::AclRulesPtr& before, const broker::AclRulesPtr& after) {
  node::AccessAdmin& access = context.control.access();
  broker::AclClient client{};
  (subject.kind == node::SubjectKind::client_id ? client.client_id : client.username) = subject.name;
  const auto kept = grants_in(after, client);
  // Each check evaluates whole ACLs.
  std::size_t checks_left = 2 * Effect::warnings_max;
  for (const auto& [action, filter] : grants_in(before, client)) {
    if (kept.contains({action, filter})) continue;
    if (checks_left-- == 0) return;
    const StoredRight right{client, action, filter};
    const auto own = right.verdict_of(after);
    if (own == false) continue;
    const std::string_view source =
        own.has_value() ? "another stored rule" : later_grant(access, subject, right);
    if (!source.empty()) {
      context.effect()->warn(fmt::format("{} still allows {} to {}", source,
                                         action == broker::AclAction::publish ? "publishing" : "subscribing",
                                         filter));
    } else if (const auto names = acl_backends_in_use(access, /*only_earlier=*/false); !names.empty()) {
      context.effect()->warn(
          fmt::format("an ACL backend can still allow {} ({})", filter, fmt::join(names, ", ")));
    }
  }
}

void warn_of_different_acl_files(Context& context) {
  std::vector<std::string> members;
  for (const auto& [member, keys] : context.control.profiles().drift()) {
    if (std::ranges::count(keys, "acl_file") != 0) members.push_back(member);
  }
  if (members.empty()) return;
  const bool is_shared = !context.control.shared_settings().value("acl_file").empty();
  context.effect()->warn(
      fmt::format("acl_file has different rules on {}: update it there and run `acl reload`{}",
                  fmt::join(members, ", "), is_shared ? ", unless the cluster's copy applies there" : ""));
}

void note_affected(Effect& effect, const node::Subject& subject) {
  const bool by_client_id = subject.kind == node::SubjectKind::client_id;
  effect.affected().add(by_client_id ? broker::AclSubject::client_id : broker::AclSubject::username,
                        subject.name);
}

}  // namespace meshmq::admin
