#include "topic/placeholders.hpp"

#include <algorithm>

namespace meshmq::topic {

namespace {

struct LongForm {
  char letter;
  std::string_view text;
};
constexpr LongForm long_forms[] = {
    {'c', "${clientid}"},         {'u', "${username}"},     {'a', "${peerhost}"}, {'P', "${password}"},
    {'C', "${cert_common_name}"}, {'d', "${cert_subject}"}, {'p', "${sockport}"}, {'r', "${protocol}"},
    {'m', "${mountpoint}"},       {'A', "${access}"},       {'t', "${topic}"}};

bool is_one_of(char c, std::string_view set) {
  return set.find(c) != std::string_view::npos;
}

Token long_token(std::string_view written, std::string_view letters) {
  if (written == "${%}" || written == "${$}") return {Token::literal, written.substr(2, 1)};
  for (const LongForm& form : long_forms) {
    if (form.text == written && is_one_of(form.letter, letters)) return {form.letter, written};
  }
  return {Token::unknown, written};
}

bool is_lone_short_form(std::string_view text, std::size_t at, std::string_view delimiters) {
  if (text[at] != '%' || at + 1 == text.size()) return false;
  const char letter = text[at + 1];
  return ((letter >= 'a' && letter <= 'z') || (letter >= 'A' && letter <= 'Z')) &&
         (at == 0 || is_one_of(text[at - 1], delimiters)) &&
         (at + 2 == text.size() || is_one_of(text[at + 2], delimiters));
}

}  // namespace

Token take_token(std::string_view& rest, std::string_view letters, std::string_view short_letters) {
  const auto take = [&rest](std::size_t size) {
    const std::string_view taken = rest.substr(0, size);
    rest.remove_prefix(taken.size());
    return taken;
  };
  if (rest.starts_with("${")) return long_token(take(std::min(rest.find('}'), rest.size()) + 1), letters);
  if (rest.size() >= 2 && rest[0] == '%' && is_one_of(rest[1], short_letters)) {
    const std::string_view written = take(2);
    return {written[1], written};
  }
  return {Token::literal, take(rest.find_first_of("%$", 1))};
}

std::string_view unknown_placeholder(std::string_view text, std::string_view letters,
                                     std::string_view delimiters) {
  for (std::string_view rest = text; !rest.empty();) {
    const std::size_t at = text.size() - rest.size();
    const Token token = take_token(rest, letters, letters);
    if (token.letter == Token::unknown) return token.text;
    if (token.letter == Token::literal && is_lone_short_form(text, at, delimiters)) return text.substr(at, 2);
  }
  return {};
}

std::string describe_placeholders(std::string_view letters) {
  std::string text;
  for (const LongForm& form : long_forms) {
    if (!is_one_of(form.letter, letters)) continue;
    text.append(text.empty() ? "" : ", ").append(form.text).append({' ', '(', '%', form.letter, ')'});
  }
  return text;
}

bool uses_placeholder(std::string_view text, char letter) {
  const std::string_view letters(&letter, 1);
  while (!text.empty()) {
    if (take_token(text, letters, letters).letter == letter) return true;
  }
  return false;
}

std::optional<std::string> put_names(std::string_view pattern, const ClientNames& names) {
  std::string result;
  while (!pattern.empty()) {
    const Token token = take_token(pattern, name_letters, name_letters);
    if (token.letter == Token::literal || token.letter == Token::unknown) {
      result += token.text;
      continue;
    }
    const std::string_view name = names.of(token.letter);
    if (name.find_first_of("+#") != std::string_view::npos) return std::nullopt;
    result += name.empty() ? std::string{'%', token.letter} : std::string(name);
  }
  return result;
}

bool names_add_levels(std::string_view pattern, const ClientNames& names) {
  return std::any_of(name_letters.begin(), name_letters.end(), [&](char letter) {
    return is_one_of('/', names.of(letter)) && uses_placeholder(pattern, letter);
  });
}

bool starts_with_name(std::string_view pattern) {
  return !pattern.empty() && is_one_of(take_token(pattern, name_letters, name_letters).letter, name_letters);
}

}  // namespace meshmq::topic
