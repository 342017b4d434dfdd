#pragma once
// Decompression with a limit on the result, on zlib.

#include <cstddef>
#include <string>
#include <string_view>

#include "base/result.hpp"

namespace meshmq::rule {

// zlib's window bits select the container.
inline constexpr int zlib_container = 15;
inline constexpr int gzip_container = 15 + 16;
inline constexpr int zlib_or_gzip_container = 15 + 32;
inline constexpr int no_container = -15;

/// Fails with `limit_exceeded` beyond `bytes_max`.
Result<std::string> inflated(std::string_view bytes, int container, std::size_t bytes_max);

}  // namespace meshmq::rule
