#pragma once
// Writes ZIP archives, without compression.

#include <map>
#include <string>

#include "base/result.hpp"

namespace meshmq::rest::v5 {

/// `files` are contents by name. Fails above the format's limit of 4 GB.
Result<std::string> zip_archive(const std::map<std::string, std::string>& files);

}  // namespace meshmq::rest::v5
