#include "server/log/repeats.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace meshmq::server {

namespace {

constexpr std::size_t kind_name_bytes_max = 256;

bool has_digit(std::string_view word) {
  return std::any_of(word.begin(), word.end(), [](char c) { return c >= '0' && c <= '9'; });
}

/// The quoted part of the message, which contains the names.
std::string_view quoted(std::string_view text) {
  const std::size_t first = text.find('\'');
  return first == std::string_view::npos
             ? std::string_view()
             : text.substr(first, std::min<std::size_t>(text.rfind('\'') - first, 256));
}

/// The message without its client-controlled parts: the quoted text and all words with digits.
std::string kind_of(std::string_view text) {
  const std::size_t first = text.find('\'');
  const std::size_t last = text.rfind('\'');
  std::string kind;
  const auto add = [&kind](std::string_view part) {
    while (!part.empty() && kind.size() < kind_name_bytes_max) {
      const std::string_view word = part.substr(0, std::min(part.find(' '), part.size() - 1) + 1);
      if (!has_digit(word)) kind += word;
      part.remove_prefix(word.size());
    }
  };
  add(text.substr(0, first));
  if (first != std::string_view::npos) add(text.substr(last + 1));
  return kind;
}

}  // namespace

bool Repeats::is_new(LogLevel level, std::string_view text, const LogContext& about, TimePoint now) {
  std::string name = kind_of(text);
  if (!kinds_.contains(name) && kinds_.size() >= kinds_max) name.clear();
  Kind& kind = kinds_[name];
  if (kind.named.empty() || now - kind.since >= memory) {
    kind.named.clear();
    kind.peer_bytes.clear();
    kind.bytes = 0;
    kind.since = now;
  }
  const std::string peer(about.peer.substr(0, about.peer.rfind(':')));
  std::string who(quoted(text));
  if (const std::size_t at = who.find(about.peer); !peer.empty() && at != std::string::npos)
    who.erase(at, about.peer.size());
  if (about.client_id.empty()) who += "@" + peer;
  const bool room = kind.bytes + text.size() <= kind_bytes_max &&
                    (peer.empty() || kind.peer_bytes[peer] + text.size() <= peer_bytes_max);
  if (room && kind.named.insert(who).second) {
    kind.bytes += text.size();
    if (!peer.empty()) kind.peer_bytes[peer] += text.size();
    return true;
  }
  if (kind.left_out++ == 0) kind.told = now;
  kind.level = level;
  kind.last = text;
  return false;
}

void Repeats::tell(TimePoint now, bool all, const Tell& tell) {
  for (auto& [name, kind] : kinds_) {
    if (kind.left_out == 0 || (!all && now - kind.told < count_interval)) continue;
    tell(kind.level,
         fmt::format("{} similar messages were suppressed, the last: {}", kind.left_out, kind.last));
    kind.left_out = 0;
  }
  std::erase_if(kinds_, [now](const auto& item) {
    return item.second.left_out == 0 && now - item.second.since >= memory;
  });
}

}  // namespace meshmq::server
