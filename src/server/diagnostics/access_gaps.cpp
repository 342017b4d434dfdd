#include "server/diagnostics/access_gaps.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "cluster/cluster.hpp"
#include "config/anonymous.hpp"

namespace meshmq::server {

namespace {

bool selects_by_username(const broker::AclWho& who) {
  using Kind = broker::AclWho::Kind;
  return who.kind == Kind::username || who.kind == Kind::username_pattern ||
         std::ranges::any_of(who.parts, selects_by_username);
}

bool trusts_username(const broker::AclRule& rule) {
  return selects_by_username(rule.who) || std::ranges::any_of(rule.topics, [](const broker::AclTopic& one) {
           return one.filter.find("%u") != std::string::npos ||
                  one.filter.find("${username}") != std::string::npos;
         });
}

bool has_client_id_accounts(const node::AccessAdmin& access) {
  return std::ranges::any_of(access.config().users, &node::ConfiguredUser::by_client_id) ||
         (access.config().access.lookup != node::AccessSettings::Lookup::username &&
          access.tables().scan_users(node::SubjectKind::client_id).size.value_or(0) > 0);
}

}  // namespace

Findings check_binding(const node::AccessAdmin& access) {
  const cluster::Cluster& members = access.cluster_view();
  std::vector<std::string> older = members.available_peers();
  std::erase_if(older, [&](const std::string& peer) {
    return members.has_feature(peer, cluster::wire::feature_binding);
  });
  if (older.empty() || !access.config().broker.bind_sessions) return {};
  return {{"binding_ignored", Severity::warning,
           fmt::format("nodes of an earlier version ignore auth.bind_sessions ({})", fmt::join(older, ", ")),
           "Upgrade them."}};
}

Findings check_usernames(const node::AccessAdmin& access, const broker::AclRulesPtr& rules) {
  const bool names_can_differ = access.config().broker.in_any_zone(
      [](const broker::Config& zone) { return zone.enable_acl && !zone.use_username_as_clientid; });
  if (!rules || !names_can_differ || !has_client_id_accounts(access) ||
      std::ranges::none_of(*rules, trusts_username))
    return {};
  return {{"unproven_usernames", Severity::warning,
           "the ACL trusts usernames, but a client that logs in by its client ID can choose one",
           "Replace the accounts of `meshmq_ctl clientid list` with users, or match client IDs in the ACL."}};
}

Findings check_empty_start(const config::Config& running, const config::Config& files) {
  if (config::anonymous_access(running) || !config::anonymous_access(files)) return {};
  return {{"open_without_data", Severity::warning,
           "after losing its data, this node would accept anonymous clients until it has rejoined",
           "Set allow_anonymous = false in the configuration file too."}};
}

}  // namespace meshmq::server
