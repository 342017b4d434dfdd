#pragma once

#include <string_view>

namespace meshmq::rule {

/// The first field of its records. Two fields follow for each point: its line up to the timestamp, and the
/// timestamp in nanoseconds, which is null for the time of the record.
inline constexpr std::string_view influxdb_record = "influxdb";

}  // namespace meshmq::rule
