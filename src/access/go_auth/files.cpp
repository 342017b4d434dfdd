#include "access/go_auth/files.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

#include "access/go_auth/rules.hpp"
#include "base/text.hpp"
#include "topic/filter.hpp"

namespace meshmq::access::go_auth {

namespace {

using broker::AclAction;

/// `read` returns what is wrong with a line, or nothing.
template <class Read>
Result<void> read_lines(const std::string& text, const Read& read) {
  std::istringstream lines(meshmq::plain_text(text));
  std::size_t number = 0;
  for (std::string line; std::getline(lines, line);) {
    ++number;
    if (trim(line).empty() || trim(line).starts_with('#')) continue;
    if (const std::string_view wrong = read(trim(line)); !wrong.empty())
      return fail(Errc::malformed, fmt::format("line {}: {}", number, wrong));
  }
  return {};
}

std::string_view next_word(std::string_view& rest) {
  const std::string_view word = rest.substr(0, rest.find_first_of(" \t"));
  rest = trim(rest.substr(word.size()));
  return word;
}

bool access_allows(std::string_view word, AclAction action) {
  if (word == "read") return action != AclAction::publish;
  if (word == "write") return action == AclAction::publish;
  return word == "readwrite" || (word == "subscribe" && action == AclAction::subscribe);
}

}  // namespace

Result<void> Files::read_passwords(const std::string& text) {
  has_passwords_ = true;
  return read_lines(text, [this](std::string_view line) {
    const std::size_t colon = line.find(':');
    if (colon == std::string_view::npos) return "expected name:hash";
    hashes_[std::string(line.substr(0, colon))] = line.substr(colon + 1);
    return "";
  });
}

Result<void> Files::read_acl(const std::string& text) {
  std::vector<Line>* section = &of_everybody_;
  return read_lines(text, [&](std::string_view rest) {
    const std::string_view word = next_word(rest);
    if (word == "user" && !rest.empty()) {
      section = &of_users_[std::string(rest)];
      return "";
    }
    if (word != "topic" && word != "pattern") return "expected user, topic or pattern, and a value";
    const std::string_view right =
        rest.find_first_of(" \t") == std::string_view::npos ? "readwrite" : next_word(rest);
    if (right != "deny" && std::ranges::none_of(actions, std::bind_front(access_allows, right)))
      return "expected read, write, readwrite, subscribe or deny";
    if (!topic::is_valid_filter(rest)) return "expected a topic filter";
    (word == "topic" ? *section : of_everybody_).push_back({std::string(right), std::string(rest)});
    return "";
  });
}

const std::string* Files::hash_of(const std::string& username) const {
  const auto found = hashes_.find(username);
  return found == hashes_.end() ? nullptr : &found->second;
}

broker::AclRules Files::rules_of(const node::AuthQuestion& question) const {
  std::vector<Line> lines;
  if (of_users_.contains(question.username) && (!has_passwords_ || hashes_.contains(question.username)))
    lines = of_users_.at(question.username);
  for (const Line& line : of_everybody_) lines.push_back({line.access, with_names(line.filter, question)});
  broker::AclRules rules;
  // `read` allows subscribing to anything but `#` itself.
  const auto opens_all = [](const Line& line) {
    return line.filter == "#" && (line.access == "readwrite" || line.access == "subscribe");
  };
  if (std::ranges::none_of(lines, opens_all))
    rules.push_back({.action = AclAction::subscribe, .topics = {{"#", true}}, .part = "the ACL file"});
  for (const bool allow : {false, true}) {
    for (const AclAction action : actions) {
      rules.push_back({.allow = allow, .action = action, .part = "the ACL file"});
      for (const Line& line : lines) {
        if (allow ? access_allows(line.access, action) : line.access == "deny")
          add_filter(rules.back(), line.filter);
      }
    }
  }
  return rules;
}

}  // namespace meshmq::access::go_auth
