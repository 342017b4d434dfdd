#pragma once
// Lines for people, with texts in them that others have chosen.

#include <fmt/format.h>

#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>

#include "base/printable.hpp"

namespace meshmq::admin {

template <class T>
auto shown(const T& value) {
  if constexpr (std::is_convertible_v<const T&, std::string_view>) {
    return printable(value);
  } else {
    return value;
  }
}

/// fmt::format(), but no argument begins a line of its own or steers a terminal. JSON has the same texts
/// unchanged.
template <class... Args>
std::string format_row(fmt::format_string<const Args&...> format, const Args&... args) {
  const std::tuple texts(shown(args)...);
#if FMT_VERSION >= 100000
  const fmt::string_view pattern = format.get();
#else
  const fmt::string_view pattern = format;
#endif
  return std::apply(
      [&](const auto&... text) { return fmt::vformat(pattern, fmt::make_format_args(text...)); }, texts);
}

}  // namespace meshmq::admin
