#include "os/large_file.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <system_error>

#include "os/write_all.hpp"

namespace meshmq::os {

namespace {

constexpr std::uint64_t writeback_bytes = 4 * 1024 * 1024;

struct OpenFile {
  OpenFile(const std::string& path, int flags) : fd(::open(path.c_str(), flags | O_CLOEXEC, 0600)) {}
  OpenFile(const OpenFile&) = delete;
  OpenFile& operator=(const OpenFile&) = delete;
  ~OpenFile() {
    if (fd >= 0) ::close(fd);
  }

  const int fd;
};

tl::unexpected<Error> file_failure(const char* verb, const std::string& path, int error = errno) {
  return fail(Errc::io,
              std::string("cannot ") + verb + " " + path + ": " + std::generic_category().message(error));
}

}  // namespace

Result<std::string> read_piece(const std::string& path, std::uint64_t offset, std::size_t bytes) {
  const OpenFile file(path, O_RDONLY);
  if (file.fd < 0) return file_failure("read", path);
  std::string piece(bytes, '\0');
  for (std::size_t have = 0; have < bytes;) {
    const ssize_t count = ::pread(file.fd, &piece[have], bytes - have, static_cast<off_t>(offset + have));
    if (count == 0) return fail(Errc::malformed, path + " is truncated");
    if (count < 0 && errno != EINTR) return file_failure("read", path);
    if (count > 0) have += static_cast<std::size_t>(count);
  }
  return piece;
}

Result<void> write_pieces(const std::string& path, std::uint64_t bytes, const NextPiece& next) {
  std::error_code error;
  std::filesystem::create_directories(std::filesystem::path(path).parent_path(), error);
  if (error) return file_failure("write", path, error.value());
  const OpenFile file(path, O_WRONLY | O_CREAT | O_EXCL);
  if (file.fd < 0) return file_failure("write", path);
  for (std::uint64_t offset = 0; offset < bytes;) {
    const Result<std::string> piece = next(offset);
    if (!piece) return tl::unexpected(piece.error());
    if (!write_all(file.fd, *piece)) return file_failure("write", path);
    offset += piece->size();
    // One large fsync at the end would delay those of a node on the same disk.
    if (offset % writeback_bytes < piece->size() || offset == bytes)
      ::sync_file_range(file.fd, 0, 0, SYNC_FILE_RANGE_WRITE);
  }
  return {};
}

Result<void> sync_path(const std::string& path) {
  const OpenFile file(path, O_RDONLY);
  // Some network file systems cannot sync a directory.
  if (file.fd < 0 || (::fsync(file.fd) != 0 && errno != EINVAL)) return file_failure("sync", path);
  return {};
}

Result<void> sync_tree(const std::string& directory) {
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator it(directory, error), end; !error && it != end;
       it.increment(error)) {
    if (auto synced = sync_path(it->path()); !synced) return synced;
  }
  if (error) return file_failure("sync", directory, error.value());
  return sync_path(directory);
}

}  // namespace meshmq::os
