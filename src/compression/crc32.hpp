#pragma once
// CRC-32 of data that arrives in pieces.

#include <cstdint>
#include <string_view>

namespace meshmq::compression {

/// `crc` is the result for the earlier pieces, or 0.
std::uint32_t extend_crc32(std::uint32_t crc, std::string_view piece);

}  // namespace meshmq::compression
