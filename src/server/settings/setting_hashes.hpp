#pragma once
// Which settings should be the same on all nodes, so that a client is treated alike wherever it connects.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "config/layers.hpp"
#include "node/profiles.hpp"

namespace meshmq::server {

/// The hash of an ACL file's rules, without comment lines and indentation; nothing for the default rules.
std::optional<std::uint64_t> acl_file_hash(const std::string& path);

/// `acl`: acl_file_hash() of the rules in force. `ignore`: cluster.drift_ignore.
node::SettingHashes setting_hashes(const config::Merged& merged, std::string_view ignore,
                                   std::optional<std::uint64_t> acl);

}  // namespace meshmq::server
