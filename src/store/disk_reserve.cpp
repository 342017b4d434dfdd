#include "store/disk_reserve.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <utility>

namespace meshmq::store {

namespace {

/// A disk with less to spare counts as full.
constexpr std::uint64_t bytes_min = 1024 * 1024;

std::uint64_t free_bytes(const std::string& path, std::uint64_t if_unknown = 0) {
  struct statvfs disk {};
  const std::string directory = path.substr(0, path.rfind('/'));
  return ::statvfs(directory.c_str(), &disk) == 0 ? std::uint64_t{disk.f_bavail} * disk.f_frsize : if_unknown;
}

std::uint64_t allocated_bytes(const std::string& path) {
  struct stat file {};
  return ::stat(path.c_str(), &file) == 0 ? static_cast<std::uint64_t>(file.st_blocks) * 512 : 0;
}

}  // namespace

bool DiskReserve::take() {
  if (held_) return true;
  // Reuses the reserve of a process that was killed.
  if (largest_ == 0) largest_ = std::min(bytes_max, allocated_bytes(path_));
  if (largest_ >= bytes_min && allocated_bytes(path_) >= largest_) return held_ = true;
  // The first reserve may have been half of an empty volume, which never has quite as much room again.
  const std::uint64_t bytes = std::min(bytes_max, free_bytes(path_) / 2);
  if (bytes < std::max(largest_ / 4 * 3, bytes_min)) return false;
  largest_ = std::max(largest_, bytes);
  const int fd = ::open(path_.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0640);
  if (fd < 0) return false;
  const int error = ::fallocate(fd, 0, 0, static_cast<off_t>(bytes)) == 0 ? 0 : errno;
  ::close(fd);
  held_ = error == 0 || error == EOPNOTSUPP;
  if (error != 0) ::unlink(path_.c_str());
  return held_;
}

std::uint64_t DiskReserve::available() const {
  return free_bytes(path_, UINT64_MAX);
}

bool DiskReserve::release() {
  if (!std::exchange(held_, false)) return false;
  return ::unlink(path_.c_str()) == 0;
}

}  // namespace meshmq::store
