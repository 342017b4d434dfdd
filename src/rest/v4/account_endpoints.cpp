// Login, and the accounts of administrators and applications.

#include "admin/context/accounts.hpp"
#include "admin/operations/administrators.hpp"
#include "admin/operations/api_keys.hpp"
#include "rest/contract/body.hpp"
#include "rest/server/api_server.hpp"
#include "rest/v4/account_fields.hpp"

namespace meshmq::rest {

namespace {

void change_admin(ApiServer& api, const Call& call, const std::string& username,
                  const admin::AdministratorChange& wanted) {
  admin::put_administrator(
      api.context(), username, wanted, call.now, [call](const admin::Checked<void>& done) {
        if (done) return call.ok();
        const admin::FieldError& error = done.error();
        if (error.code == Errc::already_exists) return call.fail(Code::user_exists, error.message);
        if (error.code == Errc::not_found) return call.fail(Code::no_user, error.message);
        call.fail(error.field == "role" ? Code::admin_stays : Code::empty_password, error.message);
      });
}

// ---------------------------------------------------------------- logging in

void log_in(ApiServer& api, const Call& call) {
  Body body(call.body.get());
  const std::string username = body.text("username");
  const std::string password = body.text("password");
  if (!body.good()) return call.fail(body.code(), body.problem());
  if (username.empty() || password.empty())
    return call.fail(Code::empty_password, "Username or password undefined");
  if (api.slow_down(call, {LoginAccount::Kind::user, username})) return;
  const Duration lifetime = api.settings().token_lifetime;
  admin::log_in(api.context(), username, password, lifetime, call.now, [=, &api](const auto& login) {
    if (!login) {
      api.failed(call, {LoginAccount::Kind::user, username});
      return call.fail(Code::wrong_password, "Password Error");
    }
    api.succeeded(call, {LoginAccount::Kind::user, username});
    const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(lifetime);
    Call::Members members = {{"token", login->token},
                             {"expires_in", seconds.count()},
                             {"change_password", login->must_change_password},
                             {"role", to_string(admin::role_of(api.context(), username))}};
    if (call.v5) {
      members.emplace_back("version", api.context().host.version());
      members.emplace_back("license", Json::object({{"edition", "ce"}}));
    }
    call.ok(Json::object(members));
  });
}

void log_out(ApiServer& api, const Call& call) {
  admin::log_out(api.context(), call.token, call.now);
  call.ok();
}

void change_password(ApiServer& api, const Call& call) {
  Body body(call.body.get());
  const std::string username(call.get("username"));
  const bool own = !call.token.empty() && call.sso_subject.empty() && call.who == username;
  if (!own && !call.all_rights) return call.forbid();
  const std::string old_password = body.needed("old_pwd");
  const std::string new_password = body.needed("new_pwd");
  if (new_password == admin::well_known_password || new_password == old_password)
    body.fail(Code::bad_parameter, "the new password must differ from the current and the default password");
  if (!body.good()) return call.fail(body.code(), body.problem());
  if (api.slow_down(call, {LoginAccount::Kind::user, username})) return;
  admin::check_administrator(api.context(), username, old_password,
                             [&api, call, username, new_password](admin::Login login) {
                               if (login == admin::Login::wrong) {
                                 api.failed(call, {LoginAccount::Kind::user, username});
                                 // Not 401, on which programs log in again.
                                 if (call.v5)
                                   return call.refuse(400, "ERROR_PWD_NOT_MATCH", "old_pwd is wrong");
                                 return call.fail(Code::wrong_password, "Password Error");
                               }
                               change_admin(api, call, username, {.password = new_password});
                             });
}

// ---------------------------------------------------------------- administrators

void list_admins(ApiServer& api, const Call& call) {
  std::vector<Json> rows;
  for (const auto& [name, user] : admin::administrators_of(api.context()))
    rows.push_back(admin::administrator_json(name, user));
  call.ok(Json::array(rows));
}

void add_admin(ApiServer& api, const Call& call) {
  Body body(call.body.get());
  const std::string username = body.text("username");
  const admin::AdministratorChange wanted{.password = body.text("password"),
                                          .tags = optional_text(body, "tags"),
                                          .role = optional_role(body),
                                          .add = true};
  if (!body.good()) return call.fail(body.code(), body.problem());
  change_admin(api, call, username, wanted);
}

void update_admin(ApiServer& api, const Call& call) {
  Body body(call.body.get());
  admin::AdministratorChange wanted{.tags = optional_text(body, "tags")};
  if (body.has("password")) wanted.password = body.needed("password");
  if (wanted.password == admin::well_known_password)
    body.fail(Code::bad_parameter, "the new password must differ from the current and the default password");
  wanted.role = optional_role(body);
  if (!wanted.password && !wanted.tags && !wanted.role)
    body.fail(Code::missing_parameter, "tags or password is missing");
  if (!body.good()) return call.fail(body.code(), body.problem());
  change_admin(api, call, std::string(call.get("username")), wanted);
}

void delete_admin(ApiServer& api, const Call& call) {
  const auto done = admin::remove_administrator(api.context(), std::string(call.get("username")),
                                                /*even_last=*/false, call.now);
  if (done) return call.ok();
  call.fail(done.error().code == Errc::not_found ? Code::no_user : Code::admin_stays, done.error().message);
}

// ---------------------------------------------------------------- applications

void list_applications(ApiServer& api, const Call& call) {
  call.ok(Json::array(admin::applications_of(api.context()),
                      [](const auto& item) { return admin::application_json(item.first, item.second); }));
}

void show_application(ApiServer& api, const Call& call) {
  const std::string id(call.get("appid"));
  const auto application = admin::application_of(api.context(), id);
  if (!application) return call.fail(Code::unknown, "not_found");
  call.ok(admin::application_json(id, *application));
}

admin::ApiKeyChange read_application(Body& body) {
  admin::ApiKeyChange wanted{.name = optional_text(body, "name"),
                             .description = optional_text(body, "desc"),
                             .enabled = optional_flag(body, "status"),
                             .role = optional_role(body)};
  if (body.has("expired")) wanted.expires_s = body.integer("expired", 0, 0, INT64_MAX / 1000);
  return wanted;
}

void add_application(ApiServer& api, const Call& call) {
  Body body(call.body.get());
  const std::string id = body.needed("app_id");
  const ShortString secret = body.short_text("secret");
  const admin::ApiKeyChange wanted = read_application(body);
  if (!body.good()) return call.fail(body.code(), body.problem());
  const auto key = admin::add_api_key(api.context(), id, secret, wanted, call.now);
  if (!key) return call.fail(Code::bad_parameter, key.error().message);
  call.ok(Json::object({{"secret", key->secret}}));
}

void update_application(ApiServer& api, const Call& call) {
  Body body(call.body.get());
  const admin::ApiKeyChange wanted = read_application(body);
  if (!body.good()) return call.fail(body.code(), body.problem());
  const auto key = admin::update_api_key(api.context(), std::string(call.get("appid")), wanted, call.now);
  if (key) return call.ok();
  key.error().code == Errc::not_found ? call.fail(Code::unknown, "not_found")
                                      : call.fail(Code::admin_stays, key.error().message);
}

void delete_application(ApiServer& api, const Call& call) {
  const bool found = admin::remove_api_key(api.context(), call.get("appid"), call.now);
  found ? call.ok() : call.fail(Code::unknown, "not_found");
}

constexpr Endpoint account_rows[] = {
    {.method = "POST",
     .path = "/auth",
     .name = "auth_user",
     .help = "Log in; the token is valid on all nodes, as `Authorization: Bearer`",
     .run = log_in,
     .data = "Token",
     .body = "Password",
     .credentials = Credentials::none,
     .needs_commit = false},
    {.method = "DELETE",
     .path = "/auth",
     .name = "logout_user",
     .help = "Log out and invalidate the request's token",
     .run = log_out,
     .credentials = Credentials::any_role},
    {.method = "PUT",
     .path = "/change_pwd/:username",
     .name = "change_pwd",
     .help = "Change a password and invalidate the user's tokens; viewers can change only their own",
     .run = change_password,
     .body = "PasswordChange",
     .credentials = Credentials::any_role,
     .changes_password = true},
    {.method = "GET",
     .path = "/users",
     .name = "list_users",
     .help = "List dashboard users",
     .run = list_admins,
     .data = "[Administrator]"},
    {.method = "POST",
     .path = "/users",
     .name = "create_user",
     .help = "Add a dashboard user",
     .run = add_admin,
     .body = "NewAdministrator"},
    {.method = "PUT",
     .path = "/users/:username",
     .name = "update_user",
     .help = "Change a user's tags, role or password; a new password invalidates the user's tokens",
     .run = update_admin,
     .body = "AdministratorChange"},
    {.method = "DELETE",
     .path = "/users/:username",
     .name = "delete_user",
     .help = "Delete a dashboard user and invalidate the user's tokens",
     .run = delete_admin},
    {.method = "GET",
     .path = "/apps",
     .name = "list_apps",
     .help = "List API applications with their secrets",
     .run = list_applications,
     .data = "[Application]",
     .credentials = Credentials::administrator},
    {.method = "POST",
     .path = "/apps",
     .name = "add_app",
     .help = "Add an API application",
     .run = add_application,
     .data = "Secret",
     .body = "NewApplication"},
    {.method = "GET",
     .path = "/apps/:appid",
     .name = "lookup_app",
     .help = "Get an API application",
     .run = show_application,
     .data = "Application",
     .credentials = Credentials::administrator},
    {.method = "PUT",
     .path = "/apps/:appid",
     .name = "update_app",
     .help = "Update the given fields of an API application",
     .run = update_application,
     .body = "ApplicationChange"},
    {.method = "DELETE",
     .path = "/apps/:appid",
     .name = "del_app",
     .help = "Delete an API application",
     .run = delete_application},
};

}  // namespace

std::span<const Endpoint> account_endpoints() {
  return account_rows;
}

}  // namespace meshmq::rest
