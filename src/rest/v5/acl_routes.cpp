// The built-in ACL lists, below /api/v5/authorization/sources.

#include <vector>
#include "admin/context/acl_json.hpp"
#include "admin/operations/acl.hpp"
#include "node/access/access_admin.hpp"
#include "rest/contract/body.hpp"
#include "rest/v5/answers.hpp"
#include "rest/v5/routes.hpp"

namespace meshmq::rest::v5 {

namespace {

/// The name is empty unless the path has one.
node::Subject acl_owner(const Call& call) {
  const std::string_view path = call.endpoint->path;
  if (path.ends_with("/all")) return {node::SubjectKind::everybody, {}};
  const bool of_users = path.find("/users") != std::string_view::npos;
  return {of_users ? node::SubjectKind::username : node::SubjectKind::client_id,
          std::string(call.get("name"))};
}

Json acl_list_object(const node::Subject& owner, const broker::AclRules& rules) {
  Call::Members members;
  if (!owner.name.empty()) members.emplace_back(to_string(owner.kind), owner.name);
  members.emplace_back("rules", admin::acl_rules_json(rules));
  return Json::object(members);
}

void refuse_unknown_list(const Call& call) {
  call.refuse(404, "NOT_FOUND", fmt::format("{} has no ACL list", call.get("name")));
}

Result<broker::AclRules> read_acl_list(const Body& body) {
  if (!body.good()) return fail(Errc::invalid_argument, body.problem());
  if (!body.has("rules")) return fail(Errc::invalid_argument, "rules is missing");
  return admin::parse_acl_rules(*body.find("rules"));
}

void get_acl_lists(ApiServer& api, const Call& call) {
  const node::SubjectKind kind = acl_owner(call).kind;
  const std::string filter = fmt::format("like_{}", to_string(kind));
  const auto wanted = [filter](const Call& asked, const node::AclListEntry& list) {
    return is_like(asked, filter, list.first.name);
  };
  answer_items(api, call, api.context().control.access().tables().scan_acl_lists(kind), wanted,
               [](const node::AclListEntry& list) { return acl_list_object(list.first, list.second); });
}

void post_acl_lists(ApiServer& api, const Call& call) {
  if (!call.body->is_array()) return bad_request(call, "the body must be a list");
  const node::SubjectKind kind = acl_owner(call).kind;
  std::vector<node::AclListEntry> lists;
  for (const boost::json::value& item : call.body->get_array()) {
    Body body(&item);
    const node::Subject owner{kind, body.needed(to_string(kind))};
    const auto rules = read_acl_list(body);
    if (!rules)
      return bad_request(call, fmt::format("entry {}: {}", lists.size() + 1, rules.error().message));
    lists.emplace_back(owner, *rules);
  }
  answer_result(call, admin::add_acl_lists(api.context(), lists, call.now));
}

void get_acl_list(ApiServer& api, const Call& call) {
  const node::Subject owner = acl_owner(call);
  const auto rules = api.context().control.access().tables().acl_list(owner);
  if (!rules && !owner.name.empty()) return refuse_unknown_list(call);
  call.ok(acl_list_object(owner, rules.value_or(broker::AclRules())));
}

void set_acl_list(ApiServer& api, const Call& call) {
  Body body(call.body.get());
  const node::Subject owner = acl_owner(call);
  if (const std::string_view key = to_string(owner.kind); body.has(key) && body.text(key) != owner.name)
    return bad_request(call, fmt::format("{} differs from the one in the path", key));
  const auto rules = read_acl_list(body);
  if (!rules) return bad_request(call, rules.error().message);
  answer_result(call, admin::put_acl_list(api.context(), owner, *rules, call.now));
}

void erase_acl_list(ApiServer& api, const Call& call) {
  const node::Subject owner = acl_owner(call);
  const bool existed = admin::remove_acl_list(api.context(), owner, call.now);
  existed || owner.name.empty() ? call.ok() : refuse_unknown_list(call);
}

/// While the source is in use, a part of its rules could allow too much.
void erase_all_acls(ApiServer& api, const Call& call) {
  if (!node::lacks_built_in(api.context().control.access().config().broker.acl_order))
    return bad_request(call, "disable the source built_in_database first");
  admin::remove_all_acls(api.context(), [call] { call.ok(); });
}

constexpr Parameter user_acl_filters[] = {
    page_number, page_limit, {"like_username", "string", "Part of the username"}};
constexpr Parameter client_acl_filters[] = {
    page_number, page_limit, {"like_clientid", "string", "Part of the client ID"}};

constexpr Endpoint acl_route_rows[] = {
    {.method = "DELETE",
     .path = "/authorization/sources/built_in_database/rules",
     .name = "v5_delete_all_acls",
     .help = "Delete all stored ACL rules; the source must be disabled",
     .run = erase_all_acls},

    {.method = "GET",
     .path = "/authorization/sources/built_in_database/rules/users",
     .name = "v5_list_user_acls",
     .help = "List the ACL lists of usernames",
     .run = get_acl_lists,
     .data = "[V5UserAcl]",
     .query = user_acl_filters,
     .meta = Meta::more},
    {.method = "POST",
     .path = "/authorization/sources/built_in_database/rules/users",
     .name = "v5_add_user_acls",
     .help = "Add ACL lists of usernames, or none if one exists or is invalid",
     .run = post_acl_lists,
     .body = "[V5UserAcl]"},
    {.method = "GET",
     .path = "/authorization/sources/built_in_database/rules/users/:name",
     .name = "v5_show_user_acl",
     .help = "Get the ACL list of a username",
     .run = get_acl_list,
     .data = "V5UserAcl"},
    {.method = "PUT",
     .path = "/authorization/sources/built_in_database/rules/users/:name",
     .name = "v5_set_user_acl",
     .help = "Set the ACL list of a username",
     .run = set_acl_list,
     .body = "V5UserAcl"},
    {.method = "DELETE",
     .path = "/authorization/sources/built_in_database/rules/users/:name",
     .name = "v5_delete_user_acl",
     .help = "Delete the ACL list of a username",
     .run = erase_acl_list},
    {.method = "GET",
     .path = "/authorization/sources/built_in_database/rules/clients",
     .name = "v5_list_client_acls",
     .help = "List the ACL lists of client IDs",
     .run = get_acl_lists,
     .data = "[V5ClientAcl]",
     .query = client_acl_filters,
     .meta = Meta::more},
    {.method = "POST",
     .path = "/authorization/sources/built_in_database/rules/clients",
     .name = "v5_add_client_acls",
     .help = "Add ACL lists of client IDs, or none if one exists or is invalid",
     .run = post_acl_lists,
     .body = "[V5ClientAcl]"},
    {.method = "GET",
     .path = "/authorization/sources/built_in_database/rules/clients/:name",
     .name = "v5_show_client_acl",
     .help = "Get the ACL list of a client ID",
     .run = get_acl_list,
     .data = "V5ClientAcl"},
    {.method = "PUT",
     .path = "/authorization/sources/built_in_database/rules/clients/:name",
     .name = "v5_set_client_acl",
     .help = "Set the ACL list of a client ID",
     .run = set_acl_list,
     .body = "V5ClientAcl"},
    {.method = "DELETE",
     .path = "/authorization/sources/built_in_database/rules/clients/:name",
     .name = "v5_delete_client_acl",
     .help = "Delete the ACL list of a client ID",
     .run = erase_acl_list},
    {.method = "GET",
     .path = "/authorization/sources/built_in_database/rules/all",
     .name = "v5_show_common_acl",
     .help = "Get the ACL list for all clients",
     .run = get_acl_list,
     .data = "V5Acl"},
    {.method = "POST",
     .path = "/authorization/sources/built_in_database/rules/all",
     .name = "v5_set_common_acl",
     .help = "Set the ACL list for all clients",
     .run = set_acl_list,
     .body = "V5Acl"},
    {.method = "DELETE",
     .path = "/authorization/sources/built_in_database/rules/all",
     .name = "v5_delete_common_acl",
     .help = "Delete the ACL list for all clients",
     .run = erase_acl_list},
};

}  // namespace

std::span<const Endpoint> acl_routes() {
  return acl_route_rows;
}

}  // namespace meshmq::rest::v5
