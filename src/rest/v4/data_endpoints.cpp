// What operators have entered, to files of this node and back.

#include <boost/json/serialize.hpp>

#include "admin/context/formats.hpp"
#include "admin/data/backup.hpp"
#include "admin/data/import_routes.hpp"
#include "rest/contract/body.hpp"
#include "rest/server/api_server.hpp"
#include "rest/v4/file_transfer.hpp"

namespace meshmq::rest {

namespace {

Json file_row(const ApiServer& api, const admin::BackupFiles::File& file) {
  return Json::object({{"filename", file.name},
                       {"size", file.bytes},
                       {"created_at", admin::format_datetime(file.created_at)},
                       {"node", api.context().name}});
}

/// nullptr: it has been told that there are none.
admin::BackupFiles* files(ApiServer& api, const Call& call) {
  if (api.context().backups == nullptr) call.fail(Code::unknown, "this node has no backup directory");
  return api.context().backups;
}

void export_file(ApiServer& api, const Call& call) {
  admin::write_backup(api.context(), call.now, [&api, call](const Result<admin::BackupFiles::File>& file) {
    if (!file) return call.fail(Code::unknown, file.error().message);
    call.ok(file_row(api, *file));
  });
}

void list_files(ApiServer& api, const Call& call) {
  const auto* kept = files(api, call);
  if (kept == nullptr) return;
  call.ok(Json::array(kept->list(), [&](const auto& file) { return file_row(api, file); }));
}

void import_file(ApiServer& api, const Call& call) {
  Body body(call.body.get());
  const std::string name = body.needed("filename");
  const auto* env = body.find("env");
  const admin::ImportMode mode{.dry_run = body.boolean("dry_run", false),
                               .add_only = body.boolean("add_only", false)};
  if (!body.good()) return call.fail(body.code(), body.problem());
  const auto* kept = files(api, call);
  if (kept == nullptr) return;
  const auto document = kept->open(name);
  if (!document) return call.fail(Code::unknown, document.error().message);
  const auto done = [call](const Result<admin::ImportReport>& report) {
    if (!report) return call.fail(Code::unknown, report.error().message);
    call.ok(admin::report_json(*report));
  };
  admin::import_data(api.context(), *document, admin::awaiting_new_routes(api.context(), done),
                     env == nullptr ? "{}" : boost::json::serialize(*env), mode);
}

void download_file(ApiServer& api, const Call& call) {
  const auto* kept = files(api, call);
  if (kept == nullptr) return;
  auto document = kept->open(std::string(call.get("filename")));
  if (!document) return call.fail(Code::unknown, document.error().message, 404);
  send_export(api.context(), call, call.get("filename"), *std::move(document));
}

void upload_file(ApiServer& api, const Call& call) {
  if (files(api, call) != nullptr) receive_export(api.context(), call);
}

void delete_file(ApiServer& api, const Call& call) {
  auto* kept = files(api, call);
  if (kept == nullptr) return;
  const auto removed = kept->remove(std::string(call.get("filename")));
  if (!removed) return call.fail(Code::unknown, removed.error().message, 404);
  call.ok();
}

constexpr Endpoint data_rows[] = {
    {.method = "POST",
     .path = "/data/export",
     .name = "export_data",
     .help = "Export users, ACL rules, bans, accounts, settings, rules and retained messages to a file on "
             "this node",
     .run = export_file,
     .data = "ExportedFile"},
    {.method = "GET",
     .path = "/data/export",
     .name = "list_exported_data",
     .help = "List the export files on this node, newest first",
     .run = list_files,
     .data = "[ExportedFile]",
     .credentials = Credentials::administrator},
    {.method = "POST",
     .path = "/data/import",
     .name = "import_data",
     .help = "Import a MeshMQ or EMQ X 4 export file stored on this node",
     .run = import_file,
     .data = "DataImport",
     .body = "FileName"},
    {.method = "GET",
     .path = "/data/file/:filename",
     .name = "download_data",
     .help = "Download an export file",
     .run = download_file,
     .data = "ExportedData",
     .credentials = Credentials::administrator},
    {.method = "POST",
     .path = "/data/file",
     .name = "upload_data",
     .help = "Upload an export file to this node for import",
     .run = upload_file,
     .body = "ExportedData",
     .streams_body = true},
    {.method = "DELETE",
     .path = "/data/file/:filename",
     .name = "delete_data",
     .help = "Delete an export file",
     .run = delete_file},
};

}  // namespace

std::span<const Endpoint> data_endpoints() {
  return data_rows;
}

}  // namespace meshmq::rest
