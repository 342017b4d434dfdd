// A read-only view of mosquitto's dynamic security.

#include "admin/dynsec/entity_json.hpp"
#include "node/dynsec/dynamic_security.hpp"
#include "rest/server/api_server.hpp"
#include "rest/server/paging.hpp"
#include "rest/v5/routes.hpp"

namespace meshmq::rest::v5 {

namespace {

using DynsecKind = node::dynsec::Kind;

void show_dynsec(ApiServer& api, const Call& call) {
  node::DynamicSecurity& security = api.context().control.dynsec();
  const node::dynsec::Directory& directory = security.directory();
  call.ok(Json::object({{"enabled", security.enabled()},
                        {"clients", directory.size(DynsecKind::client)},
                        {"groups", directory.size(DynsecKind::group)},
                        {"roles", directory.size(DynsecKind::role)},
                        {"anonymous_group", directory.anonymous_group()},
                        {"defaults", admin::dynsec::defaults_json(directory.defaults())},
                        {"commands", security.counters().commands},
                        {"failed", security.counters().failed},
                        {"over_limit", security.counters().over_limit}}));
}

template <DynsecKind kind>
void list_dynsec(ApiServer& api, const Call& call) {
  using Entry = node::dynsec::Directory::Entry;
  const node::dynsec::Directory& directory = api.context().control.dynsec().directory();
  Cursor<Entry> rows = directory.scan(kind);
  if (const std::string part(call.get("like_name")); !part.empty())
    rows = only(std::move(rows),
                [part](const Entry& entry) { return entry.first.find(part) != std::string_view::npos; });
  answer_page(api, call, std::move(rows), [&directory](const Entry& entry) {
    auto members = admin::dynsec::entity_members(kind, entry.first, *entry.second);
    if (kind == DynsecKind::group)
      members.emplace_back("members", directory.holders(kind, entry.first, DynsecKind::client).size());
    return Json::object(members);
  });
}

constexpr Parameter dynsec_parameters[] = {
    page_number, page_limit, {"like_name", "string", "Part of the name"}};

constexpr Endpoint dynsec_rows[] = {
    {.method = "GET",
     .path = "/meshmq/dynsec",
     .name = "v5_get_dynsec",
     .help = "Show the defaults and counters of dynamic security",
     .run = show_dynsec,
     .data = "Dynsec"},
    {.method = "GET",
     .path = "/meshmq/dynsec/clients",
     .name = "v5_list_dynsec_clients",
     .help = "List the clients of dynamic security",
     .run = list_dynsec<DynsecKind::client>,
     .data = "[DynsecClient]",
     .query = dynsec_parameters,
     .meta = Meta::more},
    {.method = "GET",
     .path = "/meshmq/dynsec/groups",
     .name = "v5_list_dynsec_groups",
     .help = "List the groups of dynamic security",
     .run = list_dynsec<DynsecKind::group>,
     .data = "[DynsecGroup]",
     .query = dynsec_parameters,
     .meta = Meta::more},
    {.method = "GET",
     .path = "/meshmq/dynsec/roles",
     .name = "v5_list_dynsec_roles",
     .help = "List the roles of dynamic security",
     .run = list_dynsec<DynsecKind::role>,
     .data = "[DynsecRole]",
     .query = dynsec_parameters,
     .meta = Meta::more},
};

}  // namespace

std::span<const Endpoint> dynsec_routes() {
  return dynsec_rows;
}

}  // namespace meshmq::rest::v5
