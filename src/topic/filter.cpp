#include "topic/filter.hpp"

#include <algorithm>

#include "base/short_string.hpp"
#include "base/text_check.hpp"

namespace meshmq::topic {
namespace {

/// find_first_of() would call memchr() for every byte.
bool has_wildcard_sign(std::string_view text) {
  return text.find('+') != std::string_view::npos || text.find('#') != std::string_view::npos;
}

bool is_whole_level(std::string_view filter, std::size_t at) {
  return (at == 0 || filter[at - 1] == '/') && (at + 1 == filter.size() || filter[at + 1] == '/');
}

}  // namespace

bool is_valid_utf8(std::string_view text) {
  return text_check::is_utf8(text);
}

bool is_valid_name(std::string_view name) {
  const TopicText text = text_check::of_topic(name);
  return ShortString::is_name(name) && text.name != NameText::bad_utf8 && !text.has_wildcard;
}

bool is_valid_filter(std::string_view filter) {
  const TopicText text = text_check::of_topic(filter);
  if (!ShortString::is_name(filter) || text.name == NameText::bad_utf8) return false;
  if (!text.has_wildcard) return true;
  for (std::size_t at = 0; at < filter.size(); ++at) {
    if (filter[at] == '#' && (at + 1 != filter.size() || !is_whole_level(filter, at))) return false;
    if (filter[at] == '+' && !is_whole_level(filter, at)) return false;
  }
  return true;
}

bool has_wildcard(std::string_view filter) {
  if (!has_wildcard_sign(filter)) return false;
  for (std::size_t at = 0; at < filter.size(); ++at) {
    if ((filter[at] == '+' || filter[at] == '#') && is_whole_level(filter, at)) return true;
  }
  return false;
}

bool matches(std::string_view filter, std::string_view name) {
  if (filter.empty() || name.empty()) return false;
  if (name[0] == '$' && (filter[0] == '+' || filter[0] == '#')) return false;
  std::size_t f = 0;
  std::size_t n = 0;
  while (f < filter.size()) {
    // Names have no wildcards, so where eight bytes are the same there is none in the filter either.
    while (f + 8 <= filter.size() && n + 8 <= name.size() &&
           text_check::load_word(&filter[f]) == text_check::load_word(&name[n])) {
      f += 8;
      n += 8;
    }
    if (f == filter.size()) break;
    const char c = filter[f];
    if (c == '#') return true;
    if (c == '+') {
      while (n < name.size() && name[n] != '/') ++n;
    } else if (n < name.size() && name[n] == c) {
      ++n;
    } else {
      // [MQTT5 4.7.1.2] `#` includes the parent level: sport/tennis/# matches sport/tennis.
      return n == name.size() && filter.substr(f) == "/#";
    }
    ++f;
  }
  return n == name.size();
}

std::size_t level_count(std::string_view topic) {
  return static_cast<std::size_t>(std::count(topic.begin(), topic.end(), '/')) + 1;
}

}  // namespace meshmq::topic
