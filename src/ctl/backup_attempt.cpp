#include "ctl/backup_attempt.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <future>
#include <random>

#include "compression/crc32.hpp"
#include "node/backup/transfer.hpp"
#include "os/large_file.hpp"
#include "os/thread.hpp"

namespace meshmq::ctl {

namespace {

constexpr Duration backup_call_wait = std::chrono::seconds(30);
/// All connections share the network, so a piece can take long. Missing heartbeats reveal a lost node sooner.
constexpr Duration backup_read_wait = std::chrono::minutes(5);
/// A connection has one request in flight, so it takes several to keep the network and both disks busy.
constexpr std::uint64_t streams_per_node_max = 4;
constexpr std::uint64_t bytes_per_stream = 8 * 1024 * 1024;

tl::unexpected<Error> invalid_response_of(const std::string& node) {
  return fail(Errc::malformed, node + " sent an invalid response");
}

}  // namespace

BackupAttempt::BackupAttempt(mesh::RpcTarget target, const std::atomic<bool>& interrupted)
    : target_(std::move(target)),
      interrupted_(interrupted),
      id_(erldist::Term::binary(std::to_string(std::random_device()()))) {}

void BackupAttempt::add_member(const mesh::RpcTarget& target) {
  Member& member = members_.emplace_back();
  member.target = target;
  member.part.node = target.node;
  add_stream(member);
}

void BackupAttempt::add_stream(Member& member) {
  const auto is_cancelled = [this] { return interrupted_ || failed_; };
  streams_.push_back({member, std::make_unique<mesh::RpcConnection>(member.target, is_cancelled)});
}

Result<erldist::Term> BackupAttempt::call(Stream& stream, const char* function,
                                          const std::vector<erldist::Term>& arguments) {
  const std::string& name = stream.member.part.node;
  const Duration wait = std::string_view(function) == "read" ? backup_read_wait : backup_call_wait;
  auto answer = stream.connection->call(node::backup::rpc_module, function, arguments, wait);
  if (!answer) {
    const auto& [error, detail] = answer.error();
    return fail(Errc::unreachable, fmt::format("{} is not responding: {}", name,
                                               detail.empty() ? to_string(error) : std::string_view(detail)));
  }
  if (!answer->is_tuple(2)) return invalid_response_of(name);
  if (answer->items[0].is_atom("ok")) return std::move(answer->items[1]);
  if (answer->items[0].is_atom("error"))
    return fail(Errc::refused, fmt::format("{}: {}", name, answer->items[1].text));
  return fail(Errc::unsupported, name + " runs a version without online backups: upgrade it first");
}

Result<void> BackupAttempt::on_all(const std::function<Result<void>(Stream&)>& step,
                                   const std::function<void()>& meanwhile) {
  Result<void> outcome;
  const auto note = [&](const Error& error) {
    // A member that was lost may have failed over by the next attempt.
    if (!failed_.exchange(true))
      outcome = fail(error.code == Errc::unreachable ? Errc::refused : error.code, error.message);
  };
  std::vector<std::pair<std::thread, std::future<void>>> running;
  for (Stream& stream : streams_) {
    const auto task =
        std::make_shared<std::packaged_task<void()>>([&, one = &stream] { step(*one).or_else(note); });
    std::future<void> ended = task->get_future();
    auto thread = os::start_thread("backup", [task] { (*task)(); }).or_else(note);
    if (thread) running.emplace_back(*std::move(thread), std::move(ended));
  }
  for (auto& [thread, ended] : running) {
    while (ended.wait_for(std::chrono::milliseconds(100)) != std::future_status::ready) meanwhile();
    thread.join();
    ended.get();
  }
  return outcome;
}

Result<void> BackupAttempt::connect() {
  add_member(target_);
  const Result<erldist::Term> view = call(streams_.front(), "view", {});
  if (!view) return tl::unexpected(view.error());
  if (!view->is_tuple(3)) return invalid_response_of(target_.node);
  token_ = view->items[0];
  mesh::RpcTarget peer = target_;
  peer.here = false;
  for (const erldist::Term& name : view->items[1].items) {
    peer.node = name.text;
    if (peer.node != target_.node) add_member(peer);
  }
  for (const erldist::Term& name : view->items[2].items) absent_.push_back(name.text);
  return on_all([](Stream& stream) { return call(stream, "view", {}).map([](const erldist::Term&) {}); });
}

Result<void> BackupAttempt::take_checkpoints() {
  const auto hold = [this](Stream& stream) {
    return call(stream, "hold", {id_, token_}).map([](const erldist::Term&) {});
  };
  return on_all(hold).and_then([this] { return on_all(std::bind_front(&BackupAttempt::release, this)); });
}

Result<void> BackupAttempt::release(Stream& stream) {
  Member& member = stream.member;
  const Result<erldist::Term> listing = call(stream, "release", {id_});
  if (!listing) return tl::unexpected(listing.error());
  const auto manifest = node::backup::Manifest::decode(listing->text);
  if (!manifest)
    return fail(Errc::malformed, fmt::format("cannot use the file list of {}: {}", member.part.node,
                                             manifest.error().message));
  if (manifest->parts.front().node != member.part.node) return invalid_response_of(member.part.node);
  member.part = manifest->parts.front();
  member.held_at = manifest->taken_at;
  return {};
}

Result<void> BackupAttempt::fetch_file(Stream& stream, node::backup::File& file, const BackupDraft& draft) {
  const Member& member = stream.member;
  const auto next = [&](std::uint64_t offset) -> Result<std::string> {
    if (auto fits = draft.check_space(total_ - fetched_, total_); !fits) return tl::unexpected(fits.error());
    auto piece =
        call(stream, "read",
             {id_, erldist::Term::binary(file.path), erldist::Term::of(static_cast<std::int64_t>(offset))});
    if (!piece) return tl::unexpected(piece.error());
    if (piece->text.empty() || piece->text.size() > file.bytes - offset)
      return invalid_response_of(member.part.node);
    file.crc = compression::extend_crc32(file.crc, piece->text);
    fetched_ += piece->text.size();
    return std::move(piece->text);
  };
  return os::write_pieces(draft.path_of(member.part.node, file.path), file.bytes, next);
}

Result<node::backup::Manifest> BackupAttempt::fetch(const BackupDraft& draft, const Progress& progress) {
  for (Member& member : members_) {
    total_ += member.part.bytes();
    const std::uint64_t wanted = std::min(1 + member.part.bytes() / bytes_per_stream, streams_per_node_max);
    for (std::uint64_t open = 1; open < wanted; ++open) add_stream(member);
  }
  const auto fetch_part = [&](Stream& stream) -> Result<void> {
    std::vector<node::backup::File>& files = stream.member.part.files;
    for (std::size_t next = 0; (next = stream.member.next_file++) < files.size();) {
      if (auto fetched = fetch_file(stream, files[next], draft); !fetched) return fetched;
    }
    return {};
  };
  progress(0, total_);
  return on_all(fetch_part, [&] { progress(fetched_, total_); }).map([this] {
    node::backup::Manifest manifest{members_.front().held_at, {}, absent_};
    for (const Member& member : members_) manifest.parts.push_back(member.part);
    std::ranges::sort(manifest.parts, {}, &node::backup::Part::node);
    return manifest;
  });
}

}  // namespace meshmq::ctl
