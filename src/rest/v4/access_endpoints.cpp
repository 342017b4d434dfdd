// Bans, and clients that are known: tables that every node has.

#include "admin/data/user_import.hpp"
#include "admin/operations/bans.hpp"
#include "admin/operations/users.hpp"
#include "node/access/access_admin.hpp"
#include "rest/contract/body.hpp"
#include "rest/contract/strict.hpp"
#include "rest/server/api_server.hpp"
#include "rest/server/paging.hpp"
#include "sasl/base64.hpp"
#include "sasl/foreign_hash.hpp"

namespace meshmq::rest {

namespace {

using node::BanRow;
using node::Subject;
using node::SubjectKind;

// ---------------------------------------------------------------- bans

Json ban_row(const Subject& subject, const BanRow& row) {
  return Json::object({{"as", to_string(subject.kind)},
                       {"who", subject.name},
                       {"by", row.by},
                       {"reason", row.reason},
                       {"at", row.at_s},
                       {"until", row.until_s == 0 ? Json("infinity") : Json(row.until_s)}});
}

void list_bans(ApiServer& api, const Call& call) {
  answer_page(api, call, api.context().control.access().tables().scan_bans(call.now),
              [](const node::BanEntry& ban) { return ban_row(ban.first, ban.second); });
}

void add_ban(ApiServer& api, const Call& call) {
  Body body(call.body.get());
  admin::BanRequest request;
  request.who = body.needed("who");
  request.as = body.needed("as");
  if (const std::string by = body.text("by"); !by.empty()) request.by = by;
  request.reason = body.text("reason");
  if (const std::int64_t at = body.integer("at", -1, 0, INT64_MAX / 1000); at >= 0) request.at_s = at;
  if (const std::int64_t until = body.integer("until", -1, 0, INT64_MAX / 1000); until >= 0)
    request.until_s = until;
  if (!body.good()) return call.fail(body.code(), body.problem());
  const auto ban = admin::add_ban(api.context(), request, call.now);
  ban ? call.ok(ban_row(ban->first, ban->second)) : call.fail(Code::bad_parameter, ban.error().message);
}

/// As EMQ X: what is not there is deleted already.
void delete_ban(ApiServer& api, const Call& call) {
  const auto removed = admin::remove_ban(api.context(), call.get("as"), call.get("who"), call.now);
  if (removed || removed.error().code == Errc::not_found) return call.ok();
  call.fail(Code::bad_parameter, removed.error().message);
}

// ---------------------------------------------------------------- users

Json name_row(SubjectKind kind, const std::string& name) {
  return Json::object({{std::string(to_string(kind)), name}});
}

template <SubjectKind kind>
void list_users(ApiServer& api, const Call& call) {
  admin::Context& context = api.context();
  auto users = call.get("configured") == "true" ? admin::scan_all_users(context, kind)
                                                : context.control.access().tables().scan_users(kind);
  if (const std::string part(call.get("search")); !part.empty())
    users = only(std::move(users), [part](const node::UserEntry& user) {
      return user.first.name.find(part) != std::string::npos;
    });
  answer_page(
      api, call, std::move(users), [detailed = call.get("details") == "true"](const node::UserEntry& user) {
        if (!detailed) return name_row(kind, user.first.name);
        return Json::object(
            {{std::string(to_string(kind)), user.first.name}, {"is_superuser", user.second.superuser}});
      });
}

template <SubjectKind kind>
void show_user(ApiServer& api, const Call& call) {
  const std::string name(call.get(to_string(kind)));
  if (!api.context().control.access().tables().user({kind, name}))
    return call.fail(Code::no_user, "not_found");
  call.ok(name_row(kind, name));
}

void change_user(ApiServer& api, const Call& call, const Subject& subject, const admin::UserChange& change) {
  admin::put_user(api.context(), subject, change, call.now, [call](const Result<node::UserRow>& user) {
    if (user) return call.ok();
    const Errc code = user.error().code;
    call.fail(code == Errc::already_exists ? Code::user_exists
              : code == Errc::not_found    ? Code::no_user
                                           : Code::bad_parameter,
              user.error().message);
  });
}

template <SubjectKind kind>
void add_user(ApiServer& api, const Call& call) {
  Body body(call.body.get());
  const std::string name = body.needed(to_string(kind));
  const std::string password = body.needed("password");
  if (!body.good()) return call.fail(body.code(), body.problem());
  change_user(api, call, {kind, name}, {.password = password, .add = true});
}

template <SubjectKind kind>
void update_user(ApiServer& api, const Call& call) {
  Body body(call.body.get());
  const std::string password = body.needed("password");
  if (!body.good()) return call.fail(body.code(), body.problem());
  change_user(api, call, {kind, std::string(call.get(to_string(kind)))}, {.password = password});
}

template <SubjectKind kind>
void delete_user(ApiServer& api, const Call& call) {
  admin::remove_user(api.context(), {kind, std::string(call.get(to_string(kind)))}, call.now);
  call.ok();
}

admin::UserImport read_user_import(Body& body, SubjectKind kind) {
  const std::string type = body.has("type") ? body.text("type") : "plain";
  if (type != "plain" && type != "hash") body.fail(Code::bad_parameter, "type must be plain or hash");
  admin::UserImport how{.kind = kind,
                        .hashed = type == "hash",
                        .scheme = body.text("hash_format"),
                        .overwrite = body.boolean("overwrite", false)};
  if (how.scheme.empty()) return how;
  if (!how.hashed) body.fail(Code::bad_parameter, "hash_format requires the type hash");
  if (const auto known = sasl::check_foreign_scheme(how.scheme); !known)
    body.fail(Code::bad_parameter, "hash_format: expected " + known.error().message);
  return how;
}

/// The file comes in base64, because a JSON string cannot hold UTF-16.
template <SubjectKind kind>
void import_encoded_users(ApiServer& api, const Call& call) {
  Body body = strict_body(call.body.get(), "UserFile");
  const auto bytes = sasl::from_base64(body.needed("file"));
  if (!bytes) body.fail(Code::bad_parameter, "file must be base64 without line breaks");
  const admin::UserImport how = read_user_import(body, kind);
  if (!body.good()) return call.fail(body.code(), body.problem());
  admin::import_users(
      api.context(), *bytes, how, call.now, [call](const Result<admin::UserImportReport>& report) {
        if (!report)
          return call.fail(Code::bad_parameter, "no users were imported: " + report.error().message);
        call.ok(Json::object({{"added", report->added},
                              {"replaced", report->replaced},
                              {"skipped", report->skipped},
                              {"remark", report->remark}}));
      });
}

constexpr Parameter user_list_parameters[] = {
    page_parameters[0],
    page_parameters[1],
    {"search", "string", "Part of the name"},
    {"details", "boolean", "Include is_superuser"},
    {"configured", "boolean", "Include the users of auth.user.* or auth.client.*"}};

constexpr Endpoint access_rows[] = {
    {.method = "GET",
     .path = "/banned",
     .name = "list_banned",
     .help = "List bans",
     .run = list_bans,
     .data = "[Ban]",
     .query = page_parameters,
     .meta = Meta::page},
    {.method = "POST",
     .path = "/banned",
     .name = "add_banned",
     .help = "Add a ban, and disconnect the clients that it matches",
     .run = add_ban,
     .data = "Ban",
     .body = "NewBan"},
    {.method = "DELETE",
     .path = "/banned/:as/:who",
     .name = "delete_banned",
     .help = "Remove a ban",
     .run = delete_ban},
    {.method = "GET",
     .path = "/auth_username",
     .name = "list_username",
     .help = "List the usernames in the built-in database",
     .run = list_users<SubjectKind::username>,
     .data = "[Username]",
     .query = user_list_parameters,
     .meta = Meta::page},
    {.method = "POST",
     .path = "/auth_username",
     .name = "add_username",
     .help = "Add a username and password",
     .run = add_user<SubjectKind::username>,
     .body = "NewUsername"},
    {.method = "GET",
     .path = "/auth_username/:username",
     .name = "lookup_username",
     .help = "Look up a username",
     .run = show_user<SubjectKind::username>,
     .data = "Username"},
    {.method = "PUT",
     .path = "/auth_username/:username",
     .name = "update_username",
     .help = "Change the password of a username",
     .run = update_user<SubjectKind::username>,
     .body = "NewPassword"},
    {.method = "DELETE",
     .path = "/auth_username/:username",
     .name = "delete_username",
     .help = "Delete a username",
     .run = delete_user<SubjectKind::username>},
    {.method = "POST",
     .path = "/auth_username/import",
     .name = "import_username",
     .help = "Import usernames from a CSV or JSON file; a file with an error changes nothing",
     .run = strictly<import_encoded_users<SubjectKind::username>>,
     .data = "UserFileReport",
     .body = "UserFile"},
    {.method = "GET",
     .path = "/auth_clientid",
     .name = "list_clientid",
     .help = "List the client IDs in the built-in database",
     .run = list_users<SubjectKind::client_id>,
     .data = "[ClientId]",
     .query = user_list_parameters,
     .meta = Meta::page},
    {.method = "POST",
     .path = "/auth_clientid",
     .name = "add_clientid",
     .help = "Add a client ID and password",
     .run = add_user<SubjectKind::client_id>,
     .body = "NewClientId"},
    {.method = "GET",
     .path = "/auth_clientid/:clientid",
     .name = "lookup_clientid",
     .help = "Look up a client ID",
     .run = show_user<SubjectKind::client_id>,
     .data = "ClientId"},
    {.method = "PUT",
     .path = "/auth_clientid/:clientid",
     .name = "update_clientid",
     .help = "Change the password of a client ID",
     .run = update_user<SubjectKind::client_id>,
     .body = "NewPassword"},
    {.method = "DELETE",
     .path = "/auth_clientid/:clientid",
     .name = "delete_clientid",
     .help = "Delete a client ID",
     .run = delete_user<SubjectKind::client_id>},
    {.method = "POST",
     .path = "/auth_clientid/import",
     .name = "import_clientid",
     .help = "Import client IDs from a CSV or JSON file; a file with an error changes nothing",
     .run = strictly<import_encoded_users<SubjectKind::client_id>>,
     .data = "UserFileReport",
     .body = "UserFile"},
};

}  // namespace

std::span<const Endpoint> access_endpoints() {
  return access_rows;
}

}  // namespace meshmq::rest
