#include "server/disk/backup_directory.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <fstream>
#include <iterator>
#include <system_error>

#include "admin/data/mosquitto_import.hpp"
#include "admin/data/tar_archive.hpp"
#include "server/disk/data_dir.hpp"

namespace meshmq::server {

namespace {

tl::unexpected<Error> no_such_file(const std::string& name) {
  return fail(Errc::not_found, "no such export file: " + name);
}

}  // namespace

std::vector<admin::BackupFiles::File> BackupDirectory::list() const {
  std::vector<File> files;
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(path_, error)) {
    struct stat status {};
    const std::string name = entry.path().filename().string();
    if (!admin::is_backup_name(name) || ::stat(entry.path().c_str(), &status) != 0) continue;
    files.push_back(
        {name, static_cast<std::uint64_t>(status.st_size), WallMillis{status.st_mtim.tv_sec} * 1000});
  }
  std::sort(files.begin(), files.end(), [](const File& a, const File& b) {
    return a.created_at != b.created_at ? a.created_at > b.created_at : a.name > b.name;
  });
  return files;
}

Result<std::string> BackupDirectory::read(const std::string& name) const {
  const std::filesystem::path whole = path_ / name;
  std::error_code error;
  const bool is_here = std::filesystem::equivalent(whole.parent_path(), path_, error);
  if (!is_here || !admin::is_backup_name(whole.filename().string()) || !std::filesystem::exists(whole, error))
    return no_such_file(name + " in " + path_.string());
  return read_limited(whole);
}

Result<std::string> BackupDirectory::read_path(const std::string& path) const {
  const std::filesystem::path whole = path_ / path;
  auto content = read_limited(whole);
  if (content && whole.extension() != ".json" && whole.extension() != ".csv" && !admin::is_gzip(*content) &&
      !admin::is_tar(*content) && !admin::is_of_mosquitto(*content)) {
    return fail(Errc::malformed, whole.string() +
                                     " is not an export file (.json, .tar.gz), a file of users (.csv), "
                                     "a mosquitto.db or a mosquitto password file");
  }
  return content;
}

/// file_size() also refuses pipes and devices, which would block the control thread.
Result<std::string> BackupDirectory::read_limited(const std::filesystem::path& path) const {
  std::error_code error;
  const std::uintmax_t size = std::filesystem::file_size(path, error);
  if (error) return fail(Errc::io, fmt::format("cannot read {}: {}", path.string(), error.message()));
  if (size > bytes_max_) {
    return fail(Errc::limit_exceeded,
                fmt::format("{} has {} bytes, more than management.max_import_size ({})", path.string(), size,
                            bytes_max_));
  }
  errno = 0;
  std::ifstream file(path, std::ios::binary);
  std::string content(size, '\0');
  content.resize(static_cast<std::size_t>(file.read(content.data(), std::ssize(content)).gcount()));
  if (!file.is_open() || file.bad())
    return fail(Errc::io, fmt::format("cannot read {}: {}", path.string(), std::strerror(errno)));
  return content;
}

Result<void> BackupDirectory::write(const std::string& name, std::string_view content) {
  if (!admin::is_backup_name(name))
    return fail(Errc::invalid_argument,
                name + ": the file name must consist of letters, digits, - and _ and end in .json");
  std::error_code error;
  std::filesystem::create_directories(path_, error);
  if (error) return fail(Errc::io, "cannot create " + path_.string() + ": " + error.message());
  // Hashes of passwords, and secrets.
  return replace_file((path_ / name).string(), content, 0600);
}

Result<void> BackupDirectory::remove(const std::string& name) {
  std::error_code error;
  if (!admin::is_backup_name(name) || !std::filesystem::remove(path_ / name, error))
    return no_such_file(name);
  return {};
}

}  // namespace meshmq::server
