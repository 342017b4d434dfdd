#pragma once
// The command's side of the backup protocol: docs/wire/backup-v1.md.

#include <atomic>
#include <deque>
#include <functional>
#include <memory>

#include "ctl/backup_draft.hpp"
#include "mesh/rpc_connection.hpp"

namespace meshmq::ctl {

/// Call the three steps in order. The nodes discard their checkpoints when this object closes its
/// connections. Errc::refused: another attempt may succeed.
class BackupAttempt {
 public:
  BackupAttempt(mesh::RpcTarget target, const std::atomic<bool>& interrupted);

  /// Connects to all running members, and checks that they are ready. Errc::unreachable: the target itself
  /// does not respond.
  Result<void> connect();
  /// Holds the writes of all nodes for one round trip.
  Result<void> take_checkpoints();
  /// `progress` is called on this thread, ten times a second.
  using Progress = std::function<void(std::uint64_t bytes, std::uint64_t total)>;
  Result<node::backup::Manifest> fetch(const BackupDraft& draft, const Progress& progress);

 private:
  struct Member {
    mesh::RpcTarget target;
    node::backup::Part part;
    WallMillis held_at = 0;
    std::atomic<std::size_t> next_file = 0;
  };
  struct Stream {
    Member& member;
    std::unique_ptr<mesh::RpcConnection> connection;
  };

  void add_member(const mesh::RpcTarget& target);
  void add_stream(Member& member);
  static Result<erldist::Term> call(Stream& stream, const char* function,
                                    const std::vector<erldist::Term>& arguments);
  /// Runs `step` for all streams in parallel. The first failure cancels the others.
  Result<void> on_all(
      const std::function<Result<void>(Stream&)>& step, const std::function<void()>& meanwhile = [] {});
  Result<void> release(Stream& stream);
  Result<void> fetch_file(Stream& stream, node::backup::File& file, const BackupDraft& draft);

  const mesh::RpcTarget target_;
  const std::atomic<bool>& interrupted_;
  const erldist::Term id_;
  erldist::Term token_;
  std::deque<Member> members_;
  std::vector<Stream> streams_;  ///< one for each member, until the transfer
  std::vector<std::string> absent_;
  std::atomic<bool> failed_ = false;
  std::atomic<std::uint64_t> fetched_ = 0;
  std::uint64_t total_ = 0;
};

}  // namespace meshmq::ctl
