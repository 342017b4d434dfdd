#include "base/quantity.hpp"

#include <algorithm>
#include <charconv>
#include <string>

#include "base/hash.hpp"

namespace meshmq {

namespace {

bool digit(char c) {
  return c >= '0' && c <= '9';
}

std::int64_t unit_ms(std::string_view unit) {
  if (unit == "ms") return 1;
  if (unit == "s") return 1000;
  if (unit == "m") return 60'000;
  if (unit == "h") return 3'600'000;
  if (unit == "d") return 86'400'000;
  if (unit == "w") return 7 * 86'400'000;
  if (unit == "f") return 14 * 86'400'000;
  return 0;
}

/// A number before a unit. As in 4.3 a whole number does not begin with 0, a fraction may: `0s` is none,
/// `0.5s` is one.
struct Decimal {
  std::int64_t whole = 0;
  std::int64_t billionths = 0;
};

std::optional<Decimal> take_decimal(std::string_view& rest) {
  const auto digits_of = [](std::string_view text) {
    return static_cast<std::size_t>(std::find_if_not(text.begin(), text.end(), digit) - text.begin());
  };
  const std::string_view whole = rest.substr(0, digits_of(rest));
  rest.remove_prefix(whole.size());
  std::string_view fraction;
  const bool point = !rest.empty() && rest.front() == '.';
  if (point) {
    rest.remove_prefix(1);
    fraction = rest.substr(0, digits_of(rest));
    rest.remove_prefix(fraction.size());
    if (fraction.empty()) return std::nullopt;
  } else if (whole.empty() || whole.front() == '0') {
    return std::nullopt;
  }
  if (whole.size() > 12 || fraction.size() > 9) return std::nullopt;
  std::string billionths(fraction);
  billionths.resize(9, '0');
  return Decimal{whole.empty() ? 0 : *parse_integer(whole), *parse_integer(billionths)};
}

}  // namespace

std::optional<std::int64_t> parse_integer(std::string_view text) {
  std::int64_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (text.empty() || error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return value;
}

std::optional<std::int64_t> parse_duration(std::string_view text, std::int64_t rounding_ms) {
  constexpr std::int64_t billion = 1'000'000'000;
  constexpr Uint128 longest = Uint128{36525} * 86'400'000 * billion;  // a hundred years
  std::string lower(text);
  std::transform(lower.begin(), lower.end(), lower.begin(),
                 [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; });
  std::string_view rest = lower;
  if (rest.empty()) return std::nullopt;
  Uint128 sum = 0;
  while (!rest.empty()) {
    const auto number = take_decimal(rest);
    if (!number) return std::nullopt;
    const auto end = std::find_if(rest.begin(), rest.end(), [](char c) { return digit(c) || c == '.'; });
    const std::string_view unit = rest.substr(0, static_cast<std::size_t>(end - rest.begin()));
    rest.remove_prefix(unit.size());
    const auto factor = static_cast<Uint128>(unit_ms(unit));
    if (factor == 0) return std::nullopt;
    sum +=
        factor * (static_cast<Uint128>(number->whole) * billion + static_cast<Uint128>(number->billionths));
    if (sum > longest) return std::nullopt;
  }
  const Uint128 step = static_cast<Uint128>(rounding_ms) * billion;
  return static_cast<std::int64_t>((sum + step - 1) / step) * rounding_ms;
}

std::optional<std::int64_t> parse_bytes(std::string_view text) {
  const std::size_t digits =
      static_cast<std::size_t>(std::find_if_not(text.begin(), text.end(), digit) - text.begin());
  const auto number = parse_integer(text.substr(0, digits));
  const std::string_view unit = text.substr(digits);
  int shift = 0;
  if (unit == "KB" || unit == "kb") {
    shift = 10;
  } else if (unit == "MB" || unit == "mb") {
    shift = 20;
  } else if (unit == "GB" || unit == "gb") {
    shift = 30;
  } else if (!unit.empty()) {
    return std::nullopt;
  }
  if (!number || *number > (INT64_MAX >> shift)) return std::nullopt;
  return *number << shift;
}

}  // namespace meshmq
