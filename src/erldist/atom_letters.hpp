#pragma once
// The letters of an atom that needs no quotes.

namespace meshmq::erldist {

inline bool is_lower(char c) {
  return c >= 'a' && c <= 'z';
}
inline bool is_name(char c) {
  return is_lower(c) || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' || c == '@';
}

}  // namespace meshmq::erldist
