#pragma once
// What the destinations and actions that send HTTP requests have in common.

#include <cstdint>
#include <vector>

#include "rule/contract/types.hpp"

namespace meshmq::rule {

bool is_ascii_control(char c);
/// In lower case.
std::string header_name(std::string_view name);
Result<void> check_headers(const Value& headers);

/// url, connect_timeout, pool_size, retry_statuses, and the timing and TLS settings.
std::vector<Param> http_params(bool verify_by_default);
Result<void> check_http_params(const Value& config);

/// The fields of the records of webhooks (docs/wire/records-v1.md).
namespace web_hook_record {

enum Field : std::uint8_t { kind, method, path, headers, body, field_count };

/// The values of the field `kind`.
inline constexpr std::string_view single = "http";
inline constexpr std::string_view single_with_own_path = "http:path";  ///< its values are in the path
inline constexpr std::string_view array_item = "http:array";
inline constexpr std::string_view line = "http:line";

}  // namespace web_hook_record

}  // namespace meshmq::rule
