#pragma once
// The lists of auth_order and acl_order.

#include <string>
#include <string_view>
#include <vector>

namespace meshmq::config {

/// The names between commas or blanks, each in the spelling of its keys.
std::vector<std::string> parse_chain_order(std::string_view text);
/// What is wrong with a setting that is such a list; empty: nothing, or `key` is another one.
std::string chain_order_error(std::string_view key, std::string_view text);

}  // namespace meshmq::config
