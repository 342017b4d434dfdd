#include "compression/compression.hpp"

#include <fmt/format.h>
#include <zlib.h>

#include <memory>

namespace meshmq::compression {

namespace {

void set_input(z_stream& stream, std::string_view bytes) {
  stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(bytes.data()));
  stream.avail_in = static_cast<uInt>(bytes.size());
}

}  // namespace

Result<std::string> compress(std::string_view bytes, Format format, Level level) {
  constexpr int default_memory_level = 8;
  const int effort = level == Level::fastest ? Z_BEST_SPEED : Z_DEFAULT_COMPRESSION;
  const int memory = level == Level::fastest ? MAX_MEM_LEVEL : default_memory_level;
  z_stream stream{};
  if (deflateInit2(&stream, effort, Z_DEFLATED, static_cast<int>(format), memory, Z_DEFAULT_STRATEGY) != Z_OK)
    return fail(Errc::io, "out of memory");
  const std::unique_ptr<z_stream, decltype(&deflateEnd)> release(&stream, &deflateEnd);
  std::string out(deflateBound(&stream, bytes.size()), '\0');
  set_input(stream, bytes);
  stream.next_out = reinterpret_cast<Bytef*>(out.data());
  stream.avail_out = static_cast<uInt>(out.size());
  if (deflate(&stream, Z_FINISH) != Z_STREAM_END || stream.total_in != bytes.size())
    return fail(Errc::limit_exceeded, "compression failed");
  out.resize(stream.total_out);
  return out;
}

Result<std::string> decompress(std::string_view bytes, Format format, std::size_t bytes_max,
                               std::size_t* produced) {
  std::string out;
  const auto read = [bytes](std::uint64_t offset) { return bytes.substr(offset); };
  const auto take = [&](std::string_view piece) { return out.append(piece).size() <= bytes_max; };
  const Result<StreamEnd> end = decompress_stream(format, read, take);
  if (produced != nullptr) *produced = out.size();
  if (!end) return tl::unexpected(end.error());
  if (*end == StreamEnd::stopped)
    return fail(Errc::limit_exceeded, fmt::format("the decompressed data exceeds {} bytes", bytes_max));
  if (*end == StreamEnd::damaged) return fail(Errc::malformed, "the data is damaged, or not in this format");
  return out;
}

Result<StreamEnd> decompress_stream(Format format, const ReadPiece& read, const TakePiece& take) {
  z_stream stream{};
  if (inflateInit2(&stream, static_cast<int>(format)) != Z_OK) return fail(Errc::io, "out of memory");
  const std::unique_ptr<z_stream, decltype(&inflateEnd)> release(&stream, &inflateEnd);
  int status = Z_OK;
  while (status == Z_OK) {
    if (stream.avail_in == 0) {
      const Result<std::string_view> input = read(stream.total_in);
      if (!input) return tl::unexpected(input.error());
      set_input(stream, *input);
    }
    char chunk[16384];
    stream.next_out = reinterpret_cast<Bytef*>(chunk);
    stream.avail_out = sizeof chunk;
    status = inflate(&stream, Z_NO_FLUSH);
    if (!take({chunk, sizeof chunk - stream.avail_out})) return StreamEnd::stopped;
  }
  return status == Z_STREAM_END ? StreamEnd::complete : StreamEnd::damaged;
}

std::uint32_t crc32_of(std::string_view bytes) {
  return static_cast<std::uint32_t>(::crc32_z(0, reinterpret_cast<const Bytef*>(bytes.data()), bytes.size()));
}

}  // namespace meshmq::compression
