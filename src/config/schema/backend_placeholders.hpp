#pragma once
// Which placeholders the templates of authentication backends support.

#include <string>
#include <string_view>

namespace meshmq::config {

/// Names a placeholder in `value` that would reach the backend as plain text; empty if there is none.
std::string backend_placeholder_error(std::string_view key, std::string value);

}  // namespace meshmq::config
