#include "server/disk/backup_directory.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <fstream>
#include <system_error>

#include "admin/data/mosquitto_import.hpp"
#include "base/read_all.hpp"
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
  // EMQ X takes a path too, and its last part is enough.
  const std::string last = std::filesystem::path(name).filename().string();
  const std::string where = last + " in " + path_.string();
  if (!admin::is_backup_name(last)) return no_such_file(where);
  std::ifstream file(path_ / last, std::ios::binary);
  if (!file.is_open()) return no_such_file(where);
  std::string content = read_all(file);
  if (file.bad()) return no_such_file(where);
  return content;
}

Result<std::string> BackupDirectory::read_mosquitto(const std::string& path) const {
  const std::filesystem::path whole = path_ / path;
  errno = 0;
  std::ifstream file(whole, std::ios::binary);
  const std::string content = read_all(file);
  if (!file.is_open() || file.bad())
    return fail(Errc::io, fmt::format("cannot read {}: {}", whole.string(), std::strerror(errno)));
  if (!admin::is_of_mosquitto(content)) {
    return fail(
        Errc::malformed,
        whole.string() + " is not an export file (.json), a mosquitto.db or a mosquitto password file");
  }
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
