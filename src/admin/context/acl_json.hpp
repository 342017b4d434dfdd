#pragma once
// Ordered ACL rules in JSON, as the API, exports, tokens and HTTP backends write them.

#include <boost/json/fwd.hpp>

#include "base/json.hpp"
#include "base/result.hpp"
#include "broker/acl/acl_fields.hpp"

namespace meshmq::admin {

/// `{"permission", "action", "topic" or "topics", "qos", "retain"}`. Annotations such as `id` are ignored.
/// Any other member is an error, because without its condition a rule might allow too much.
Result<broker::AclFields> parse_acl_fields(const boost::json::value& value);
/// A list of such objects. Errors start with the number of the rule.
Result<broker::AclRules> parse_acl_rules(const boost::json::value& value);
/// One object for each topic. `qos` and `retain` appear only if they restrict the rule.
Json acl_rules_json(const broker::AclRules& rules);

}  // namespace meshmq::admin
