#pragma once
// Accounts of the management API (applications and administrators), shared by the commands and the API.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "admin/context/context.hpp"
#include "base/json.hpp"
#include "node/access/api_accounts.hpp"

namespace meshmq::admin {

inline constexpr const char* well_known_password = "public";

Result<node::Role> parse_role(std::string_view word);

/// The configured application applies unless a stored one has the same id.
std::optional<node::Application> application_of(Context& context, const std::string& id);
std::vector<std::pair<std::string, node::Application>> applications_of(Context& context);
/// Whether local programs may still use the default secret: until the first administrator's default password
/// is changed.
bool well_known_secret_counts(Context& context);
/// In EMQ X's format.
Json application_json(const std::string& id, const node::Application& application);

/// Whether this is dashboard.default_user.login, which has no row until its password is changed.
bool is_configured_user(Context& context, const std::string& username);
std::optional<node::Administrator> administrator_of(Context& context, const std::string& username);
/// Includes the configured user (dashboard.default_user.login).
std::vector<std::pair<std::string, node::Administrator>> administrators_of(Context& context);
/// Name, tags and role; never the hash.
Json administrator_json(const std::string& username, const node::Administrator& user);
/// A user that is not known counts as a viewer.
node::Role role_of(Context& context, const std::string& username);
/// Fails for the configured user and for the last user with full access, to prevent a lockout.
Result<void> may_lose_rights(Context& context, const std::string& username);

enum class Login : std::uint8_t {
  wrong,
  good,
  change_first,  ///< the default password, which must be changed
};
/// Takes equally long for an unknown user. The configured password applies until dashboard.default_user.login
/// has a stored row.
void check_administrator(Context& context, const std::string& username, const std::string& password,
                         std::function<void(Login)> done);

}  // namespace meshmq::admin
