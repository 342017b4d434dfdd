#include "admin/context/rfc3339.hpp"

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdio>

namespace meshmq::admin {

std::string format_rfc3339(WallMillis wall) {
  wall = std::clamp<WallMillis>(wall, 0, 253'402'300'799'999);
  return fmt::format("{:%Y-%m-%dT%H:%M:%S}.{:03}+00:00", fmt::gmtime(wall / 1000), wall % 1000);
}

std::optional<std::int64_t> parse_rfc3339(const std::string& text) {
  int year = 0;
  unsigned month = 0;
  unsigned day = 0;
  unsigned time[5] = {};  // hour, minute, second, and hour and minute of the offset
  int end = 0;
  if (std::sscanf(text.c_str(), "%4d-%2u-%2u%*1[T ]%2u:%2u:%2u%n", &year, &month, &day, &time[0], &time[1],
                  &time[2], &end) != 6)
    return std::nullopt;
  const std::string offset = text.substr(
      std::min(text.find_first_not_of(".0123456789", static_cast<std::size_t>(end)), text.size()));
  const bool has_offset =
      offset.size() == 6 && std::sscanf(offset.c_str(), "%*1[+-]%2u:%2u", &time[3], &time[4]) == 2;
  const std::chrono::year_month_day date{std::chrono::year(year), std::chrono::month(month),
                                         std::chrono::day(day)};
  if (!date.ok() || (!has_offset && offset != "Z") || time[0] > 23 || time[1] > 59 || time[2] > 60)
    return std::nullopt;
  const std::int64_t ahead = (std::int64_t{time[3]} * 60 + time[4]) * (offset.front() == '-' ? -60 : 60);
  const std::int64_t days = std::chrono::sys_days(date).time_since_epoch().count();
  return ((days * 24 + time[0]) * 60 + time[1]) * 60 + time[2] - ahead;
}

}  // namespace meshmq::admin
