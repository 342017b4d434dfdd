// /api/v5/banned.

#include <algorithm>
#include "admin/context/rfc3339.hpp"
#include "admin/operations/bans.hpp"
#include "node/access/access_admin.hpp"
#include "rest/contract/body.hpp"
#include "rest/v5/answers.hpp"
#include "rest/v5/routes.hpp"

namespace meshmq::rest::v5 {

namespace {

using admin::Ban;

constexpr Parameter ban_filters[] = {
    page_number,
    page_limit,
    {"clientid", "string", "Only the ban of this client ID"},
    {"username", "string", "Only the ban of this username"},
    {"peerhost", "string", "Only the ban of this address"},
    {"like_clientid", "string", "Part of a banned client ID or pattern"},
    {"like_username", "string", "Part of a banned username or pattern"},
    {"like_peerhost", "string", "Part of a banned address or network"},
    {"like_peerhost_net", "string", "Part of a banned network"},
};

Json ban_object(const Ban& ban) {
  const auto& [subject, row] = ban;
  return Json::object({{"as", to_string(subject.kind)},
                       {"who", subject.name},
                       {"by", row.by},
                       {"reason", row.reason},
                       {"at", admin::format_rfc3339(row.at_s * 1000)},
                       {"until", row.until_s == 0 ? "infinity" : admin::format_rfc3339(row.until_s * 1000)}});
}

bool is_wanted_ban(const Call& call, const node::Subject& subject) {
  const std::string_view kind = to_string(subject.kind);
  return std::ranges::all_of(call.params, [&](const auto& filter) {
    const std::string_view name = filter.first;
    if (name == page_number.name || name == page_limit.name) return true;
    if (!name.starts_with("like_")) return name == kind && filter.second == subject.name;
    return kind.starts_with(name.substr(name.find('_') + 1)) && is_like(call, name, subject.name);
  });
}

void get_bans(ApiServer& api, const Call& call) {
  const auto wanted = [](const Call& asked, const Ban& ban) { return is_wanted_ban(asked, ban.first); };
  answer_items(api, call, api.context().control.access().tables().scan_bans(call.now), wanted, ban_object);
}

void refuse_ban(const Call& call, const Error& error) {
  if (error.code == Errc::already_exists) return call.refuse(400, "ALREADY_EXISTS", error.message);
  if (error.code == Errc::not_found) return call.refuse(404, "NOT_FOUND", error.message);
  bad_request(call, error.message);
}

void post_ban(ApiServer& api, const Call& call) {
  Body body(call.body.get());
  const admin::BanRequest request{.as = body.needed("as"),
                                  .who = body.needed("who"),
                                  .by = body.has("by") ? body.text("by") : call.who,
                                  .reason = body.text("reason"),
                                  .at_s = read_time(body, "at", call.now.wall / 1000),
                                  .until_s = read_end_time(body, "until"),
                                  .replace = false};
  if (!body.good()) return bad_request(call, body.problem());
  const auto ban = admin::add_ban(api.context(), request, call.now);
  ban ? call.ok(ban_object(*ban)) : refuse_ban(call, ban.error());
}

void erase_ban(ApiServer& api, const Call& call) {
  const auto removed = admin::remove_ban(api.context(), call.get("as"), call.get("who"), call.now);
  removed ? call.ok() : refuse_ban(call, removed.error());
}

constexpr Endpoint ban_route_rows[] = {
    {.method = "GET",
     .path = "/banned",
     .name = "v5_list_bans",
     .help = "List bans",
     .run = get_bans,
     .data = "[V5Ban]",
     .query = ban_filters,
     .meta = Meta::more},
    {.method = "POST",
     .path = "/banned",
     .name = "v5_add_ban",
     .help = "Add a ban",
     .run = post_ban,
     .data = "V5Ban",
     .body = "V5Ban"},
    {.method = "DELETE",
     .path = "/banned/:as/:who",
     .name = "v5_delete_ban",
     .help = "Remove a ban",
     .run = erase_ban},
};

}  // namespace

std::span<const Endpoint> ban_routes() {
  return ban_route_rows;
}

}  // namespace meshmq::rest::v5
