#pragma once
// The keys client_attrs.*: expressions over what a client presents when it connects.

#include <map>
#include <string>

#include "base/log.hpp"
#include "base/result.hpp"
#include "config/contract/config.hpp"
#include "node/access/auth_backend.hpp"
#include "rule/sql/statement.hpp"

namespace meshmq::access {

/// Empty if there are no expressions. One that fails for a client, or gives empty text, sets nothing.
/// Thread rule of the result: one owner.
Result<node::InitialAttributes> make_initial_attributes(const std::map<std::string, std::string>& expressions,
                                                        rule::Variables environment = {}, Logger log = {},
                                                        bool prefer_sql = false);

/// The keys auth.*.precondition. They see zones and listeners by their names in EMQX 5.
Result<node::Preconditions> make_preconditions(const config::Config& config);

/// Whether the expression is valid SQL, the only language of version 0.2.
bool is_sql_attribute(const std::string& expression);
/// Whether the expression is valid in both languages, and their results are known to differ for some client.
bool attribute_languages_differ(const std::string& expression);

}  // namespace meshmq::access
