#include "tls/file_stamps.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <cstdlib>
#include <ctime>
#include <fstream>

#include "base/hash.hpp"

namespace meshmq::tls {

namespace {

/// 0: it cannot be read.
std::uint64_t hash_of_contents(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  std::string block(std::size_t{16} * 1024, '\0');
  std::uint64_t hash = 1;
  while (file.read(block.data(), std::ssize(block)).gcount() > 0)
    hash = hash_bytes({block.data(), static_cast<std::size_t>(file.gcount())}, hash);
  return file.is_open() && !file.bad() ? hash : 0;
}

}  // namespace

std::uint64_t FileStamps::Watched::current_hash() {
  struct stat now {};
  if (::stat(path.c_str(), &now) != 0) return 0;
  const auto seconds = static_cast<std::uint64_t>(now.st_ctim.tv_sec);
  const auto nanoseconds = static_cast<std::uint64_t>(now.st_ctim.tv_nsec);
  // A directory has no contents to read, and a pipe would lose them.
  if (!S_ISREG(now.st_mode)) return hash_mix(seconds, nanoseconds);
  const std::array<std::uint64_t, 4> found = {now.st_dev, now.st_ino, seconds, nanoseconds};
  if (status == found) return hash;
  // File times are coarse, so a file that has just changed can change again and keep its time.
  const bool is_recent = std::abs(std::time(nullptr) - now.st_ctim.tv_sec) <= 2;
  hash = hash_of_contents(path);
  status = is_recent || hash == 0 ? std::nullopt : std::optional(found);
  return hash;
}

void FileStamps::take(std::vector<std::string> paths) {
  files_.clear();
  for (std::string& path : paths) files_.push_back({std::move(path)});
  for (Watched& file : files_) file.taken = file.current_hash();
}

bool FileStamps::changed() const {
  return std::ranges::any_of(files_, [](Watched& file) { return file.current_hash() != file.taken; });
}

}  // namespace meshmq::tls
