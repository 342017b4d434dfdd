#include "rule/runtime/inflate.hpp"

#include <fmt/format.h>
#include <zlib.h>

namespace meshmq::rule {

Result<std::string> inflated(std::string_view bytes, int container, std::size_t bytes_max) {
  z_stream stream{};
  stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(bytes.data()));
  stream.avail_in = static_cast<uInt>(bytes.size());
  if (inflateInit2(&stream, container) != Z_OK) return fail(Errc::io, "out of memory");
  std::string out;
  int status = Z_OK;
  while (status == Z_OK && out.size() <= bytes_max) {
    char chunk[16384];
    stream.next_out = reinterpret_cast<Bytef*>(chunk);
    stream.avail_out = sizeof chunk;
    status = inflate(&stream, Z_NO_FLUSH);
    out.append(chunk, sizeof chunk - stream.avail_out);
  }
  inflateEnd(&stream);
  if (out.size() > bytes_max)
    return fail(Errc::limit_exceeded, fmt::format("the decompressed data exceeds {} bytes", bytes_max));
  if (status != Z_STREAM_END) return fail(Errc::malformed, "the data is damaged, or not in this format");
  return out;
}

}  // namespace meshmq::rule
