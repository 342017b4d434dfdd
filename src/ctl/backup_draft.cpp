#include "ctl/backup_draft.hpp"

#include <fmt/format.h>

#include "node/backup/transfer.hpp"
#include "os/large_file.hpp"
#include "os/private_file.hpp"

namespace meshmq::ctl {

BackupDraft::~BackupDraft() {
  if (parts_.empty()) return;
  std::error_code ignored;
  std::filesystem::remove(directory_ / node::backup::manifest_name, ignored);
  std::filesystem::remove_all(parts_, ignored);
  if (is_new_) std::filesystem::remove(directory_, ignored);
}

Result<void> BackupDraft::create() {
  std::error_code error;
  const auto refusal = [&] {
    return fail(Errc::io, error ? fmt::format("cannot write to {}: {}", directory_.string(), error.message())
                                : fmt::format("{} is not empty: give each backup a new directory",
                                              directory_.string()));
  };
  const bool existed = std::filesystem::exists(directory_, error);
  std::filesystem::create_directories(directory_, error);
  // This directory also keeps a concurrent command out.
  const std::filesystem::path draft = directory_ / "incomplete";
  if (error || !std::filesystem::create_directory(draft, error)) return refusal();
  bool is_empty = true;
  for (std::filesystem::directory_iterator it(directory_, error), end; !error && it != end;
       it.increment(error))
    is_empty = is_empty && (it->path() == draft || it->path().filename() == "lost+found");
  if (std::error_code ignored; error || !is_empty) {
    std::filesystem::remove(draft, ignored);
    return refusal();
  }
  parts_ = draft;
  is_new_ = !existed;
  return {};
}

Result<void> BackupDraft::check_space(std::uint64_t bytes_left, std::uint64_t bytes_total) const {
  using node::backup::megabytes;
  std::error_code error;
  const std::filesystem::space_info space = std::filesystem::space(directory_, error);
  const std::uint64_t margin = node::backup::disk_margin(space.capacity, bytes_total);
  if (error || space.capacity == 0 || space.available >= bytes_left + margin) return {};
  return fail(Errc::io, fmt::format("not enough disk space in {}: {:.1f} MB are free, but {:.1f} MB remain "
                                    "to be written and {:.1f} MB must stay free",
                                    directory_.string(), megabytes(space.available), megabytes(bytes_left),
                                    megabytes(margin)));
}

Result<void> BackupDraft::commit(const node::backup::Manifest& manifest) {
  if (auto synced = os::sync_tree(parts_); !synced) return synced;
  std::error_code error;
  std::filesystem::rename(parts_, directory_ / node::backup::parts_directory, error);
  if (error) return fail(Errc::io, fmt::format("cannot rename {}: {}", parts_.string(), error.message()));
  parts_ = directory_ / node::backup::parts_directory;
  return os::create_private_file(directory_ / node::backup::manifest_name, manifest.encode())
      .and_then([this] { return os::sync_path(directory_); })
      .and_then([this] { return is_new_ ? os::sync_path(directory_ / "..") : Result<void>(); })
      .map([this] { parts_.clear(); });
}

}  // namespace meshmq::ctl
