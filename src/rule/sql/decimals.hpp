#pragma once
// Floats as EMQ X writes them in texts.

#include <string>

#include "rule/contract/definitions.hpp"

namespace meshmq::rule {

inline constexpr int decimals_max = 253;

constexpr int default_decimals(Dialect dialect) {
  return dialect == Dialect::v4 ? 17 : 10;
}

/// Without an exponent, rounded half away from zero, and without trailing zeros after the first decimal.
void append_decimals(std::string& out, double number, int decimals);

}  // namespace meshmq::rule
