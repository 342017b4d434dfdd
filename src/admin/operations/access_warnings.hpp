#pragma once
// Finds what defeats a change of the access tables, by the settings of this node.

#include "admin/context/context.hpp"
#include "node/access/access_rows.hpp"

namespace meshmq::admin {

/// The configuration defines a user of this name too.
void warn_of_configured_user(Context& context, const node::Subject& subject);
/// The ways in which a client can still log in under the name of a deleted user.
void warn_of_remaining_logins(Context& context, const node::Subject& subject);
/// Call it before the deletion.
void warn_of_user_deletion(Context& context, const node::Subject& subject);
/// The zones and settings that ignore a stored password.
void warn_of_unused_password(Context& context, const node::Subject& subject);
void warn_of_connected_clients(const Context& context, Effect& effect);
/// `key` names the file from which a deleted entry came.
void warn_of_bootstrap_file(const Context& context, const std::string& key);
/// The zones that ignore stored ACL rules, and superuser status.
void warn_of_unused_acl(Context& context, const node::Subject& subject);
void warn_of_missing_rule(const Context& context, std::string_view topic);
/// The ACL sources that overrule a stored denial.
void warn_of_earlier_sources(Context& context);
/// The ACL sources that still grant what the subject's rules no longer allow. nullptr: no rules.
void warn_of_remaining_grants(Context& context, const node::Subject& subject,
                              const broker::AclRulesPtr& before, const broker::AclRulesPtr& after);
/// The running members whose acl_file has other rules than this node's.
void warn_of_different_acl_files(Context& context);
void warn_of_unused_bans(Context& context);

/// Adds the subject to Effect::affected().
void note_affected(Effect& effect, const node::Subject& subject);

}  // namespace meshmq::admin
