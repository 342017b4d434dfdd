#pragma once
// An open file that is read in pieces.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>

#include "base/result.hpp"

namespace meshmq::admin {

/// How much of a file is processed at a time.
inline constexpr std::size_t file_piece_bytes = 512 * 1024;
/// A larger file is loaded whole only after a check that it is of the expected kind.
inline constexpr std::size_t small_file_bytes = 16 << 20;

struct FileSource {
  std::string name;  ///< for messages
  std::uint64_t size = 0;
  /// Returns fewer bytes only at the end of the file. Blocks; callable from any thread.
  std::function<Result<std::string>(std::uint64_t offset, std::size_t count)> read;

  static FileSource of_text(std::string text);
  /// `bytes_max` is management.max_import_size.
  Result<void> check_size(std::size_t bytes_max) const;
  Result<std::string> read_whole(std::size_t bytes_max) const;
};

}  // namespace meshmq::admin
