#pragma once
// Creates files that hold confidential data.

#include <string>
#include <string_view>

#include "base/result.hpp"

namespace meshmq::os {

/// Only its owner can read the file. Fails if the path exists, and leaves no partial file.
Result<void> create_private_file(const std::string& path, std::string_view content);

}  // namespace meshmq::os
