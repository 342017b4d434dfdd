#pragma once
// For "did you mean ...?"

#include <cstddef>
#include <string_view>

namespace meshmq {

/// Single-character changes, insertions, removals and swaps of neighbours that turn one text into the other.
std::size_t edit_distance(std::string_view a, std::string_view b);

}  // namespace meshmq
