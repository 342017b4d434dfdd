#include "rest/v5/form_reader.hpp"

#include <re2/re2.h>

#include <algorithm>

namespace meshmq::rest::v5 {

bool FormReader::read_headers() {
  static const RE2 name(R"re(; *filename="?([^";\r\n]+))re");
  const std::size_t end = pending_.find("\r\n\r\n");
  if (end == std::string::npos || !pending_.starts_with("--") ||
      !RE2::PartialMatch(pending_.substr(0, end), name, &filename_))
    return false;
  delimiter_ = "\r\n" + pending_.substr(0, pending_.find("\r\n"));
  pending_.erase(0, end + 4);
  return true;
}

Result<std::string> FormReader::read(std::string_view piece) {
  constexpr std::size_t pending_max = 8192;
  pending_ += piece;
  std::string bytes;
  if (!delimiter_.empty() || read_headers()) {
    // The end of a piece may be the beginning of the delimiter.
    const std::size_t certain = pending_.size() - std::min(pending_.size(), delimiter_.size());
    bytes = pending_.substr(0, std::min(pending_.find(delimiter_), certain));
    pending_.erase(0, bytes.size());
  }
  const bool is_closed = !delimiter_.empty() && pending_.starts_with(delimiter_ + "--");
  if (pending_.size() > pending_max || (piece.empty() && !is_closed))
    return fail(Errc::malformed, "expected a form with exactly one part, the file");
  return bytes;
}

}  // namespace meshmq::rest::v5
