// The policy that a command would lead to, for `--dry-run`.

#include <algorithm>
#include <boost/json/parse.hpp>

#include "admin/commands/auth_commands.hpp"
#include "admin/context/acl_json.hpp"
#include "admin/operations/access_warnings.hpp"
#include "admin/operations/acl.hpp"
#include "admin/operations/setting_groups.hpp"
#include "node/access/access_admin.hpp"

namespace meshmq::admin {

namespace {

using CommandWords = std::span<const std::string>;
using Preview = Result<broker::ReviewOptions>;

auto no_preview() {
  return fail(Errc::unsupported,
              "nothing was changed, but there is no preview of this command. There is one of acl add, del, "
              "set and reload, conf acl set, user del, clientid del, banned add, auth revoke, and conf apply "
              "with acl_file, enable_acl_file, allow_anonymous, acl_nomatch or enable_acl");
}

broker::ReviewOptions previewing(broker::AccessCandidate candidate) {
  return {.mode = broker::ReviewMode::preview,
          .candidate = std::make_shared<const broker::AccessCandidate>(std::move(candidate))};
}

broker::AclWho client_named(bool by_client_id, const std::string& name) {
  return {.kind = by_client_id ? broker::AclWho::Kind::client_id : broker::AclWho::Kind::username,
          .text = name};
}

/// The subject's rules after `acl VERB`, in the order of their evaluation.
Result<broker::AclRules> edited_rules(Context& context, const node::Subject& subject, std::string_view verb,
                                      CommandWords rest) {
  node::AccessTables& tables = context.control.access().tables();
  std::vector<node::AclEntry> single = tables.rules_of(subject);
  broker::AclRules list = tables.acl_list(subject).value_or(broker::AclRules());
  if (verb == "add" && rest.size() == 3) {
    const auto added = NewAclRule::of({subject, rest[0], rest[1], rest[2]});
    if (!added) return fail(Errc::invalid_argument, added.error().message);
    single.insert(single.begin(), added->entry());
    if (!added->entry().second.allow) warn_of_earlier_sources(context);
  } else if (verb == "del" && rest.size() == 1) {
    if (std::erase_if(single, [&](const node::AclEntry& one) { return one.first.topic == rest[0]; }) == 0)
      warn_of_missing_rule(context, rest[0]);
  } else if (verb == "set" && rest.size() == 1) {
    boost::system::error_code error;
    auto parsed = parse_acl_rules(boost::json::parse(rest[0], error));
    if (error) return fail(Errc::malformed, "<Rules> is not valid JSON: " + error.message());
    if (!parsed) return parsed;
    if (const auto checked = check_acl_list(context, subject, *parsed); !checked)
      return tl::unexpected(checked.error());
    list = *std::move(parsed);
    if (!std::ranges::all_of(list, &broker::AclRule::allow)) warn_of_earlier_sources(context);
  } else {
    return no_preview();
  }
  broker::AclRules rules;
  for (const auto& [key, row] : single)
    rules.push_back(
        {.allow = row.allow, .action = row.action, .topics = {broker::AclTopic::from_text(key.topic)}});
  rules.insert(rules.end(), list.begin(), list.end());
  warn_of_unused_acl(context, subject);
  warn_of_remaining_grants(context, subject, tables.acl_of(subject), broker::compile_acl(rules));
  return rules;
}

Preview preview_stored_acl(Context& context, std::string_view verb, CommandWords rest) {
  if (rest[0] == "_all") {
    return edited_rules(context, {node::SubjectKind::everybody, {}}, verb, rest.subspan(1))
        .map([](const broker::AclRules& rules) {
          return previewing({.everybody = broker::compile_acl(rules)});
        });
  }
  const bool by_client_id = rest[0] == "clientid";
  if (!by_client_id && rest[0] != "username") return no_preview();
  const auto rules = edited_rules(
      context, {by_client_id ? node::SubjectKind::client_id : node::SubjectKind::username, rest[1]}, verb,
      rest.subspan(2));
  if (!rules) return tl::unexpected(rules.error());
  const auto whom = by_client_id ? broker::AclSubject::client_id : broker::AclSubject::username;
  broker::ReviewOptions options = previewing({.named = {{whom, rest[1], broker::compile_acl(*rules)}}});
  options.scope.all = false;
  options.scope.add(whom, rest[1]);
  return options;
}

/// The clients of a name that is also configured, or a SCRAM user, stay connected.
Preview preview_user_deletion(Context& context, bool by_client_id, const std::string& name) {
  const node::AccessAdmin& access = context.control.access();
  const bool is_configured =
      std::ranges::any_of(access.config().users, [&](const node::ConfiguredUser& user) {
        return user.by_client_id == by_client_id && user.name == name;
      });
  const node::Subject subject{by_client_id ? node::SubjectKind::client_id : node::SubjectKind::username,
                              name};
  warn_of_user_deletion(context, subject);
  if (is_configured || !access.tables().user(subject) ||
      (!by_client_id && access.tables().is_scram_user(name)))
    return previewing({});
  return previewing({.deleted_user = client_named(by_client_id, name)});
}

Preview preview_ban(Context& context, const std::string& as, const std::string& who) {
  auto subject = node::Subject::of_ban(as, who);
  if (!subject) return tl::unexpected(subject.error());
  warn_of_unused_bans(context);
  if (subject->kind == node::SubjectKind::peerhost) subject->kind = node::SubjectKind::network;
  if (!subject->is_pattern())
    return previewing({.banned = client_named(subject->kind == node::SubjectKind::client_id, who)});
  return subject->pattern().map([](const broker::AclWho& banned) { return previewing({.banned = banned}); });
}

Preview preview_values(Context& context, const ConfigValues& values) {
  for (const std::string& warning : context.configuration->warnings_for(values, /*cluster=*/true))
    context.effect()->warn(warning);
  return context.access->preview_of(values);
}

Preview preview_reload(Context& context) {
  for (const std::string& warning : context.configuration->acl_warnings()) context.effect()->warn(warning);
  if (!context.control.alone()) context.effect()->warn("`acl reload` reads the file on this node only");
  return context.access->preview_of({});
}

/// The effect of other keys depends on backends, which a preview does not query.
Preview preview_settings(Context& context, CommandWords pairs) {
  constexpr std::string_view known[] = {"acl_file", "enable_acl_file", "allow_anonymous", "acl_nomatch",
                                        "enable_acl"};
  ConfigValues values;
  for (const std::string& pair : pairs) {
    const std::string key = pair.substr(0, pair.find('='));
    const std::string name = key.starts_with("zone.") ? key.substr(key.rfind('.') + 1) : key;
    if (key == pair || std::ranges::count(known, name) == 0) return no_preview();
    values.emplace_back(key, pair.substr(key.size() + 1));
  }
  return preview_values(context, values);
}

}  // namespace

Result<broker::ReviewOptions> preview_options(Context& context, std::span<const std::string> words) {
  if (words.size() < 2) return no_preview();
  context.effect()->set_preview();
  const std::string form = words[0] + ' ' + words[1];
  const CommandWords rest = words.subspan(2);
  if (form == "auth revoke" && rest.empty()) return previewing({});
  if (form == "acl reload" && rest.empty()) return preview_reload(context);
  if (words[0] == "acl" && rest.size() >= 2) return preview_stored_acl(context, words[1], rest);
  if ((form == "user del" || form == "clientid del") && rest.size() == 1)
    return preview_user_deletion(context, words[0] == "clientid", rest[0]);
  if (form == "banned add" && rest.size() >= 2 && rest.size() <= 4)
    return preview_ban(context, rest[0], rest[1]);
  if (form == "conf apply" && !rest.empty()) return preview_settings(context, rest);
  if (form != "conf acl" || rest.size() != 2 || rest[0] != "set") return no_preview();
  return acl_file_replacement(rest[1]).and_then(
      [&](const ConfigValues& values) { return preview_values(context, values); });
}

}  // namespace meshmq::admin
