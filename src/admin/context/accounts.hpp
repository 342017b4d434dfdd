#pragma once
// Applications and administrators of the management API, as its commands and the API itself change them.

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

/// The one of the configuration counts as long as no row of the tables has its id.
std::optional<node::Application> application_of(Context& context, const std::string& id);
std::vector<std::pair<std::string, node::Application>> applications_of(Context& context);
/// Whether the secret that everybody knows still does for programs of this machine: until the first
/// administrator has a password of his own.
bool well_known_secret_counts(Context& context);
/// As EMQ X has it.
Json application_json(const std::string& id, const node::Application& application);
/// Makes a secret if there is none, and returns it. Fails if the id is known or empty.
Result<std::string> add_application(Context& context, const std::string& id, node::Application application,
                                    Now now);
/// Fails if the application of the configuration would become a viewer: a version without roles would take
/// the configured secret for all rights.
Result<void> store_application(Context& context, const std::string& id, const node::Application& application,
                               Now now);

struct NewPassword {
  std::string password;
  std::string tags{};
  bool add = false;  ///< false: the user must be known, and keeps his tags and role
  node::Role role = node::Role::administrator;
};
/// The user of the configuration (dashboard.default_user.login) is one of them.
std::vector<std::pair<std::string, node::Administrator>> administrators_of(Context& context);
/// Name, tags and role; never the hash.
Json administrator_json(const std::string& username, const node::Administrator& user);
/// A user that is not known counts as a viewer.
node::Role role_of(Context& context, const std::string& username);
/// Fails for the user of the configuration and for the last one with all rights: somebody has to keep them.
Result<void> may_lose_rights(Context& context, const std::string& username);
/// The role counts from the user's next request on, on all nodes.
Result<void> set_role(Context& context, const std::string& username, node::Role role, Now now);
Result<void> delete_administrator(Context& context, const std::string& username, Now now);
/// The hash is made where it holds up nobody. Fails if the user is known, or is not.
void put_administrator(Context& context, const std::string& username, const NewPassword& wanted, Now now,
                       std::function<void(const Result<void>&)> done);
enum class Login : std::uint8_t {
  wrong,
  good,
  change_first,  ///< it is the password that everybody knows
};
/// Takes as long for a user that is not known. As long as dashboard.default_user.login has no row of its own,
/// the password of the configuration counts.
void check_administrator(Context& context, const std::string& username, const std::string& password,
                         std::function<void(Login)> done);

}  // namespace meshmq::admin
