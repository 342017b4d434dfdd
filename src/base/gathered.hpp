#pragma once
// Borrowed byte ranges that one system call writes (gather I/O).

#include <cstddef>
#include <span>
#include <string>
#include <string_view>

namespace meshmq {

using Gathered = std::span<const std::string_view>;

inline std::size_t size_in_bytes(Gathered parts) {
  std::size_t size = 0;
  for (const std::string_view part : parts) size += part.size();
  return size;
}

inline std::string in_one_piece(Gathered parts) {
  std::string bytes;
  for (const std::string_view part : parts) bytes += part;
  return bytes;
}

}  // namespace meshmq
