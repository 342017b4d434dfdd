#pragma once
// Reads and writes files a piece at a time.

#include <cstdint>
#include <functional>
#include <string>

#include "base/result.hpp"

namespace meshmq::os {

/// Fails unless the file has all of these bytes.
Result<std::string> read_piece(const std::string& path, std::uint64_t offset, std::size_t bytes);

/// Returns at least one byte from `offset` on.
using NextPiece = std::function<Result<std::string>(std::uint64_t offset)>;
/// Creates a file that only its owner can read, and its directories. It is durable after sync_tree(). Fails
/// if the path exists. After a failure, the caller removes the partial file.
Result<void> write_pieces(const std::string& path, std::uint64_t bytes, const NextPiece& next);

/// Fsyncs a file or a directory.
Result<void> sync_path(const std::string& path);
/// Fsyncs a directory and everything below it.
Result<void> sync_tree(const std::string& directory);

}  // namespace meshmq::os
