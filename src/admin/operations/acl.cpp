#include "admin/operations/acl.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <algorithm>
#include <map>
#include <set>

#include "admin/context/ask_nodes.hpp"
#include "admin/context/bulk.hpp"
#include "admin/context/formats.hpp"
#include "admin/operations/access_warnings.hpp"
#include "base/short_string.hpp"
#include "node/access/access_admin.hpp"
#include "topic/filter.hpp"

namespace meshmq::admin {

namespace {

Result<void> check_acl_subject(const node::Subject& subject) {
  if (subject.kind == node::SubjectKind::everybody ? subject.name.empty()
                                                   : ShortString::is_name(subject.name))
    return {};
  return fail(Errc::invalid_argument, "the name must be 1 to 65535 bytes long");
}

/// `before` are the subject's former rules, if the change may have removed some.
void report_acl_change(Context& context, const node::Subject& subject,
                       const broker::AclRulesPtr& before = {}) {
  warn_of_unused_acl(context, subject);
  if (before)
    warn_of_remaining_grants(context, subject, before, context.control.access().tables().acl_of(subject));
  note_affected(*context.effect(), subject);
}

}  // namespace

Checked<NewAclRule> NewAclRule::of(const Request& request) {
  if (const auto checked = check_acl_subject(request.subject); !checked)
    return tl::unexpected(checked.error());
  const auto where = broker::AclTopic::from_text(request.topic);
  if (!topic::is_valid_filter(where.filter)) return must_be("topic", "a valid topic filter");
  if (!where.unknown_placeholder().empty())
    return fail(Errc::invalid_argument, unknown_placeholder_error(where));
  const auto action = action_of(request.action);
  if (!action) return must_be("action", "pub, sub or pubsub");
  if (request.access != "allow" && request.access != "deny") return must_be("access", "allow or deny");
  return NewAclRule({node::AclKey{request.subject, request.topic},
                     node::AclRow{.action = *action, .allow = request.access == "allow"}});
}

void add_acl_rules(Context& context, std::span<const NewAclRule> rules, Now now) {
  const WallMillis first = std::max(now.wall, context.newest_acl_rule + 1);
  std::map<node::Subject, WallMillis> earlier;
  for (const NewAclRule& rule : rules) {
    auto [key, row] = rule.entry();
    row.created_at = first + earlier[key.subject]++;
    context.newest_acl_rule = std::max(context.newest_acl_rule, row.created_at);
    context.control.access().tables().put_acl_rule(key.subject, key.topic, row, now);
  }
  for (const auto& [subject, count] : earlier) report_acl_change(context, subject);
  if (std::ranges::any_of(rules, [](const NewAclRule& rule) { return !rule.entry().second.allow; }))
    warn_of_earlier_sources(context);
}

void remove_acl_rule(Context& context, const node::Subject& subject, std::string_view topic, Now now) {
  node::AccessTables& tables = context.control.access().tables();
  if (!check_acl_subject(subject)) return warn_of_missing_rule(context, topic);
  const broker::AclRulesPtr before = tables.acl_of(subject);
  tables.remove_acl_rule(subject, topic, now) ? report_acl_change(context, subject, before)
                                              : warn_of_missing_rule(context, topic);
}

Result<void> check_acl_list(Context& context, const node::Subject& subject, const broker::AclRules& rules) {
  node::AccessAdmin& access = context.control.access();
  if (auto checked = check_acl_subject(subject); !checked) return checked;
  std::size_t count = 0;
  for (const broker::AclRule& rule : rules) count += rule.everywhere ? 1 : rule.topics.size();
  if (const std::size_t limit = access.config().access.acl_list_rules_max; count > limit)
    return fail(Errc::limit_exceeded,
                fmt::format("{} rules are more than acl_list_max_rules ({})", count, limit));
  if (const std::string member = access.tables().outdated_member(/*or_unknown=*/false); !member.empty())
    return fail(Errc::unsupported, fmt::format("{} does not support ACL lists: upgrade it first", member));
  return {};
}

Result<void> put_acl_list(Context& context, const node::Subject& subject, const broker::AclRules& rules,
                          Now now) {
  if (auto checked = check_acl_list(context, subject, rules); !checked) return checked;
  node::AccessTables& tables = context.control.access().tables();
  const broker::AclRulesPtr before = tables.acl_of(subject);
  tables.put_acl_list(subject, rules, now);
  report_acl_change(context, subject, before);
  if (!std::ranges::all_of(rules, &broker::AclRule::allow)) warn_of_earlier_sources(context);
  return {};
}

Result<void> put_or_remove_acl_list(Context& context, const node::AclListEntry& list, bool replace, Now now) {
  const auto& [subject, rules] = list;
  if (auto checked = check_acl_subject(subject); !checked) return checked;
  if (!replace && context.control.access().tables().acl_list(subject))
    return fail(Errc::already_exists, "this ACL list already exists");
  if (!rules.empty()) return put_acl_list(context, subject, rules, now);
  remove_acl_list(context, subject, now);
  return {};
}

Result<void> add_acl_lists(Context& context, std::span<const node::AclListEntry> lists, Now now) {
  node::AccessTables& tables = context.control.access().tables();
  std::set<node::Subject> seen;
  for (const auto& [subject, rules] : lists) {
    if (const auto checked = check_acl_list(context, subject, rules); !checked)
      return fail(checked.error().code,
                  fmt::format("entry {}: {}", seen.size() + 1, checked.error().message));
    if (tables.acl_list(subject))
      return fail(Errc::already_exists, subject.name + " already has an ACL list");
    if (!seen.insert(subject).second) return fail(Errc::invalid_argument, subject.name + " appears twice");
  }
  for (const auto& [subject, rules] : lists) {
    tables.put_acl_list(subject, rules, now);
    report_acl_change(context, subject);
  }
  return {};
}

bool remove_acl_list(Context& context, const node::Subject& subject, Now now) {
  node::AccessTables& tables = context.control.access().tables();
  const broker::AclRulesPtr before = tables.acl_of(subject);
  const bool existed = tables.remove_acl_list(subject, now);
  if (existed) report_acl_change(context, subject, before);
  return existed;
}

void remove_all_acls(Context& context, std::function<void()> done) {
  using enum node::SubjectKind;
  node::AccessTables& tables = context.control.access().tables();
  std::vector<node::Jobs::Step> steps;
  for (const node::SubjectKind kind : {everybody, username, client_id}) {
    steps.push_back(
        writing_each(tables.scan_acl_lists(kind), [&tables](const node::AclListEntry& list, Now now) {
          tables.remove_acl_list(list.first, now);
          return list.first.name.size();
        }));
  }
  steps.push_back(writing_each(tables.scan_rules_by_key(), [&tables](const node::AclEntry& rule, Now now) {
    tables.remove_acl_rule(rule.first.subject, rule.first.topic, now);
    return rule.first.topic.size();
  }));
  context.effect()->affects_all();
  run_writes(context, "deleting ACL rules", in_sequence(std::move(steps)), std::move(done));
}

Result<std::size_t> reload_acl_file(Context& context) {
  auto count = context.host.reload_acl();
  if (count && context.configuration != nullptr) {
    for (const std::string& warning : context.configuration->acl_warnings()) context.effect()->warn(warning);
    warn_of_different_acl_files(context);
    context.effect()->affects_all();
  }
  return count;
}

void clear_access_cache(Context& context, const broker::Forgetting& what, const std::string& only, Now now,
                        const std::function<void(const Result<void>&)>& done) {
  if (only.empty() || only == context.name) context.control.access().forget(what, now);
  std::vector<std::string> peers = context.control.status().running_nodes;
  std::erase_if(peers, [&](const std::string& peer) {
    return peer == context.name || (!only.empty() && peer != only);
  });
  const RemoteCommand command{
      {"auth", "forget-here", what.client_id, what.username, what.acl_only ? "rules" : "all"}};
  const auto ask = [&](const std::string& peer, auto take) { context.ask_peer(peer, command, now, take); };
  ask_nodes<Answer>(peers, ask, [done](const NodeReplies<Answer>& replies) {
    // A node too old to know the command has no backends, so any answer will do.
    const std::vector<std::string> silent = silent_nodes(replies);
    if (silent.empty()) return done({});
    done(fail(Errc::unreachable,
              fmt::format("these nodes did not respond and may still have cached results: {}",
                          fmt::join(silent, ", "))));
  });
}

}  // namespace meshmq::admin
