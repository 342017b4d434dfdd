// /api/v5/cluster and /data.

#include <fmt/ranges.h>
#include "admin/data/backup.hpp"
#include "admin/data/import_routes.hpp"
#include "rest/v5/answers.hpp"
#include "rest/v5/routes.hpp"

namespace meshmq::rest::v5 {

namespace {

void get_cluster(ApiServer& api, const Call& call) {
  call.ok(Json::object({{"self", api.context().name},
                        {"nodes", Json::strings(api.context().control.status().running_nodes)}}));
}

void erase_member(ApiServer& api, const Call& call) {
  const std::string name(call.get("node"));
  const node::ClusterStatus members = api.context().control.status();
  const bool is_member =
      std::ranges::count(members.running_nodes, name) + std::ranges::count(members.stopped_nodes, name) > 0;
  if (name == api.context().name || !is_member)
    return bad_request(call, name + " is not another member of the cluster");
  answer_command(api, call, api.context().name, {"cluster", "force-leave", name});
}

void put_invitation(ApiServer& api, const Call& call) {
  Body body(call.body.get());
  const Duration limit(body.integer("timeout", 15'000, 5'000, 60'000));
  if (!body.good()) return bad_request(call, body.problem());
  if (!api.context().invite) return call.fail(Code::unknown, "this node cannot call other nodes");
  if (call.get("node") == api.context().name) return bad_request(call, "a node cannot invite itself");
  api.context().invite(std::string(call.get("node")), limit, [&api, call](const Result<void>& joined) {
    joined ? get_cluster(api, call) : bad_request(call, joined.error().message);
  });
}

Json export_object(const std::string& node_name, const admin::BackupFiles::File& file) {
  return Json::object({{"filename", file.name},
                       {"size", file.bytes},
                       {"node", node_name},
                       {"created_at", admin::format_rfc3339(file.created_at)}});
}

void post_export(ApiServer& api, const Call& call) {
  admin::write_backup(api.context(), call.now, [&api, call](const Result<admin::BackupFiles::File>& file) {
    file ? call.ok(export_object(api.context().name, *file)) : call.fail(Code::unknown, file.error().message);
  });
}

void get_exports(ApiServer& api, const Call& call) {
  if (api.context().backups == nullptr) return call.fail(Code::unknown, "this node has no backup directory");
  answer_page(api, call, cursor_over(api.context().backups->list()),
              std::bind_front(export_object, api.context().name));
}

void post_import(ApiServer& api, const Call& call) {
  Body body(call.body.get());
  const std::string name = body.needed("filename");
  if (body.has("node") && body.text("node") != api.context().name)
    body.fail(Code::bad_parameter, "send this request to the node that has the file");
  if (body.boolean("dry_run", false) || body.boolean("add_only", false))
    body.fail(Code::bad_parameter, "dry_run and add_only require POST /api/v4/data/import");
  if (!body.good()) return bad_request(call, body.problem());
  if (api.context().backups == nullptr) return call.fail(Code::unknown, "this node has no backup directory");
  const auto file = api.context().backups->open(name);
  if (!file) return bad_request(call, file.error().message);
  const auto done = [call](const Result<admin::ImportReport>& report) {
    if (!report) return bad_request(call, report.error().message);
    report->notes.empty()
        ? call.ok()
        : bad_request(call, fmt::format("imported in part: {}", fmt::join(report->notes, "; ")));
  };
  admin::import_data(api.context(), *file, admin::awaiting_new_routes(api.context(), done), "{}");
}

constexpr Endpoint cluster_route_rows[] = {
    {.method = "GET",
     .path = "/cluster",
     .name = "v5_show_cluster",
     .help = "Get this node as `self`, and the running `nodes`",
     .run = get_cluster,
     .data = "object"},
    {.method = "PUT",
     .path = "/cluster/:node/invite",
     .name = "v5_invite_node",
     .help = "Make another node join this cluster",
     .run = put_invitation,
     .data = "object",
     .body = "V5Invitation",
     .optional_body = true},
    {.method = "DELETE",
     .path = "/cluster/:node/force_leave",
     .name = "v5_force_leave",
     .help = "Remove another node from the cluster",
     .run = erase_member},
    {.method = "POST",
     .path = "/data/export",
     .name = "v5_export",
     .help = "Export all data to a file on this node, in MeshMQ's format",
     .run = post_export,
     .data = "ExportedFile"},
    {.method = "GET",
     .path = "/data/files",
     .name = "v5_list_exports",
     .help = "List the export files on this node",
     .run = get_exports,
     .data = "[ExportedFile]",
     .query = page_only,
     .meta = Meta::more,
     .credentials = Credentials::administrator},
    {.method = "POST",
     .path = "/data/import",
     .name = "v5_import",
     .help = "Import an export file on this node; status 400 names what was left out",
     .run = post_import,
     .body = "V5Import"},
};

}  // namespace

std::span<const Endpoint> cluster_routes() {
  return cluster_route_rows;
}

}  // namespace meshmq::rest::v5
