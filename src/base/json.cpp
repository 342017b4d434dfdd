#include "base/json.hpp"

#include <fmt/format.h>

#include <cmath>

#include "base/utf8.hpp"

namespace meshmq {

/// Also escapes terminal control characters, which changes nothing for a JSON parser. Invalid UTF-8 is not
/// passed through.
std::string Json::quote(std::string_view value) {
  std::string result = "\"";
  while (!value.empty()) {
    const std::size_t length = utf8_length(value);
    const auto byte = static_cast<unsigned char>(value[0]);
    if (length == 0) {
      result += "\\ufffd";
    } else if (byte == '"' || byte == '\\') {
      result.append(1, '\\').append(1, value[0]);
    } else if (byte == '\n') {
      result += "\\n";
    } else if (byte < 0x20 || byte == 0x7f) {
      result += fmt::format("\\u{:04x}", byte);
    } else if (byte == 0xc2 && static_cast<unsigned char>(value[1]) < 0xa0) {
      result += fmt::format("\\u{:04x}", static_cast<unsigned char>(value[1]));
    } else {
      result += value.substr(0, length);
    }
    value.remove_prefix(length == 0 ? 1 : length);
  }
  return result + '"';
}

std::string Json::number(double value) {
  return std::isfinite(value) ? fmt::format("{}", value) : "null";
}

Json Json::array(const std::vector<Json>& items) {
  Json result;
  result.text_ = "[";
  for (const Json& item : items) result.append(item.text_);
  result.text_ += ']';
  return result;
}

Json Json::strings(const std::vector<std::string>& items) {
  return array(items, [](const std::string& item) { return Json(item); });
}

Json Json::object(const std::vector<std::pair<std::string, Json>>& members) {
  Json result;
  result.text_ = "{";
  for (const auto& [name, value] : members) result.append(quote(name) + ":" + value.text_);
  result.text_ += '}';
  return result;
}

void Json::append(std::string_view item) {
  if (text_.size() > 1) text_ += ',';
  text_ += item;
}

}  // namespace meshmq
