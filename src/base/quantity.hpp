#pragma once
// Parsing of durations and sizes in settings.

#include <cstdint>
#include <optional>
#include <string_view>

namespace meshmq {

std::optional<std::int64_t> parse_integer(std::string_view text);
/// `1m30s`, `.5s`, `200ms` in milliseconds, rounded up to a multiple of `rounding_ms`. Exact: 1.1s is 1100.
std::optional<std::int64_t> parse_duration(std::string_view text, std::int64_t rounding_ms);
/// `64KB`, `1gb`, `4096`; KB is 1024.
std::optional<std::int64_t> parse_bytes(std::string_view text);

}  // namespace meshmq
