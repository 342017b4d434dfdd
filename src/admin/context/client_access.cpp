#include "admin/context/client_access.hpp"

#include <fmt/format.h>

#include <memory>
#include <utility>

#include "admin/context/context.hpp"
#include "node/access/access_admin.hpp"
#include "sasl/password_hash.hpp"

namespace meshmq::admin {

node::SubjectKind user_kind(Context& context) {
  const bool by_client_id =
      context.control.access().config().access.lookup == node::AccessSettings::Lookup::client_id;
  return by_client_id ? node::SubjectKind::client_id : node::SubjectKind::username;
}

void put_user(Context& context, const node::Subject& subject, const UserChange& change, Now now,
              std::function<void(const Result<node::UserRow>&)> done) {
  if (subject.name.empty() || subject.name.size() > 0xFFFF)
    return done(fail(Errc::invalid_argument, "the name must be 1 to 65535 bytes long"));
  if (change.add && !change.password)
    return done(fail(Errc::invalid_argument, "a new user needs a password"));
  node::AccessAdmin& access = context.control.access();
  const auto hash = std::make_shared<std::string>();
  const auto work = [hash, hashing = access.config().password_hashing, password = change.password,
                     salt = access.salt()] {
    if (password) *hash = sasl::hash_password(hashing, *password, salt);
  };
  context.host.offload(work, [&access, subject, change, now, hash, finish = std::move(done)] {
    const auto known = access.tables().user(subject);
    if (known && change.add) return finish(fail(Errc::already_exists, "existed"));
    if (!known && !change.add) return finish(fail(Errc::not_found, "noexisted"));
    node::UserRow row = known.value_or(node::UserRow{.created_at = now.wall});
    if (change.password) row.hash = std::move(*hash);
    row.superuser = change.superuser.value_or(row.superuser);
    row.from_bootstrap = false;
    access.tables().put_user(subject, row, now);
    finish(row);
  });
}

Result<void> check_acl_list(Context& context, const node::Subject& subject, const broker::AclRules& rules) {
  node::AccessAdmin& access = context.control.access();
  if (subject.name.empty() != (subject.kind == node::SubjectKind::everybody) || subject.name.size() > 0xFFFF)
    return fail(Errc::invalid_argument, "the name must be 1 to 65535 bytes long");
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
  context.control.access().tables().put_acl_list(subject, rules, now);
  return {};
}

Result<void> put_ban(Context& context, const node::Subject& subject, const node::BanRow& row, Now now) {
  if (row.by.size() > 0xFFFF || row.reason.size() > 0xFFFF)
    return fail(Errc::invalid_argument, "by or reason is longer than 65535 bytes");
  node::AccessTables& tables = context.control.access().tables();
  const std::string member =
      subject.is_pattern() ? tables.outdated_member(/*or_unknown=*/true) : std::string();
  if (!member.empty())
    return fail(Errc::unsupported,
                fmt::format("{} is not known to support bans by pattern: start or upgrade it first", member));
  tables.put_ban(subject, row, now);
  return {};
}

}  // namespace meshmq::admin
