#pragma once
// DEFLATE and CRC-32, on zlib. WebSocket keeps its streams between messages, and has front/deflate.hpp.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "base/result.hpp"

namespace meshmq::compression {

/// The header and checksum around the data. The values are zlib's window bits.
enum class Format : std::int8_t {
  raw = -15,
  zlib = 15,
  gzip = 15 + 16,
  zlib_or_gzip = 15 + 32,  ///< only for decompression
};

enum class Level : std::uint8_t { standard, fastest };

/// Fails with `io` if memory runs out, and with `limit_exceeded` beyond 4 GB.
Result<std::string> compress(std::string_view bytes, Format format, Level level = Level::standard);

/// Fails with `limit_exceeded` beyond `bytes_max`, and with `malformed` for damaged or truncated data.
/// `produced` receives the size of the output, also after a failure.
Result<std::string> decompress(std::string_view bytes, Format format, std::size_t bytes_max,
                               std::size_t* produced = nullptr);

/// Returns the input from `offset` on, or a part of it that stays valid until the next call.
using ReadPiece = std::function<Result<std::string_view>(std::uint64_t offset)>;
/// Receives the next piece of output, which may be empty. Returns false to stop.
using TakePiece = std::function<bool(std::string_view piece)>;
enum class StreamEnd : std::uint8_t { complete, stopped, damaged };

/// Decompresses in constant memory. Fails only if `read` fails or memory runs out.
Result<StreamEnd> decompress_stream(Format format, const ReadPiece& read, const TakePiece& take);

std::uint32_t crc32_of(std::string_view bytes);

}  // namespace meshmq::compression
