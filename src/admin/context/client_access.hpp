#pragma once
// Changes to the users, ACL lists and bans of MQTT clients, shared by commands, the API and imports.

#include <functional>
#include <optional>
#include <string>

#include "base/result.hpp"
#include "base/time.hpp"
#include "node/access/access_rows.hpp"

namespace meshmq::admin {

class Context;

/// What the ID of a user is where nothing else says so: see auth.mnesia.lookup.
node::SubjectKind user_kind(Context& context);

/// What is not set stays as it is.
struct UserChange {
  std::optional<std::string> password{};
  std::optional<bool> superuser{};
  bool add = false;
};
/// Fails with Errc::already_exists or Errc::not_found. The password is hashed on another thread.
void put_user(Context& context, const node::Subject& subject, const UserChange& change, Now now,
              std::function<void(const Result<node::UserRow>&)> done);

/// Fails above acl_list_max_rules, and while a node of version 0.1 is running.
Result<void> check_acl_list(Context& context, const node::Subject& subject, const broker::AclRules& rules);
/// Replaces the subject's list, if it passes that check.
Result<void> put_acl_list(Context& context, const node::Subject& subject, const broker::AclRules& rules,
                          Now now);
/// A pattern is refused unless all members are known to support it.
Result<void> put_ban(Context& context, const node::Subject& subject, const node::BanRow& row, Now now);

}  // namespace meshmq::admin
