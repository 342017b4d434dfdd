#pragma once
// Reads a .tar or .tar.gz in memory. Nothing is extracted, so names and links cannot reach the file system.

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "admin/data/file_source.hpp"
#include "base/result.hpp"

namespace meshmq::admin {

inline constexpr std::size_t tar_entries_max = 1000;

struct TarFile {
  std::string path{};
  std::string_view bytes{};  ///< borrowed from the archive
};

bool is_gzip(std::string_view bytes);
bool is_tar(std::string_view bytes);
/// Passes the file to `take` in pieces, decompressed if necessary, until that returns false. Blocks.
Result<void> unpack(const FileSource& file, const std::function<bool(std::string_view)>& take);
/// Errc::limit_exceeded if the result would be larger than `bytes_max`.
Result<std::string> gunzip(std::string_view bytes, std::size_t bytes_max);
/// Fails if the archive is damaged, or has anything but files and directories.
Result<std::vector<TarFile>> read_tar(std::string_view bytes);

}  // namespace meshmq::admin
