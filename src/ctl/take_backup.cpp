// `data backup DIR`: the nodes send their files, so that the backup is on the operator's machine.

#include <fmt/format.h>
#include <malloc.h>
#include <sys/stat.h>
#include <unistd.h>

#include <csignal>
#include <thread>

#include "base/json.hpp"
#include "ctl/backup_attempt.hpp"
#include "ctl/ctl.hpp"
#include "net/io/clock.hpp"
#include "net/tls/dist_tls.hpp"
#include "node/backup/transfer.hpp"

namespace meshmq::ctl {

namespace {

/// How long the command waits for a failover or a start to end.
constexpr Duration backup_ready_wait = std::chrono::seconds(10);
/// Each attempt can delay acknowledgements by a second.
constexpr int backup_attempts_max = 4;

std::atomic<bool> backup_interrupted = false;

void clean_up_on_signals() {
  for (const int number : {SIGINT, SIGTERM, SIGHUP}) {
    const auto before = std::signal(number, [](int) { backup_interrupted = true; });
    if (number == SIGHUP && before == SIG_IGN) std::signal(number, SIG_IGN);  // under nohup
  }
  std::signal(SIGPIPE, SIG_IGN);
  std::signal(SIGXFSZ, SIG_IGN);
}

/// A terminal gets one line that changes, and a log gets a line every ten seconds.
class BackupProgress {
 public:
  ~BackupProgress() {
    if (is_terminal_) std::fputs("\r\033[K", stderr);
  }

  void show(std::uint64_t bytes, std::uint64_t total) {
    const TimePoint now = net::read_clock().mono;
    if (!is_terminal_ && now < next_line_) return;
    next_line_ = now + std::chrono::seconds(10);
    std::fprintf(stderr, "Copied %.1f of %.1f MB%c", node::backup::megabytes(bytes),
                 node::backup::megabytes(total), is_terminal_ ? '\r' : '\n');
  }

 private:
  const bool is_terminal_ = ::isatty(STDERR_FILENO) == 1;
  TimePoint next_line_{};
};

/// Unlike other commands, this one also connects to the other members, and so needs the node's certificate.
Result<mesh::RpcTarget> backup_target(const CtlRequest& request) {
  mesh::RpcTarget target = request.target;
  if (request.tls_file.empty()) return target;
  net::DistTls::Warnings reported_by_node;
  auto tls = net::DistTls::open(request.tls_file, reported_by_node);
  if (!tls) return tl::unexpected(tls.error());
  target.tls = std::move(*tls);
  return target;
}

Result<node::backup::Manifest> fetch_backup(const mesh::RpcTarget& target, const BackupDraft& draft) {
  const TimePoint deadline = net::read_clock().mono + backup_ready_wait;
  for (int attempts = 0;; std::this_thread::sleep_for(Duration(250))) {
    BackupAttempt attempt(target, backup_interrupted);
    Result<void> ready = attempt.connect();
    const bool is_last = ready ? ++attempts == backup_attempts_max : deadline <= net::read_clock().mono;
    if (ready) ready = attempt.take_checkpoints();
    if (ready) {
      BackupProgress progress;
      return attempt.fetch(draft, std::bind_front(&BackupProgress::show, &progress));
    }
    if (is_last || backup_interrupted || ready.error().code != Errc::refused)
      return tl::unexpected(ready.error());
  }
}

Result<node::backup::Manifest> write_backup_to(const std::string& directory, const CtlRequest& request) {
  BackupDraft draft(directory);
  auto manifest = draft.create()
                      .and_then([&] { return backup_target(request); })
                      .and_then([&](const mesh::RpcTarget& target) { return fetch_backup(target, draft); });
  if (backup_interrupted) return fail(Errc::refused, "it was interrupted");
  if (!manifest) return manifest;
  return draft.commit(*manifest).map([&] { return *std::move(manifest); });
}

void print_backup(const node::backup::Manifest& manifest, const std::string& directory, bool json) {
  for (const std::string& name : manifest.absent)
    fmt::print(stderr, "Warning: {} is stopped or unreachable, and is not in the backup\n", name);
  if (!json) {
    return fmt::print("Backed up {} node{} to {} ({:.1f} MB).\n", manifest.parts.size(),
                      manifest.parts.size() == 1 ? "" : "s", directory,
                      node::backup::megabytes(manifest.bytes()));
  }
  fmt::print("{}\n", Json::object({{"path", directory},
                                   {"size", manifest.bytes()},
                                   {"taken_at", manifest.taken_at / 1000},
                                   {"nodes", Json::strings(manifest.nodes())},
                                   {"absent", Json::strings(manifest.absent)}})
                         .text());
}

}  // namespace

int take_backup(const CtlRequest& request) {
  ::umask(077);
  clean_up_on_signals();
  // Otherwise the buffers of each piece go back to the kernel, and their page faults outweigh the copying.
  ::mallopt(M_TRIM_THRESHOLD, 16 << 20);
  ::mallopt(M_MMAP_THRESHOLD, 4 << 20);
  const std::string& directory = request.words[2];
  const Result<node::backup::Manifest> manifest = write_backup_to(directory, request);
  for (const int number : {SIGINT, SIGTERM}) std::signal(number, SIG_DFL);
  if (!manifest) {
    const std::string line = "The backup failed: " + manifest.error().message;
    fmt::print("{}\n", request.json ? Json::object({{"error", line}}).text() : line);
    return manifest.error().code == Errc::unreachable ? unreachable : 1;
  }
  const auto recorded = call_node(request, {"data", "record-backup", std::to_string(manifest->taken_at)});
  if (!recorded || recorded->status != 0)
    fmt::print(stderr, "Warning: the backup is complete, but the cluster could not record its time\n");
  print_backup(*manifest, directory, request.json);
  return 0;
}

}  // namespace meshmq::ctl
