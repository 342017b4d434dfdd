#pragma once
// Query results that are read by column name: auth.*.result_format = named.

#include <string>
#include <vector>

#include "access/backend_settings.hpp"
#include "db/driver.hpp"
#include "node/access/auth_backend.hpp"

namespace meshmq::access {

inline bool reads_by_name(const BackendSettings& settings) {
  return settings.text("result_format") == "named";
}

/// password_hash, salt, is_superuser, and password as another name for the first.
std::vector<std::string> user_columns();
/// `rows` have at least the first three user_columns(). The first row counts.
node::AuthAnswer named_user_answer(const std::string& scheme, const db::Rows& rows);

/// permission, action, topic, qos, retain, and topics as another name for topic.
std::vector<std::string> rule_columns();
/// `rows` have rule_columns(). The first row that matches decides.
node::AuthAnswer named_rules_answer(const db::Rows& rows);
/// Filter and action in turns; an action is a word, or JSON with action, qos and retain. They only allow.
node::AuthAnswer named_redis_rules_answer(const db::Row& fields);

}  // namespace meshmq::access
