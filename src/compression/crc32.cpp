#include "compression/crc32.hpp"

#include <zlib.h>

namespace meshmq::compression {

std::uint32_t extend_crc32(std::uint32_t crc, std::string_view piece) {
  // zlib takes a null pointer as a request for the initial value.
  if (piece.empty()) return crc;
  return static_cast<std::uint32_t>(
      ::crc32_z(crc, reinterpret_cast<const Bytef*>(piece.data()), piece.size()));
}

}  // namespace meshmq::compression
