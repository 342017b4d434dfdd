#pragma once
// Rules and times as tokens and services write them in JSON.

#include <boost/json/value.hpp>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.hpp"
#include "base/time.hpp"
#include "broker/acl/acl_rule.hpp"

namespace meshmq::access {

std::optional<boost::json::object> parse_json_object(std::string_view text);
/// Empty if the member is missing or no string.
std::string json_text(const boost::json::object& object, std::string_view name);
/// Seconds since 1970: a number, or digits in quotes.
std::optional<WallMillis> json_time(const boost::json::value& value);
/// `true` or 1, also in quotes; nullptr is false.
bool json_is_true(const boost::json::value* value);
/// The texts and integers in the member `client_attrs`.
topic::Attributes json_attributes(const boost::json::object& object);
/// A whitelist `{"pub": [...], "sub": [...], "all": [...]}`, or what admin::parse_acl_rules() reads.
Result<broker::AclRulesPtr> json_rules(const boost::json::value& value);

}  // namespace meshmq::access
