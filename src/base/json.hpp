#pragma once
// A minimal JSON writer for machine-readable output, events and small files. It does not parse.

#include <concepts>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace meshmq {

/// A value that is already text. Members of an object keep the order in which they were added.
class Json {
 public:
  Json() : text_("null") {}
  Json(std::string_view value) : text_(quote(value)) {}
  Json(const std::string& value) : text_(quote(value)) {}
  Json(const char* value) : text_(quote(value)) {}
  Json(std::same_as<bool> auto value) : text_(value ? "true" : "false") {}
  Json(std::integral auto value) requires(!std::same_as<decltype(value), bool>)
      : text_(std::to_string(value)) {}
  /// A number that JSON cannot represent becomes null.
  Json(std::floating_point auto value) : text_(number(value)) {}

  static Json array(const std::vector<Json>& items);
  template <class Items, class Convert>
  static Json array(const Items& items, Convert&& convert) {
    std::vector<Json> converted;
    for (const auto& item : items) converted.push_back(convert(item));
    return array(converted);
  }
  static Json strings(const std::vector<std::string>& items);
  static Json object(const std::vector<std::pair<std::string, Json>>& members);

  /// Text that is JSON already.
  static Json raw(std::string text) {
    Json result;
    result.text_ = std::move(text);
    return result;
  }

  const std::string& text() const { return text_; }

 private:
  static std::string quote(std::string_view value);
  static std::string number(double value);
  void append(std::string_view item);

  std::string text_;
};

}  // namespace meshmq
