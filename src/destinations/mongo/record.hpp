#pragma once

#include <string_view>

namespace meshmq::rule {

/// Extended JSON recognizes a type by an object's first member, and has no escape. So a record has a first
/// member of this name in an object that is plain data, and the driver removes it.
inline constexpr std::string_view mongo_literal_marker = "$meshmqLiteral";

}  // namespace meshmq::rule
