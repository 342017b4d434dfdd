#pragma once
// Times in the format of RFC 3339.

#include <cstdint>
#include <optional>
#include <string>

#include "base/time.hpp"

namespace meshmq::admin {

/// `2030-01-31T12:00:00.000+00:00`. Later times than the year 9999 become its end.
std::string format_rfc3339(WallMillis wall);
/// Unix time in whole seconds.
std::optional<std::int64_t> parse_rfc3339(const std::string& text);

}  // namespace meshmq::admin
