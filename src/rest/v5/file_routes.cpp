// Uploads and downloads of /api/v5: export files and traces.

#include <memory>
#include "admin/context/bulk.hpp"
#include "admin/data/backup_import.hpp"
#include "node/watches/watches.hpp"
#include "rest/server/redaction.hpp"
#include "rest/v5/answers.hpp"
#include "rest/v5/form_reader.hpp"
#include "rest/v5/routes.hpp"
#include "rest/v5/zip.hpp"

namespace meshmq::rest::v5 {

namespace {

/// nullptr: the call has been refused.
admin::BackupFiles* local_exports(ApiServer& api, const Call& call) {
  if (!call.get("node").empty() && call.get("node") != api.context().name) {
    bad_request(call, "send this request to the node that has the file");
    return nullptr;
  }
  if (api.context().backups == nullptr) call.fail(Code::unknown, "this node has no backup directory");
  return api.context().backups;
}

void get_export_file(ApiServer& api, const Call& call) {
  static constexpr std::size_t piece_bytes = 128 * 1024;
  const admin::BackupFiles* exports = local_exports(api, call);
  if (exports == nullptr) return;
  const auto opened = exports->open(std::string(call.get("filename")));
  if (!opened) return refuse_with(call, opened.error());
  const auto next_piece = [file = *opened,
                           offset = std::make_shared<std::uint64_t>(0)]() -> Result<std::string> {
    if (*offset >= file.size) return std::string();
    return file.read(std::exchange(*offset, *offset + piece_bytes), piece_bytes);
  };
  call.respond({.content_type = std::string(call.endpoint->media),
                .body = {},
                .stream =
                    [&api, next_piece](http::BodyPiece done) {
                      admin::in_background(api.context(), next_piece, std::move(done));
                    },
                .stream_bytes = opened->size});
}

void erase_export_file(ApiServer& api, const Call& call) {
  if (admin::BackupFiles* exports = local_exports(api, call))
    answer_result(call, exports->remove(std::string(call.get("filename"))));
}

class FormUpload : public std::enable_shared_from_this<FormUpload> {
 public:
  FormUpload(admin::Context& context, Call call, std::shared_ptr<admin::DraftFile> file)
      : context_(context), call_(std::move(call)), file_(std::move(file)) {}

  void receive() {
    if (!call_.body_stream) return received(std::string(std::exchange(call_.body_text, {})));
    call_.body_stream(std::bind_front(&FormUpload::received, shared_from_this()));
  }

 private:
  void received(Result<std::string> piece) {
    if (!piece) return refuse_with(call_, piece.error());
    piece_ = *std::move(piece);
    admin::in_background(
        context_, [this] { return store_piece(); },
        [self = shared_from_this()](const Result<void>& stored) {
          stored && !self->piece_.empty() ? self->receive() : answer_result(self->call_, stored);
        });
  }

  Result<void> store_piece() {
    auto stored =
        form_.read(piece_).and_then([this](const std::string& bytes) { return file_->append(bytes); });
    // Its configuration can name files on the node, which a request must not make it read.
    if (form_.filename().ends_with(".tar.gz"))
      return fail(Errc::unsupported, "import an export of EMQX 5 with `meshmq_ctl data import`");
    if (!stored || !piece_.empty()) return stored;
    return admin::check_import_size(file_->contents(), bytes_max_).and_then([this] {
      return file_->commit(form_.filename());
    });
  }

  admin::Context& context_;
  Call call_;
  const std::shared_ptr<admin::DraftFile> file_;
  const std::size_t bytes_max_ = context_.backups->bytes_max();
  FormReader form_;
  std::string piece_;
};

void post_export_file(ApiServer& api, const Call& call) {
  admin::BackupFiles* exports = local_exports(api, call);
  if (exports == nullptr) return;
  const auto file = exports->create();
  if (!file) return call.fail(Code::unknown, file.error().message);
  std::make_shared<FormUpload>(api.context(), call, *file)->receive();
}

void answer_trace_archive(ApiServer& api, const Call& call, Gathered gathered) {
  if (!all_have_answered(call, gathered)) return;
  const auto logs = std::make_shared<std::map<std::string, http::Response>>();
  std::vector<std::function<void()>> redactions;
  std::size_t bytes = 0;
  for (auto& [name, report] : gathered.reports) {
    if (report.rows.empty() || report.rows.front().empty()) continue;
    http::Response& part = (*logs)[fmt::format("{}-trace_{}.log", name, call.get("name"))];
    part = {.content_type = "text/plain", .body = std::move(report.rows.front())};
    if (!part.body.ends_with('\n')) part.body += '\n';
    bytes += part.body.size();
    // Redacting the finished archive would break its checksums.
    if (!call.all_rights) redactions.push_back(redaction_of(part, api.context().configuration));
  }
  if (logs->empty()) return call.refuse(404, "NOT_FOUND", "the trace is empty");
  answer_in_background(api, call, bytes / Budget::bytes_per_unit, [logs, redactions](const Call& detached) {
    for (const auto& redact : redactions) redact();
    std::map<std::string, std::string> contents;
    for (auto& [name, part] : *logs) contents[name] = std::move(part.body);
    auto archive = zip_archive(contents);
    archive ? detached.raw(*std::move(archive)) : refuse_with(detached, archive.error());
  });
}

void get_trace_archive(ApiServer& api, const Call& call) {
  if (!api.context().control.watches().find(call.get("name")))
    return call.refuse(404, "NOT_FOUND", "unknown name");
  const Question question{"trace_log", {{"name", std::string(call.get("name"))}}};
  const auto answer = std::bind_front(answer_trace_archive, std::ref(api), call);
  const std::string name(call.get("node"));
  if (name.empty()) return api.ask_all(question, call.now, answer);
  api.ask(name, question, call.now, [call, name, answer](Result<Report> report) {
    if (!report) return call.fail(Code::badrpc, report.error().message);
    Gathered one;
    one.reports.emplace_back(name, *std::move(report));
    answer(std::move(one));
  });
}

constexpr Parameter own_node_parameters[] = {{"node", "string", "Must be this node"}};
constexpr Parameter trace_node_parameters[] = {{"node", "string", "Only the log of this node"}};

constexpr Endpoint file_route_rows[] = {
    {.method = "POST",
     .path = "/data/files",
     .name = "v5_upload_export",
     .help = "Upload an export file to this node, as a form",
     .run = post_export_file,
     .body = file_body,
     .streams_body = true},
    {.method = "GET",
     .path = "/data/files/:filename",
     .name = "v5_download_export",
     .help = "Download an export file",
     .run = get_export_file,
     .query = own_node_parameters,
     .credentials = Credentials::administrator,
     .media = "application/octet-stream"},
    {.method = "DELETE",
     .path = "/data/files/:filename",
     .name = "v5_delete_export",
     .help = "Delete an export file",
     .run = erase_export_file,
     .query = own_node_parameters},
    {.method = "GET",
     .path = "/trace/:name/download",
     .name = "v5_download_trace",
     .help = "Download a trace as a ZIP archive with a log for each node",
     .run = get_trace_archive,
     .query = trace_node_parameters,
     .media = "application/x-zip"},
};

}  // namespace

std::span<const Endpoint> file_routes() {
  return file_route_rows;
}

}  // namespace meshmq::rest::v5
