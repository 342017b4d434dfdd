#include "access/mosquitto_acl.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/text.hpp"
#include "node/access/text_pattern.hpp"
#include "topic/filter.hpp"

namespace meshmq::access {

namespace {

using broker::AclAction;
using broker::AclRule;
using broker::AclRules;
using broker::AclWho;

constexpr std::string_view blanks = " \t\r";

/// Takes the first word from the front.
std::string_view take_word(std::string_view& text) {
  const std::string_view word = text.substr(0, text.find_first_of(blanks));
  text = trim(text.substr(word.size()));
  return word;
}

struct Verdict {
  std::string_view word;
  bool allow;
  AclAction action;
};
constexpr Verdict verdicts[] = {{"read", true, AclAction::subscribe},
                                {"write", true, AclAction::publish},
                                {"readwrite", true, AclAction::pubsub},
                                {"deny", false, AclAction::pubsub}};

class MosquittoRules {
 public:
  explicit MosquittoRules(std::string path) : path_(std::move(path)) {}

  AclFile run(std::string_view text) {
    for (std::size_t number = 1; !text.empty(); ++number) {
      const std::size_t end = std::min(text.find('\n'), text.size());
      const std::string_view read = trim(text.substr(0, end));
      text.remove_prefix(std::min(end + 1, text.size()));
      if (read.empty() || read.front() == '#') continue;
      if (const std::string wrong = line(read); !wrong.empty())
        result_.errors.push_back(fmt::format("{}:{}: {}", path_, number, wrong));
    }
    result_.rules = broker::compile_acl(in_order());
    return std::move(result_);
  }

 private:
  /// What is wrong with it, if anything.
  std::string line(std::string_view rest) {
    const std::string_view word = take_word(rest);
    if (word == "user") {
      if (rest.empty()) return "user needs a name";
      who_ = {.kind = AclWho::Kind::username, .text = std::string(rest)};
      return {};
    }
    if (word != "topic" && word != "pattern")
      return fmt::format("expected user, topic or pattern, not {}", word);
    Verdict access = verdicts[2];
    std::string_view filter = rest;
    const std::string_view first = take_word(rest);
    if (!rest.empty()) {
      const auto* known = std::find_if(std::begin(verdicts), std::end(verdicts),
                                       [&](const Verdict& one) { return one.word == first; });
      if (known == std::end(verdicts))
        return fmt::format("expected read, write, readwrite or deny, not {}", first);
      access = *known;
      filter = rest;
    }
    if (!topic::is_valid_filter(filter)) return fmt::format("expected a topic filter, not '{}'", filter);
    const broker::AclTopic where{std::string(filter)};
    if (word == "pattern" && !where.unknown_placeholder().empty()) return unknown_placeholder_error(where);
    add(word == "pattern", access, filter);
    return {};
  }

  /// All filters of the same client and access are one rule: many files have a user for each device.
  void add(bool pattern, const Verdict& access, std::string_view filter) {
    AclRules& rules =
        pattern ? (access.allow ? patterns_ : denied_patterns_) : (access.allow ? topics_ : denied_);
    const AclWho who = pattern ? AclWho{} : who_;
    if (rules.empty() || rules.back().action != access.action || rules.back().who.kind != who.kind ||
        rules.back().who.text != who.text)
      rules.push_back({.allow = access.allow, .who = who, .action = access.action});
    auto where = broker::AclTopic::verbatim(std::string(filter), broker::AclTopic::Match::message);
    if (pattern) where.placeholders = broker::AclTopic::Placeholders::anywhere;
    rules.back().topics.push_back(std::move(where));
  }

  /// As mosquitto asks them: first clients with a user name, then the others.
  AclRules in_order() {
    const AclWho named{.kind = AclWho::Kind::username_pattern, .pattern = *node::make_text_pattern("")};
    AclRules all = of_names(denied_, true);
    append(all, of_names(topics_, true));
    append_patterns(all, named);
    all.push_back({.who = named, .everywhere = true});
    append(all, of_names(denied_, false));
    append(all, of_names(topics_, false));
    append_patterns(all, {});
    all.push_back({.everywhere = true});
    return all;
  }

  static void append(AclRules& all, const AclRules& rules) {
    all.insert(all.end(), rules.begin(), rules.end());
  }
  static AclRules of_names(const AclRules& rules, bool named) {
    AclRules result;
    std::copy_if(rules.begin(), rules.end(), std::back_inserter(result),
                 [&](const AclRule& rule) { return (rule.who.kind == AclWho::Kind::username) == named; });
    return result;
  }
  void append_patterns(AclRules& all, const AclWho& who) const {
    if (patterns_.empty() && denied_patterns_.empty()) return;
    // With `+` for a name a pattern would reach what is others'.
    const auto wildcards = *node::make_text_pattern("[+#]");
    for (const auto kind : {AclWho::Kind::client_id_pattern, AclWho::Kind::username_pattern}) {
      const AclWho strange{.kind = kind, .pattern = wildcards};
      all.push_back({.who = {.kind = AclWho::Kind::all_of, .parts = {who, strange}}, .everywhere = true});
    }
    for (const AclRules* rules : {&denied_patterns_, &patterns_}) {
      for (AclRule rule : *rules) {
        rule.who = who;
        all.push_back(std::move(rule));
      }
    }
  }

  const std::string path_;
  AclFile result_;
  AclWho who_;  ///< everybody: those without a user name
  AclRules topics_;
  AclRules denied_;
  AclRules patterns_;
  AclRules denied_patterns_;
};

/// Whether `%c` or `%u` is only a part of a level, as in `home-%u`.
bool has_name_within_level(std::string_view filter) {
  while (!filter.empty()) {
    const std::string_view level = filter.substr(0, filter.find('/'));
    if (level.size() > 2 &&
        (level.find("%c") != std::string_view::npos || level.find("%u") != std::string_view::npos))
      return true;
    filter.remove_prefix(std::min(level.size() + 1, filter.size()));
  }
  return false;
}

void restrict_patterns(AclRule& rule) {
  using broker::AclTopic;
  for (AclTopic& where : std::exchange(rule.topics, {})) {
    if (where.match == AclTopic::Match::message && where.placeholders == AclTopic::Placeholders::anywhere) {
      const bool is_partial = has_name_within_level(where.filter);
      if (is_partial && rule.allow) continue;
      // mosquitto 2.0 denies such a level with the name substituted, and 2.1 as it is written.
      if (is_partial) rule.topics.push_back(where);
      if (is_partial || rule.allow) where.placeholders = AclTopic::Placeholders::whole_levels;
    }
    rule.topics.push_back(std::move(where));
  }
}

}  // namespace

bool is_mosquitto_acl(std::string_view text) {
  bool has_comment = false;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    std::string_view line = trim(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
    has_comment = has_comment || line.starts_with('#');
    if (line.empty() || line.front() == '#') continue;
    const std::string_view word = take_word(line);
    return !line.empty() && (word == "topic" || word == "pattern" || word == "user");
  }
  return has_comment;
}

AclFile parse_mosquitto_acl(std::string_view text, const std::string& path) {
  return MosquittoRules(path).run(text);
}

broker::AclRulesPtr with_strict_patterns(AclRules rules) {
  std::ranges::for_each(rules, restrict_patterns);
  return broker::compile_acl(std::move(rules));
}

}  // namespace meshmq::access
