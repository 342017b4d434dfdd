// Login, and the accounts of administrators and applications.

#include "admin/context/accounts.hpp"
#include "node/access/access_admin.hpp"
#include "rest/contract/body.hpp"
#include "rest/server/api_server.hpp"

namespace meshmq::rest {

namespace {

std::string new_token(admin::Context& context) {
  constexpr std::string_view digits = "0123456789abcdef";
  std::string text;
  for (const char c : context.control.access().salt() + context.control.access().salt()) {
    const auto byte = static_cast<unsigned char>(c);
    text += {digits[byte >> 4], digits[byte & 15]};
  }
  return text;
}

node::Role read_role(Body& body, node::Role otherwise) {
  if (!body.has("role")) return otherwise;
  const auto role = admin::parse_role(body.text("role"));
  if (!role) body.fail(Code::bad_parameter, role.error().message);
  return role.value_or(node::Role::viewer);
}

void refuse_user_change(const Call& call, const Error& error) {
  call.fail(error.code == Errc::not_found ? Code::no_user : Code::admin_stays, error.message);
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
  admin::check_administrator(api.context(), username, password, [&api, call, username](admin::Login login) {
    if (login == admin::Login::wrong) {
      api.failed(call, {LoginAccount::Kind::user, username});
      return call.fail(Code::wrong_password, "Password Error");
    }
    api.succeeded(call, {LoginAccount::Kind::user, username});
    const std::string token = new_token(api.context());
    const bool change_first = login == admin::Login::change_first;
    api.tokens().add(token,
                     {.username = username,
                      .hash = api.password_hash(username).value_or(std::string()),
                      .until = {},
                      .change_first = change_first},
                     call.now);
    const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(api.tokens().lifetime());
    Call::Members members = {{"token", token},
                             {"expires_in", seconds.count()},
                             {"change_password", change_first},
                             {"role", to_string(admin::role_of(api.context(), username))}};
    if (call.v5) {
      members.emplace_back("version", api.context().host.version());
      members.emplace_back("license", Json::object({{"edition", "ce"}}));
    }
    call.ok(Json::object(members));
  });
}

void log_out(ApiServer& api, const Call& call) {
  api.tokens().end(call.token);
  call.ok();
}

/// Ends the user's logins.
void set_password(ApiServer& api, const Call& call, const std::string& username,
                  const std::string& password) {
  admin::put_administrator(api.context(), username, {.password = password}, call.now,
                           [&api, call, username](const Result<void>& done) {
                             if (!done) return call.fail(Code::unknown, done.error().message);
                             api.tokens().forget(username);
                             call.ok();
                           });
}

void change_password(ApiServer& api, const Call& call) {
  Body body(call.body.get());
  const std::string username(call.get("username"));
  const bool own = !call.token.empty() && call.who == username;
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
                               set_password(api, call, username, new_password);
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
  const admin::NewPassword wanted{.password = body.text("password"),
                                  .tags = body.text("tags"),
                                  .add = true,
                                  .role = read_role(body, node::Role::administrator)};
  if (!body.good()) return call.fail(body.code(), body.problem());
  admin::put_administrator(api.context(), username, wanted, call.now, [call](const Result<void>& done) {
    if (done) return call.ok();
    const bool known = done.error().code == Errc::already_exists;
    call.fail(known ? Code::user_exists : Code::empty_password, done.error().message);
  });
}

void update_admin(ApiServer& api, const Call& call) {
  Body body(call.body.get());
  const std::string username(call.get("username"));
  const std::string tags = body.text("tags");
  const bool another_password = body.has("password");
  const std::string password = another_password ? body.needed("password") : "";
  if (password == admin::well_known_password)
    body.fail(Code::bad_parameter, "the new password must differ from the current and the default password");
  const node::Role role = read_role(body, node::Role::viewer);
  if (!another_password && !body.has("tags") && !body.has("role"))
    body.fail(Code::missing_parameter, "tags or password is missing");
  if (!body.good()) return call.fail(body.code(), body.problem());
  if (body.has("role")) {
    const auto set = admin::set_role(api.context(), username, role, call.now);
    if (!set) return refuse_user_change(call, set.error());
  }
  node::ApiAccounts& accounts = api.context().control.access().accounts();
  auto user = accounts.administrator(username);
  const bool first = (another_password || body.has("role")) && username == api.context().defaults.user.id;
  if (!user && !first) return call.fail(Code::no_user, "Username Not Found");
  if (user && body.has("tags")) {
    user->tags = tags;
    accounts.put_administrator(username, *user, call.now);
  }
  another_password ? set_password(api, call, username, password) : call.ok();
}

void delete_admin(ApiServer& api, const Call& call) {
  const std::string username(call.get("username"));
  // Only meshmq_ctl may delete the last administrator: it can make the next one.
  if (username != api.context().defaults.user.id) {
    const auto allowed = admin::may_lose_rights(api.context(), username);
    if (!allowed) return refuse_user_change(call, allowed.error());
  }
  const auto deleted = admin::delete_administrator(api.context(), username, call.now);
  if (!deleted) return refuse_user_change(call, deleted.error());
  api.tokens().forget(username);
  call.ok();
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

/// What the body says of one.
void read_application(Body& body, node::Application& application) {
  constexpr std::int64_t seconds_max = INT64_MAX / 1000;
  if (body.has("name")) application.name = body.text("name");
  if (body.has("desc")) application.description = body.text("desc");
  application.enabled = body.boolean("status", application.enabled);
  application.expires_s = body.integer("expired", application.expires_s, 0, seconds_max);
  application.role = read_role(body, application.role);
}

void add_application(ApiServer& api, const Call& call) {
  Body body(call.body.get());
  const std::string id = body.needed("app_id");
  node::Application application;
  application.secret = body.text("secret");
  read_application(body, application);
  if (!body.good()) return call.fail(body.code(), body.problem());
  const auto secret = admin::add_application(api.context(), id, application, call.now);
  if (!secret) return call.fail(Code::bad_parameter, secret.error().message);
  call.ok(Json::object({{"secret", *secret}}));
}

void update_application(ApiServer& api, const Call& call) {
  Body body(call.body.get());
  const std::string id(call.get("appid"));
  auto application = admin::application_of(api.context(), id);
  if (!application) return call.fail(Code::unknown, "not_found");
  read_application(body, *application);
  if (!body.good()) return call.fail(body.code(), body.problem());
  const auto stored = admin::store_application(api.context(), id, *application, call.now);
  stored ? call.ok() : call.fail(Code::admin_stays, stored.error().message);
}

void delete_application(ApiServer& api, const Call& call) {
  const bool found =
      api.context().control.access().accounts().remove_application(call.get("appid"), call.now);
  found ? call.ok() : call.fail(Code::unknown, "not_found");
}

constexpr Endpoint account_rows[] = {
    {.method = "POST",
     .path = "/auth",
     .name = "auth_user",
     .help = "Log in; the token is valid on this node, as `Authorization: Bearer`",
     .run = log_in,
     .data = "Token",
     .body = "Password",
     .credentials = Credentials::none},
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
     .credentials = Credentials::any_role},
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
     .help = "Delete a dashboard user and invalidate the user's tokens on this node",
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
