// Stored ACL rules, in the form of EMQ X 4.3's emqx_auth_mnesia, and ordered ACL lists.

#include <fmt/format.h>

#include <algorithm>

#include "admin/context/acl_json.hpp"
#include "admin/context/formats.hpp"
#include "admin/operations/acl.hpp"
#include "node/access/access_admin.hpp"
#include "rest/contract/strict.hpp"
#include "rest/server/api_server.hpp"
#include "rest/server/paging.hpp"

namespace meshmq::rest {

namespace {

using node::Subject;
using node::SubjectKind;
using StoredAcl = std::pair<node::AclKey, node::AclRow>;

node::AccessTables& stored_acl(ApiServer& api) {
  return api.context().control.access().tables();
}

// ---------------------------------------------------------------- whom a rule applies to

std::pair<std::string, Json> acl_subject_member(const Subject& subject) {
  if (subject.kind == SubjectKind::everybody) return {"all", "$all"};
  return {std::string(to_string(subject.kind)), subject.name};
}

/// Without a name, a rule applies to all clients. An empty name is kept, and refused later.
Subject read_acl_subject(Body& body) {
  if (body.has("clientid") + body.has("username") + body.has("all") > 1)
    body.fail(Code::bad_parameter, "give only one of clientid, username and all");
  if (body.has("all") && body.text("all") != "$all") body.fail(Code::bad_parameter, "all must be $all");
  for (const SubjectKind kind : {SubjectKind::client_id, SubjectKind::username}) {
    if (body.has(to_string(kind))) return {kind, body.text(to_string(kind))};
  }
  return {SubjectKind::everybody, {}};
}

/// Applies the call's `_like_` parameter, if it has one.
template <class Row, class Name>
Cursor<Row> with_names_like(const Call& call, SubjectKind kind, Cursor<Row> rows, Name name) {
  const std::string part(call.get(fmt::format("_like_{}", to_string(kind))));
  if (part.empty()) return rows;
  return only(std::move(rows),
              [part, name](const Row& row) { return name(row).find(part) != std::string::npos; });
}

// ---------------------------------------------------------------- single rules

Call::Members stored_acl_members(const StoredAcl& entry) {
  const auto& [key, row] = entry;
  return {acl_subject_member(key.subject),
          {"topic", key.topic},
          {"action", admin::action_word(row.action)},
          {"access", row.allow ? "allow" : "deny"}};
}

Json stored_acl_json(const StoredAcl& entry) {
  return Json::object(stored_acl_members(entry));
}

Json added_acl_json(const admin::NewAclRule& added) {
  Call::Members members = stored_acl_members(added.entry());
  members.emplace_back("result", "ok");
  return Json::object(members);
}

template <SubjectKind kind>
void list_stored_acl(ApiServer& api, const Call& call) {
  const Subject one{kind, std::string(call.get(to_string(kind)))};
  auto found = with_names_like(
      call, kind,
      one.name.empty() ? stored_acl(api).scan_rules(kind) : cursor_over(stored_acl(api).rules_of(one)),
      [](const StoredAcl& entry) { return entry.first.subject.name; });
  if (call.endpoint->meta == Meta::nodes) return call.ok(Json::array(all_rows(found), stored_acl_json));
  answer_page(api, call, std::move(found), stored_acl_json);
}

/// A batch is stored entirely or not at all: without one of its deny rules, the rest could allow too much.
void add_stored_acl(ApiServer& api, const Call& call) {
  const boost::json::array* batch = call.body->if_array();
  std::vector<admin::NewAclRule> entries;
  for (const auto& item : batch ? std::span(batch->data(), batch->size()) : std::span(call.body.get(), 1)) {
    Body body = strict_body(&item, "AclRule");
    const auto entry = admin::NewAclRule::of(
        {read_acl_subject(body), body.needed("topic"), body.needed("action"), body.needed("access")});
    if (!entry) body.fail(Code::bad_parameter, entry.error().message);
    if (!body.good()) {
      return call.fail(body.code(), batch ? fmt::format("rule {}: {}", entries.size() + 1, body.problem())
                                          : body.problem());
    }
    entries.push_back(*entry);
  }
  admin::add_acl_rules(api.context(), entries, call.now);
  std::reverse(entries.begin(), entries.end());
  call.ok(batch ? Json::array(entries, added_acl_json) : added_acl_json(entries.front()));
}

template <SubjectKind kind>
void delete_stored_acl(ApiServer& api, const Call& call) {
  admin::remove_acl_rule(api.context(), {kind, std::string(call.get(to_string(kind)))}, call.get("topic"),
                         call.now);
  call.ok();
}

// ---------------------------------------------------------------- ordered lists

template <SubjectKind kind>
void list_ordered_acl(ApiServer& api, const Call& call) {
  const Subject one{kind, std::string(call.get(to_string(kind)))};
  std::vector<node::AclListEntry> named;
  if (const auto rules = stored_acl(api).acl_list(one)) named.emplace_back(one, *rules);
  auto found = with_names_like(
      call, kind, one.name.empty() ? stored_acl(api).scan_acl_lists(kind) : cursor_over(std::move(named)),
      [](const node::AclListEntry& list) { return list.first.name; });
  answer_page(api, call, std::move(found), [](const node::AclListEntry& list) {
    return Json::object({acl_subject_member(list.first), {"rules", admin::acl_rules_json(list.second)}});
  });
}

void put_ordered_acl(ApiServer& api, const Call& call) {
  Body body = strict_body(call.body.get(), "AclList");
  const Subject subject = read_acl_subject(body);
  if (!body.has("rules")) body.fail(Code::missing_parameter, "rules is missing");
  if (!body.good()) return call.fail(body.code(), body.problem());
  const auto list = admin::parse_acl_rules(*body.find("rules"));
  if (!list) return call.fail(Code::bad_parameter, list.error().message);
  const auto stored = admin::put_or_remove_acl_list(api.context(), {subject, *list},
                                                    call.endpoint->method == "PUT", call.now);
  if (stored) return call.ok();
  call.fail(stored.error().code == Errc::already_exists ? Code::user_exists : Code::bad_parameter,
            stored.error().message);
}

constexpr Parameter acl_clientid_query[] = {page_parameters[0],
                                            page_parameters[1],
                                            {"clientid", "string", "The exact client ID"},
                                            {"_like_clientid", "string", "A part of the client ID"}};
constexpr Parameter acl_username_query[] = {page_parameters[0],
                                            page_parameters[1],
                                            {"username", "string", "The exact username"},
                                            {"_like_username", "string", "A part of the username"}};

constexpr Endpoint stored_acl_routes[] = {
    {.method = "POST",
     .path = "/acl",
     .name = "add_acl",
     .help = "Add a stored ACL rule, or an array of them; later rules take precedence",
     .run = strictly<add_stored_acl>,
     .data = "AclRuleAdded|[AclRuleAdded]",
     .body = "AclRule|[AclRule]"},
    {.method = "GET",
     .path = "/acl/clientid",
     .name = "list_acl_clientid",
     .help = "List the stored ACL rules for client IDs, newest first",
     .run = strictly<list_stored_acl<SubjectKind::client_id>>,
     .data = "[AclRule]",
     .query = acl_clientid_query,
     .meta = Meta::page},
    {.method = "GET",
     .path = "/acl/clientid/:clientid",
     .name = "lookup_acl_clientid",
     .help = "List the stored ACL rules for a client ID, newest first",
     .run = strictly<list_stored_acl<SubjectKind::client_id>>,
     .data = "[AclRule]"},
    {.method = "DELETE",
     .path = "/acl/clientid/:clientid/topic/:topic",
     .name = "delete_acl_clientid",
     .help = "Delete a topic's publish and subscribe rules for a client ID",
     .run = strictly<delete_stored_acl<SubjectKind::client_id>>},
    {.method = "GET",
     .path = "/acl/username",
     .name = "list_acl_username",
     .help = "List the stored ACL rules for usernames, newest first",
     .run = strictly<list_stored_acl<SubjectKind::username>>,
     .data = "[AclRule]",
     .query = acl_username_query,
     .meta = Meta::page},
    {.method = "GET",
     .path = "/acl/username/:username",
     .name = "lookup_acl_username",
     .help = "List the stored ACL rules for a username, newest first",
     .run = strictly<list_stored_acl<SubjectKind::username>>,
     .data = "[AclRule]"},
    {.method = "DELETE",
     .path = "/acl/username/:username/topic/:topic",
     .name = "delete_acl_username",
     .help = "Delete a topic's publish and subscribe rules for a username",
     .run = strictly<delete_stored_acl<SubjectKind::username>>},
    {.method = "GET",
     .path = "/acl/$all",
     .name = "list_acl_all",
     .help = "List the stored ACL rules for all clients, newest first",
     .run = strictly<list_stored_acl<SubjectKind::everybody>>,
     .data = "[AclRule]",
     .query = page_parameters,
     .meta = Meta::page},
    {.method = "DELETE",
     .path = "/acl/$all/topic/:topic",
     .name = "delete_acl_all",
     .help = "Delete a topic's publish and subscribe rules for all clients",
     .run = strictly<delete_stored_acl<SubjectKind::everybody>>},
    {.method = "GET",
     .path = "/acl_lists/clientid",
     .name = "list_acl_lists_clientid",
     .help = "List the ordered ACL lists for client IDs",
     .run = strictly<list_ordered_acl<SubjectKind::client_id>>,
     .data = "[AclList]",
     .query = acl_clientid_query,
     .meta = Meta::page},
    {.method = "GET",
     .path = "/acl_lists/username",
     .name = "list_acl_lists_username",
     .help = "List the ordered ACL lists for usernames",
     .run = strictly<list_ordered_acl<SubjectKind::username>>,
     .data = "[AclList]",
     .query = acl_username_query,
     .meta = Meta::page},
    {.method = "GET",
     .path = "/acl_lists/$all",
     .name = "list_acl_lists_all",
     .help = "List the ordered ACL lists for all clients",
     .run = strictly<list_ordered_acl<SubjectKind::everybody>>,
     .data = "[AclList]",
     .query = page_parameters,
     .meta = Meta::page},
    {.method = "POST",
     .path = "/acl_lists",
     .name = "add_acl_list",
     .help = "Create an ordered ACL list; fails if it exists",
     .run = strictly<put_ordered_acl>,
     .body = "AclList"},
    {.method = "PUT",
     .path = "/acl_lists",
     .name = "set_acl_list",
     .help = "Create or replace an ordered ACL list; empty `rules` delete it",
     .run = strictly<put_ordered_acl>,
     .body = "AclList"},
};

}  // namespace

std::span<const Endpoint> acl_endpoints() {
  return stored_acl_routes;
}

}  // namespace meshmq::rest
