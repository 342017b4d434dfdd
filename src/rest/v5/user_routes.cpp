// The built-in users, below /api/v5/authentication.

#include "admin/data/user_import.hpp"
#include "admin/operations/users.hpp"
#include "node/access/access_admin.hpp"
#include "rest/contract/body.hpp"
#include "rest/v5/answers.hpp"
#include "rest/v5/routes.hpp"

namespace meshmq::rest::v5 {

namespace {

/// Runs the handler if the path names the built-in database, and some zone authenticates with it.
template <void (*Handler)(ApiServer&, const Call&)>
void with_built_in_users(ApiServer& api, const Call& call) {
  if (call.get("id") == "scram:built_in_database")
    return call.refuse(501, "NOT_IMPLEMENTED", "Use `meshmq_ctl sasl scram` for SCRAM users.");
  if (call.get("id") != "password_based:built_in_database")
    return call.refuse(404, "NOT_FOUND", "only password_based:built_in_database has users");
  const bool is_used = api.context().control.access().config().broker.in_any_zone(
      [](const broker::Config& zone) { return !node::lacks_built_in(zone.auth_order); });
  if (!is_used)
    return call.refuse(404, "NOT_FOUND", "the built-in database is not an authenticator: see auth_order");
  Handler(api, call);
}

node::Subject user_in_path(ApiServer& api, const Call& call) {
  return {admin::user_kind(api.context()), std::string(call.get("user_id"))};
}

Json user_object(const std::string& name, const node::UserRow& user) {
  return Json::object({{"user_id", name}, {"is_superuser", user.superuser}});
}

void refuse_unknown_user(const Call& call) {
  call.refuse(404, "NOT_FOUND", "the user does not exist");
}

void get_users(ApiServer& api, const Call& call) {
  const auto wanted = [](const Call& asked, const node::UserEntry& user) {
    return is_like(asked, "like_user_id", user.first.name) &&
           asked.get("is_superuser") != (user.second.superuser ? "false" : "true");
  };
  answer_items(api, call, api.context().control.access().tables().scan_users(admin::user_kind(api.context())),
               wanted, [](const node::UserEntry& user) { return user_object(user.first.name, user.second); });
}

void get_user(ApiServer& api, const Call& call) {
  const node::Subject subject = user_in_path(api, call);
  const auto user = api.context().control.access().tables().user(subject);
  user ? call.ok(user_object(subject.name, *user)) : refuse_unknown_user(call);
}

/// Adds a user, or changes the one in the path.
void store_user(ApiServer& api, const Call& call) {
  Body body(call.body.get());
  node::Subject subject = user_in_path(api, call);
  admin::UserChange wanted{.add = call.endpoint->method == "POST"};
  if (wanted.add) subject.name = body.needed("user_id");
  if (wanted.add || body.has("password")) wanted.password = body.needed("password");
  if (body.has("is_superuser")) wanted.superuser = body.boolean("is_superuser", false);
  if (!body.good()) return bad_request(call, body.problem());
  if (body.has("user_id") && body.text("user_id") != subject.name)
    return bad_request(call, "user_id differs from the one in the path");
  admin::put_user(api.context(), subject, wanted, call.now,
                  [call, subject](const Result<node::UserRow>& user) {
                    if (user) return call.ok(user_object(subject.name, *user));
                    if (user.error().code == Errc::already_exists)
                      return call.refuse(409, "ALREADY_EXISTS", "the user already exists");
                    user.error().code == Errc::not_found ? refuse_unknown_user(call)
                                                         : bad_request(call, user.error().message);
                  });
}

void erase_user(ApiServer& api, const Call& call) {
  const bool existed = admin::remove_user(api.context(), user_in_path(api, call), call.now);
  existed ? call.ok() : refuse_unknown_user(call);
}

void post_user_file(ApiServer& api, const Call& call) {
  const std::string_view type = call.get("type");
  if (!type.empty() && type != "plain" && type != "hash")
    return bad_request(call, "type must be plain or hash");
  if (call.body_text.empty()) return bad_request(call, "the file is empty");
  const admin::UserImport how{
      .kind = admin::user_kind(api.context()), .hashed = type != "plain", .overwrite = true};
  admin::import_users(api.context(), std::string(call.body_text), how, call.now, [call](const auto& report) {
    if (!report) return bad_request(call, "no users were imported: " + report.error().message);
    Call::Members members = {{"total", report->added + report->replaced},
                             {"success", report->added},
                             {"override", report->replaced},
                             {"skipped", 0},
                             {"failed", 0}};
    if (!report->remark.empty()) members.emplace_back("remark", report->remark);
    call.ok(Json::object(members));
  });
}

constexpr Parameter user_filters[] = {
    page_number,
    page_limit,
    {"like_user_id", "string", "Part of the user ID"},
    {"is_superuser", "boolean", "true or false"},
};
constexpr Parameter user_file_parameters[] = {{"type", "string", "hash (default) or plain"}};

constexpr Endpoint user_route_rows[] = {
    {.method = "GET",
     .path = "/authentication/:id/users",
     .name = "v5_list_users",
     .help = "List built-in users; the ID is `password_based:built_in_database`",
     .run = with_built_in_users<get_users>,
     .data = "[V5User]",
     .query = user_filters,
     .meta = Meta::more},
    {.method = "POST",
     .path = "/authentication/:id/users",
     .name = "v5_add_user",
     .help = "Add a built-in user",
     .run = with_built_in_users<store_user>,
     .data = "V5User",
     .body = "V5UserChange",
     .status = 201},
    {.method = "GET",
     .path = "/authentication/:id/users/:user_id",
     .name = "v5_show_user",
     .help = "Get a built-in user",
     .run = with_built_in_users<get_user>,
     .data = "V5User"},
    {.method = "PUT",
     .path = "/authentication/:id/users/:user_id",
     .name = "v5_update_user",
     .help = "Change a built-in user",
     .run = with_built_in_users<store_user>,
     .data = "V5User",
     .body = "V5UserChange"},
    {.method = "DELETE",
     .path = "/authentication/:id/users/:user_id",
     .name = "v5_delete_user",
     .help = "Delete a built-in user",
     .run = with_built_in_users<erase_user>},
    {.method = "POST",
     .path = "/authentication/:id/import_users",
     .name = "v5_import_users",
     .help = "Add or replace built-in users from CSV or JSON",
     .run = with_built_in_users<post_user_file>,
     .data = "V5Imported",
     .query = user_file_parameters,
     .body = file_body},
};

}  // namespace

std::span<const Endpoint> user_routes() {
  return user_route_rows;
}

}  // namespace meshmq::rest::v5
