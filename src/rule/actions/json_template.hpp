#pragma once
// Where the placeholders of a JSON template are.

#include <vector>

#include "rule/sql/template.hpp"

namespace meshmq::rule {

/// For each segment, whether it begins inside a JSON string.
inline std::vector<bool> json_string_states(const Template& text) {
  std::vector<bool> states;
  bool inside = false;
  for (const Template::Segment& segment : text.segments()) {
    states.push_back(inside);
    for (std::size_t i = 0; !segment.placeholder && i < segment.text.size(); ++i) {
      if (segment.text[i] == '"') inside = !inside;
      if (segment.text[i] == '\\') ++i;
    }
  }
  return states;
}

}  // namespace meshmq::rule
