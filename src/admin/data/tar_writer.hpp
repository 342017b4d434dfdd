#pragma once
// Writes a .tar or .tar.gz in memory.

#include <map>
#include <string>
#include <string_view>

#include "base/result.hpp"
#include "base/time.hpp"

namespace meshmq::admin {

/// `files` has the contents by path. Only their owner can read them.
std::string write_tar(const std::map<std::string, std::string>& files, WallMillis modified_at);
/// Limit: less than 4 GB.
Result<std::string> gzip(std::string_view bytes);

}  // namespace meshmq::admin
