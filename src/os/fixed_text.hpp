#pragma once
// Text that is formatted without the heap, as a signal handler needs it.

#include <fmt/format.h>

#include <array>
#include <cstddef>
#include <string_view>
#include <utility>

namespace meshmq::os {

/// What does not fit is cut off.
template <std::size_t Capacity>
class FixedText {
 public:
  template <class... Args>
  void add(fmt::format_string<Args...> format, Args&&... args) {
    const auto result =
        fmt::format_to_n(bytes_.data() + size_, Capacity - size_, format, std::forward<Args>(args)...);
    size_ = static_cast<std::size_t>(result.out - bytes_.data());
  }
  std::string_view view() const { return {bytes_.data(), size_}; }

 private:
  std::array<char, Capacity> bytes_{};
  std::size_t size_ = 0;
};

}  // namespace meshmq::os
