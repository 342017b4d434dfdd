#include "server/backup/restore_target.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <vector>

#include "node/backup/manifest.hpp"
#include "os/large_file.hpp"

namespace meshmq::server {

namespace {

constexpr const char* restore_marker = "restore-incomplete";

/// An otherwise empty directory may have these.
bool holds_no_data(std::string_view name) {
  return name == "lost+found" || name == "log" || name == "meshmq.lock" || name.starts_with(restore_marker);
}

bool is_written_by_restore(std::string_view name) {
  if (name.ends_with(".new")) name.remove_suffix(4);
  return name == "store" || name == "sessions" || name == "member-features" ||
         name.starts_with("membership.") || std::ranges::count(node::backup::optional_paths, name) != 0;
}

std::vector<std::filesystem::path> data_entries(const std::string& path, std::error_code& error) {
  std::vector<std::filesystem::path> entries;
  for (std::filesystem::directory_iterator it(path, error), end; !error && it != end; it.increment(error)) {
    if (!holds_no_data(it->path().filename().string())) entries.push_back(it->path());
  }
  return entries;
}

Result<void> check_no_data(const std::string& path) {
  const bool was_interrupted = !check_restore_finished(path);
  std::error_code error;
  for (const std::filesystem::path& entry : data_entries(path, error)) {
    if (was_interrupted && is_written_by_restore(entry.filename().string())) continue;
    return fail(Errc::already_exists, fmt::format("the data directory {} is not empty (it has {}): move its "
                                                  "contents away, or use another node.data_dir",
                                                  path, entry.filename().string()));
  }
  if (error) return fail(Errc::io, fmt::format("cannot read {}: {}", path, error.message()));
  return {};
}

Result<void> remove_restored_files(const std::string& path) {
  std::error_code error;
  for (const std::filesystem::path& entry : data_entries(path, error)) {
    if (!error && is_written_by_restore(entry.filename().string())) std::filesystem::remove_all(entry, error);
  }
  if (error) return fail(Errc::io, fmt::format("cannot empty {}: {}", path, error.message()));
  return {};
}

/// Under sudo, the files must belong to the user that the node runs as.
Result<void> give_to_directory_owner(const std::string& path) {
  struct stat owner {};
  if (::geteuid() != 0 || ::stat(path.c_str(), &owner) != 0 || owner.st_uid == 0) return {};
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator it(path, error), end; !error && it != end;
       it.increment(error)) {
    const std::string name = it->path().filename();
    if (it.depth() == 0 && !is_written_by_restore(name) && name != "meshmq.lock") {
      it.disable_recursion_pending();
    } else if (::lchown(it->path().c_str(), owner.st_uid, owner.st_gid) != 0) {
      error.assign(errno, std::generic_category());
      break;
    }
  }
  if (error)
    return fail(Errc::io, fmt::format("cannot give the files in {} to user ID {}: {}", path, owner.st_uid,
                                      error.message()));
  return {};
}

Result<void> sync_restored_files(const std::string& path) {
  std::error_code error;
  for (const std::filesystem::path& entry : data_entries(path, error)) {
    auto synced = std::filesystem::is_directory(entry, error) ? os::sync_tree(entry) : os::sync_path(entry);
    if (!synced) return synced;
  }
  return os::sync_path(path);
}

}  // namespace

Result<void> check_restore_target(const std::string& path) {
  if (const long process = DataDir::holder(path); process != 0)
    return fail(
        Errc::already_exists,
        fmt::format("the data directory {} is in use by process {}: stop the node first", path, process));
  return is_missing(path) ? Result<void>() : check_no_data(path);
}

Result<void> fill_restore_target(const std::string& path,
                                 const std::function<Result<void>(const DataDir&)>& fill) {
  const Result<DataDir> data = DataDir::open(path);
  if (!data) return tl::unexpected(data.error());
  // A node may have run here while the backup was being verified.
  if (auto empty = check_no_data(path); !empty) return empty;
  Result<void> filled = give_to_directory_owner(path)
                            .and_then([&] { return data->replace(restore_marker, "", 0644); })
                            .and_then([&] { return remove_restored_files(path); })
                            .and_then([&] { return fill(*data); })
                            .and_then([&] { return give_to_directory_owner(path); })
                            .and_then([&] { return sync_restored_files(path); });
  if (filled || remove_restored_files(path)) data->remove(restore_marker);
  return filled ? os::sync_path(path) : filled;
}

Result<void> check_restore_finished(const std::string& path) {
  if (std::error_code error; !std::filesystem::exists(std::filesystem::path(path) / restore_marker, error))
    return {};
  return fail(Errc::refused,
              fmt::format("a restore into {} was interrupted: run `meshmq restore` again", path));
}

}  // namespace meshmq::server
