#pragma once
// Rows of databases, in the formats of EMQ X 4.3, as answers.

#include <string_view>

#include "db/driver.hpp"
#include "node/access/auth_backend.hpp"

namespace meshmq::access {

/// A row of hash and, if the scheme has one, salt.
node::AuthAnswer password_answer(std::string_view scheme, const db::Row& row);
/// The values of a directory's userPassword, of which any may fit.
node::AuthAnswer directory_password_answer(const db::Cell& values);
/// A superuser if there is one row, which begins with the database's word for true.
node::AuthAnswer superuser_answer(const db::Rows& rows, std::string_view yes);

/// Rows of allow, ipaddr, username, clientid, access and topic. The last row decides first.
node::AuthAnswer sql_rules_answer(const db::Rows& rows);
/// Filter and access in turns: a whitelist.
node::AuthAnswer redis_rules_answer(const db::Row& fields);
/// Documents as their arrays publish, subscribe and pubsub: a whitelist.
node::AuthAnswer mongo_rules_answer(const db::Rows& documents);
/// An entry as its DN and the same three lists. They only allow.
node::AuthAnswer directory_rules_answer(const db::Row& entry);

}  // namespace meshmq::access
