#pragma once
// acl_file: rules as Erlang terms, as EMQ X 4 and EMQX 5 write them.

#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "broker/acl/acl_rule.hpp"
#include "node/access/inline_acl.hpp"

namespace meshmq::access {

/// `rules` is of use only if there is no error. Each error begins with its place: `etc/acl.conf:3: ...`.
struct AclFile {
  broker::AclRulesPtr rules;
  std::vector<std::string> errors;
};

///     {allow | deny, all}.
///     {allow | deny, Who, Action, [Topic] | all}.
///
///     Action publish | subscribe | pubsub | all, or {Action, [{qos, 1 | [0, 1]}, {retain, true | false}]}
///     Who    all | {user, Name} | {client, Name} | {ipaddr, "10.0.0.0/8"} | {ipaddrs, ["10.0.0.1", ...]}
///            | {'and', [Who]} | {'or', [Who]} | {client_attr, "name", Name}; also username and clientid
///     Name   "text" | all | {re, "expression"}
///     Topic  "filter", with placeholders (topic/placeholders.hpp); {eq, "filter"} or "eq filter"
///
/// `path` is for errors.
AclFile parse_acl(std::string_view text, const std::string& path);
/// The text of the rules that a value of acl_file names or contains.
Result<std::string> acl_text(const std::string& value);
/// Of either form, this or mosquitto's (mosquitto_acl.hpp). `path` is any value of acl_file.
AclFile read_acl_file(const std::string& path);

/// False if the value of acl_file is `none`, or the rules themselves.
inline bool is_acl_path(std::string_view value) {
  return value != "none" && !value.starts_with('{') && !value.starts_with(node::inline_acl_prefix);
}

/// EMQ X 4.3's shipped rules. They apply where acl_file is not set and acl_nomatch is allow.
std::string_view default_acl();

}  // namespace meshmq::access
