#include "rule/sql/decimals.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <string_view>

namespace meshmq::rule {

void append_decimals(std::string& out, double number, int decimals) {
  const std::size_t begin = out.size();
  if (std::abs(number) < 0x1p53 && decimals < 19) {
    // Erlang scales the fraction in floating point, which decides the last digits: 20.19999999999999928.
    const double scale = std::pow(10.0, decimals);
    auto whole = static_cast<std::uint64_t>(std::abs(number));
    auto fraction =
        static_cast<std::uint64_t>(std::round((std::abs(number) - std::floor(std::abs(number))) * scale));
    const auto unit = static_cast<std::uint64_t>(scale);
    whole += fraction / unit;
    fraction %= unit;
    out.append(number < 0 ? "-" : "").append(std::to_string(whole));
    if (decimals > 0) out.append(1, '.').append(std::to_string(unit + fraction), 1);
  } else {
    char digits[320 + decimals_max];
    out.append(digits,
               std::to_chars(digits, std::end(digits), number, std::chars_format::fixed, decimals).ptr);
  }
  const std::size_t point = out.find('.', begin);
  if (point != std::string::npos) out.resize(std::max(out.find_last_not_of('0'), point + 1) + 1);
}

}  // namespace meshmq::rule
