#pragma once
// Databases take `ANN` or `ann ` for `ann`, while ACLs and bans compare bytes. These helpers keep a client
// from logging in as a user and escaping that user's rules.

#include <string>
#include <string_view>
#include <vector>

#include "db/driver.hpp"
#include "node/access/auth_backend.hpp"

namespace meshmq::access {

/// The refusal of a client whose name the database knows only in another spelling.
node::AuthAnswer inexact_name_answer(std::string_view backend);

/// Adds `test`, a format for column and placeholder, to each condition `column = '%u'` or `column = '%c'`.
/// The original condition stays, so that its index is used.
std::string with_exact_conditions(const std::string& statement, std::string_view test);

/// Rewrites deny rows whose user name or client id differs from the client's only in ASCII case or trailing
/// spaces, so that they match it. Pass nullptr for a value that the rows were not selected by.
void widen_deny_rows(db::Rows& rows, const std::string* username, const std::string* client_id);

/// The attributes that an LDAP base or filter compares with the whole of `${user}`.
std::vector<std::string> name_attributes(const std::string& search);

/// Whether the cells hold names, but not `name`.
bool lacks_name(std::span<const db::Cell> cells, std::string_view name);

}  // namespace meshmq::access
