#pragma once
// Reading of whole files, where the path may not be a regular file.

#include <istream>
#include <iterator>
#include <string>
#include <string_view>

#include "base/result.hpp"

namespace meshmq {

/// Reads the rest of the stream. A directory opens but cannot be read: the stream is then bad, and nothing is
/// thrown.
inline std::string read_all(std::istream& file) {
  if (file.peek() == std::istream::traits_type::eof()) return {};
  return {std::istreambuf_iterator<char>(file), std::istreambuf_iterator<char>()};
}

/// Like read_all(), but fails as soon as the limit is exceeded. `path` is for the error message.
inline Result<std::string> read_at_most(std::istream& file, std::size_t megabytes, std::string_view path) {
  std::string bytes;
  std::string block(std::size_t{64} * 1024, '\0');
  while (file.read(block.data(), static_cast<std::streamsize>(block.size())).gcount() > 0) {
    bytes.append(block, 0, static_cast<std::size_t>(file.gcount()));
    if (bytes.size() > megabytes * 1024 * 1024) {
      return fail(Errc::invalid_argument,
                  std::string(path) + ": the file exceeds the limit of " + std::to_string(megabytes) + " MB");
    }
  }
  return bytes;
}

}  // namespace meshmq
