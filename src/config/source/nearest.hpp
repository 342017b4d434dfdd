#pragma once
// "Did you mean ...?"

#include <string>
#include <string_view>

namespace meshmq::config {

/// The known key most like `key`, with the names that the user chose kept; empty if none is close.
std::string nearest_key(std::string_view key);

}  // namespace meshmq::config
