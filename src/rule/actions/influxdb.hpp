#pragma once
// The resource `influxdb` and its action `data_to_influxdb`.

#include <string_view>

#include "rule/contract/types.hpp"

namespace meshmq::rule {

ResourceType influxdb_type();

/// The first field of its records. Two fields follow for each point: its line up to the timestamp, and the
/// timestamp in nanoseconds, which is null for the time of the record.
inline constexpr std::string_view influxdb_record = "influxdb";

}  // namespace meshmq::rule
