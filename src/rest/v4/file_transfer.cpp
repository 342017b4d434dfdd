#include "rest/v4/file_transfer.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "admin/context/bulk.hpp"
#include "admin/data/backup_import.hpp"
#include "rest/contract/body.hpp"

namespace meshmq::rest {

namespace {

struct Download {
  admin::FileSource file;
  std::uint64_t offset = 0;
  std::string ending = R"(},"code":0})";

  Result<std::string> next_piece() {
    // Each piece has the timeout of a request, which a slow link must be able to meet.
    constexpr std::size_t piece_bytes = 128 * 1024;
    if (offset >= file.size) return std::exchange(ending, {});
    return file.read(std::exchange(offset, offset + piece_bytes), piece_bytes);
  }
};

/// Writes the body to a draft, checks it, and copies its member `file` to a second draft.
class Upload : public std::enable_shared_from_this<Upload> {
 public:
  using Draft = std::shared_ptr<admin::DraftFile>;

  Upload(admin::Context& context, Call call, Draft body, Draft file)
      : context_(context), call_(std::move(call)), body_(std::move(body)), file_(std::move(file)) {}

  void receive() {
    if (!call_.body_stream) return received(std::string(std::exchange(call_.body_text, {})));
    call_.body_stream(
        [self = shared_from_this()](Result<std::string> piece) { self->received(std::move(piece)); });
  }

 private:
  void received(Result<std::string> piece) {
    if (!piece) return refuse(piece.error());
    piece_ = *std::move(piece);
    if (!piece_.empty()) return repeat(&Upload::store_piece, &Upload::receive);
    outliner_.emplace(body_->contents(), context_.backups->bytes_max(), "file");
    repeat(&Upload::check_piece, &Upload::checked);
  }

  void checked() {
    const boost::json::value members = outliner_->outline().members;
    const auto& file = outliner_->nested();
    Body body(&members);
    name_ = body.needed("filename");
    if (!file) body.fail(Code::bad_parameter, "file must be a JSON object");
    if (!body.good()) return call_.fail(body.code(), body.problem());
    const auto fits = body_->contents().check_size(context_.backups->bytes_max());
    if (!fits && !admin::is_own_export(*file)) return refuse(fits.error());
    offset_ = file->begin;
    repeat(&Upload::copy_piece, &Upload::succeed);
  }

  /// Runs `piece` in the background until it returns true.
  void repeat(Result<bool> (Upload::*piece)(), void (Upload::*then)()) {
    admin::in_background(
        context_, [this, piece] { return (this->*piece)(); },
        [self = shared_from_this(), piece, then](const Result<bool>& complete) {
          if (!complete) return self->refuse(complete.error());
          *complete ? (*self.*then)() : self->repeat(piece, then);
        });
  }

  Result<bool> store_piece() {
    return body_->append(piece_).map([] { return true; });
  }
  Result<bool> check_piece() { return outliner_->advance(); }
  Result<bool> copy_piece() {
    const auto count = std::min<std::uint64_t>(outliner_->nested()->end - offset_, admin::file_piece_bytes);
    if (count == 0) return commit().map([] { return true; });
    return body_->contents()
        .read(std::exchange(offset_, offset_ + count), count)
        .and_then([this](const std::string& bytes) { return file_->append(bytes); })
        .map([] { return false; });
  }
  Result<void> commit() {
    // Deleting a large file takes time, so it is done on this thread.
    outliner_.reset();
    body_.reset();
    return file_->append("\n").and_then([this] { return file_->commit(name_); });
  }

  void succeed() { call_.ok(); }
  void refuse(const Error& error) const {
    if (error.code == Errc::malformed)
      return call_.fail(Code::not_json, "Bad Request: " + error.message, 400);
    call_.fail(Code::bad_parameter, error.message, error.code == Errc::limit_exceeded ? 413 : 200);
  }

  admin::Context& context_;
  Call call_;
  Draft body_;
  const Draft file_;
  std::string piece_;
  std::optional<admin::JsonOutliner> outliner_;
  std::string name_;
  std::uint64_t offset_ = 0;
};

}  // namespace

void send_export(admin::Context& context, const Call& call, std::string_view name, admin::FileSource file) {
  const auto download = std::make_shared<Download>(Download{std::move(file)});
  const auto stream = [&context, download](http::BodyPiece done) {
    admin::in_background(
        context, [download] { return download->next_piece(); }, std::move(done));
  };
  call.respond({.body = fmt::format(R"({{"data":{{"filename":{},"file":)", Json(name).text()),
                .stream = stream,
                .stream_bytes = download->file.size + download->ending.size()});
}

void receive_export(admin::Context& context, const Call& call) {
  if (const Body small(call.body.get()); !call.body_stream && !small.good())
    return call.fail(small.code(), small.problem());
  const auto body = context.backups->create();
  const auto file = body ? context.backups->create() : body;
  if (!file) return call.fail(Code::bad_parameter, file.error().message);
  std::make_shared<Upload>(context, call, *body, *file)->receive();
}

}  // namespace meshmq::rest
