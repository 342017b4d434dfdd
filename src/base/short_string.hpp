#pragma once
// Text that fits a 16-bit length, as MQTT strings and the fields of stored rows must.

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/result.hpp"

namespace meshmq {

/// Input becomes one only through of(), so code that is given one need not check.
class ShortString {
 public:
  static constexpr std::size_t bytes_max = 0xFFFF;

  ShortString() = default;
  template <std::size_t Size>
  ShortString(const char (&literal)[Size]) : text_(literal, Size - 1) {
    static_assert(Size - 1 <= bytes_max);
  }

  /// `name` is what the error calls the text.
  static Result<ShortString> of(std::string text, std::string_view name) {
    if (text.size() > bytes_max)
      return fail(Errc::invalid_argument, std::string(name) + " must be at most 65535 bytes long");
    ShortString checked;
    checked.text_ = std::move(text);
    return checked;
  }

  /// Whether the text can identify something: it fits, and is not empty.
  static bool is_name(std::string_view text) { return !text.empty() && text.size() <= bytes_max; }

  const std::string& str() const { return text_; }
  bool empty() const { return text_.empty(); }
  friend bool operator==(const ShortString&, const ShortString&) = default;

 private:
  std::string text_;
};

/// The same for borrowed text.
class ShortView {
 public:
  ShortView() = default;

  static std::optional<ShortView> of(std::string_view text) {
    return text.size() <= ShortString::bytes_max ? std::optional(ShortView(text)) : std::nullopt;
  }

  std::string_view view() const { return text_; }
  operator std::string_view() const { return text_; }

 private:
  explicit ShortView(std::string_view text) : text_(text) {}

  std::string_view text_;
};

}  // namespace meshmq
