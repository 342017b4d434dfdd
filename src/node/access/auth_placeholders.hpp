#pragma once
// `%u`, `%c` and the like in the templates of backends.

#include <optional>
#include <string>
#include <string_view>

#include "node/access/auth_backend.hpp"

namespace meshmq::node {

/// What `%<letter>` stands for; nothing if the client lacks it, or the letter means nothing.
inline std::optional<std::string> placeholder_value(char letter, const AuthQuestion& question) {
  const auto given = [](const std::string& text) {
    return text.empty() ? std::nullopt : std::optional(text);
  };
  const bool of_topic = question.about == AuthQuestion::About::topic;
  switch (letter) {
    case 'u':
      return given(question.username);
    case 'c':
      return given(question.client_id);
    case 'a':
      return given(question.address);
    case 'P':
      return of_topic ? std::nullopt : question.password;
    case 'C':
      return given(question.cn);
    case 'd':
      return given(question.dn);
    case 'p':
      return std::to_string(question.port);
    case 'r':
      return "mqtt";
    case 'm':
      return given(question.mountpoint);
    case 'A':
      if (!of_topic) return std::nullopt;
      return question.action == broker::AclAction::subscribe ? "1" : "2";
    case 't':
      return of_topic ? given(question.topic) : std::nullopt;
    default:
      return std::nullopt;
  }
}

/// The letter if all of `text` is one placeholder of `letters`.
inline std::optional<char> whole_placeholder(std::string_view text, std::string_view letters) {
  if (text.size() != 2 || text[0] != '%' || letters.find(text[1]) == std::string_view::npos)
    return std::nullopt;
  return text[1];
}

/// The `letters` that occur as placeholders anywhere in `text`, for AuthTemplate::placeholders.
inline std::string placeholders_in(std::string_view text, std::string_view letters) {
  std::string found;
  for (const char letter : letters) {
    if (text.find(std::string{'%', letter}) != std::string_view::npos) found += letter;
  }
  return found;
}

/// `text` with each placeholder of `letters` replaced, in one pass and without escaping; nothing if the
/// client lacks a value.
inline std::optional<std::string> fill_placeholders(std::string_view text, std::string_view letters,
                                                    const AuthQuestion& question) {
  std::string filled;
  while (!text.empty()) {
    const auto letter = whole_placeholder(text.substr(0, 2), letters);
    const auto value = letter ? placeholder_value(*letter, question) : std::string(1, text.front());
    if (!value) return std::nullopt;
    filled += *value;
    text.remove_prefix(letter ? 2 : 1);
  }
  return filled;
}

}  // namespace meshmq::node
