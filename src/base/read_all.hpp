#pragma once
// Files that may be none.

#include <istream>
#include <iterator>
#include <string>
#include <string_view>

#include "base/result.hpp"

namespace meshmq {

/// What is left in it. A directory can be opened and not read, which iterators throw for: here the stream is
/// bad then.
inline std::string read_all(std::istream& file) {
  if (file.peek() == std::istream::traits_type::eof()) return {};
  return {std::istreambuf_iterator<char>(file), std::istreambuf_iterator<char>()};
}

/// The same, but fails as soon as the limit is passed. `path` is for the error.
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
