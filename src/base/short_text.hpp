#pragma once
// A compact string for per-client names, half the size of a std::string.

#include <fmt/format.h>

#include <array>
#include <compare>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>
#include <utility>

namespace meshmq {

/// Holds up to 15 bytes in itself, and more in an allocation of just their size. Limit: 4 GiB.
class ShortText {
 public:
  ShortText() = default;
  explicit ShortText(std::string_view text) {
    if (text.size() < is_outside) {
      size_ = static_cast<std::uint8_t>(text.copy(bytes_.data(), bytes_.size()));
      return;
    }
    const Outside place{new char[text.size()], static_cast<std::uint32_t>(text.size())};
    text.copy(place.data, place.size);
    std::memcpy(bytes_.data(), &place, sizeof place);
    size_ = is_outside;
  }
  ShortText(const ShortText& other) : ShortText(other.view()) {}
  ShortText(ShortText&& other) noexcept : bytes_(other.bytes_), size_(std::exchange(other.size_, 0)) {}
  ShortText& operator=(ShortText other) noexcept {
    std::swap(bytes_, other.bytes_);
    std::swap(size_, other.size_);
    return *this;
  }
  ShortText& operator=(std::string_view text) { return *this = ShortText(text); }
  ~ShortText() {
    if (size_ == is_outside) delete[] outside().data;
  }

  bool empty() const { return size_ == 0; }
  std::string_view view() const {
    if (size_ == is_outside) return {outside().data, outside().size};
    return {bytes_.data(), size_};
  }
  operator std::string_view() const { return view(); }
  std::string str() const { return std::string(view()); }
  bool operator==(std::string_view other) const { return view() == other; }
  std::strong_ordering operator<=>(std::string_view other) const { return view() <=> other; }

 private:
  static constexpr std::uint8_t is_outside = 16;
  struct [[gnu::packed]] Outside {
    char* data;
    std::uint32_t size;
  };

  Outside outside() const {
    Outside place{};
    std::memcpy(&place, bytes_.data(), sizeof place);
    return place;
  }

  /// The text, or an Outside. Leak checkers see aligned pointers only.
  alignas(char*) std::array<char, is_outside - 1> bytes_{};
  std::uint8_t size_ = 0;
};

}  // namespace meshmq

template <>
struct fmt::formatter<meshmq::ShortText> : fmt::formatter<std::string_view> {
  auto format(const meshmq::ShortText& text, fmt::format_context& context) const {
    return fmt::formatter<std::string_view>::format(text.view(), context);
  }
};
