#include "sinks/http_pacing.hpp"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <ctime>

namespace meshmq::sinks {

Duration retry_after(const std::string& header, WallMillis now) {
  std::uint32_t seconds = 0;
  const char* const end = header.data() + header.size();
  if (std::from_chars(header.data(), end, seconds).ptr == end) return std::chrono::seconds(seconds);
  std::tm date{};
  if (::strptime(header.c_str(), "%a, %d %b %Y %H:%M:%S GMT", &date) != end) return Duration(0);
  return Duration(std::max<WallMillis>(WallMillis{::timegm(&date)} * 1000 - now, 0));
}

void RequestSize::note(std::size_t bytes, Duration time, bool answered) {
  constexpr std::size_t bytes_min = 1024;
  if (!answered && time > timeout_ / 2) limit_ = std::clamp(bytes / 8, bytes_min, limit_);
  if (!answered || bytes < limit_ / 2) return;
  // It also grows for a server that is slow whatever the size.
  limit_ = std::min(limit_ + (time < timeout_ / 4 ? limit_ / 2 : limit_ / 32), bytes_max);
}

}  // namespace meshmq::sinks
