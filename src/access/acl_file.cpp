#include "access/acl_file.hpp"

#include <fmt/format.h>

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <fstream>
#include <mutex>
#include <optional>
#include <span>
#include <utility>

#include "access/mosquitto_acl.hpp"
#include "base/printable.hpp"
#include "base/read_all.hpp"
#include "base/text.hpp"
#include "erldist/term_text.hpp"
#include "node/access/text_pattern.hpp"
#include "sasl/digest.hpp"
#include "topic/filter.hpp"

namespace meshmq::access {

namespace {

using broker::AclAction;
using broker::AclRule;
using broker::AclRules;
using broker::AclTopic;
using broker::AclWho;
using erldist::Term;
using Kind = Term::Kind;

constexpr std::size_t shown_max = 80;
constexpr std::size_t acl_file_megabytes_max = 32;

/// The term as it is shown in errors.
std::string shown(const Term& term) {
  std::string text = erldist::print(term);
  if (text.size() > shown_max) text = text.substr(0, shown_max) + "...";
  return text;
}

tl::unexpected<Error> expected(std::string_view what, const Term& got) {
  return fail(Errc::malformed, fmt::format("expected {}, not {}", what, shown(got)));
}

/// A string or a binary of UTF-8.
std::optional<std::string> plain_text(const Term& term) {
  if (term.kind != Kind::string && term.kind != Kind::binary) return std::nullopt;
  if (!topic::is_valid_utf8(term.text)) return std::nullopt;
  return term.text;
}

/// The items of a list; nothing if it is none. An empty string is an empty list.
const std::vector<Term>* list_of(const Term& term) {
  static const std::vector<Term> empty;
  if (term.kind == Kind::string && term.text.empty()) return &empty;
  return term.kind == Kind::list && !term.improper ? &term.items : nullptr;
}

/// `line 3, column 7: ...` as `3:7: ...`
std::string compact_place(const std::string& message) {
  unsigned line = 0;
  unsigned column = 0;
  int end = 0;
  if (std::sscanf(message.c_str(), "line %u, column %u%n", &line, &column, &end) != 2) return " " + message;
  return fmt::format("{}:{}{}", line, column, message.substr(static_cast<std::size_t>(end)));
}

class RuleReader {
 public:
  static Result<AclRule> rule(const Term& term);

 private:
  static Result<AclWho> who(const Term& term);
  static Result<AclWho> name(const Term& term, AclWho::Kind exact, AclWho::Kind pattern);
  static Result<AclWho> address(const Term& term);
  static Result<AclWho> parts(const Term& term, AclWho::Kind kind, Result<AclWho> (*read)(const Term&));
  static Result<AclWho> attribute(const Term& term);
  static Result<void> action(const Term& term, AclRule& rule);
  static Result<void> condition(const Term& term, AclRule& rule);
  static Result<std::vector<AclTopic>> topics(const Term& term);
  static Result<AclTopic> topic(const Term& term);
};

Result<AclRule> RuleReader::rule(const Term& term) {
  if (!term.is_tuple(2) && !term.is_tuple(4)) {
    return expected("{allow | deny, all} or {allow | deny, Who, publish | subscribe | pubsub, [Topic]}",
                    term);
  }
  AclRule rule;
  rule.allow = term.items[0].is_atom("allow");
  if (!rule.allow && !term.items[0].is_atom("deny")) return expected("allow or deny", term.items[0]);
  if (term.is_tuple(2)) {
    if (!term.items[1].is_atom("all")) return expected("all", term.items[1]);
    rule.everywhere = true;
    return rule;
  }
  auto who_read = who(term.items[1]);
  if (!who_read) return tl::unexpected<Error>(std::move(who_read.error()));
  auto action_read = action(term.items[2], rule);
  if (!action_read) return tl::unexpected<Error>(std::move(action_read.error()));
  auto topics_read = term.items[3].is_atom("all") ? std::vector<AclTopic>{{"#"}} : topics(term.items[3]);
  if (!topics_read) return tl::unexpected<Error>(std::move(topics_read.error()));
  rule.who = *std::move(who_read);
  rule.topics = *std::move(topics_read);
  return rule;
}

Result<AclWho> RuleReader::who(const Term& term) {
  if (term.is_atom("all")) return AclWho{};
  if (term.is_tuple(3) && term.items[0].is_atom("client_attr")) return attribute(term);
  if (term.is_tuple(2)) {
    const Term& word = term.items[0];
    const Term& value = term.items[1];
    if (word.is_atom("user") || word.is_atom("username"))
      return name(value, AclWho::Kind::username, AclWho::Kind::username_pattern);
    if (word.is_atom("client") || word.is_atom("clientid"))
      return name(value, AclWho::Kind::client_id, AclWho::Kind::client_id_pattern);
    if (word.is_atom("ipaddr")) return address(value);
    if (word.is_atom("ipaddrs")) return parts(value, AclWho::Kind::one_of, address);
    if (word.is_atom("and")) return parts(value, AclWho::Kind::all_of, who);
    if (word.is_atom("or")) return parts(value, AclWho::Kind::one_of, who);
  }
  return expected(
      "all, {user, _}, {client, _}, {ipaddr, _}, {client_attr, _, _}, {ipaddrs, [_]}, {'and', [_]} or {'or', "
      "[_]}",
      term);
}

Result<AclWho> RuleReader::name(const Term& term, AclWho::Kind exact, AclWho::Kind pattern) {
  if (term.is_atom("all")) return AclWho{};
  if (auto text = plain_text(term)) return AclWho{.kind = exact, .text = *std::move(text)};
  if (term.is_tuple(2) && term.items[0].is_atom("re")) {
    const auto expression = plain_text(term.items[1]);
    if (!expression) return expected("a regular expression as text", term.items[1]);
    auto made = node::make_text_pattern(*expression);
    if (!made) {
      return fail(Errc::malformed, fmt::format("{} is not a valid regular expression: {}",
                                               shown(term.items[1]), made.error().message));
    }
    return AclWho{.kind = pattern, .pattern = *std::move(made)};
  }
  return expected("a name as text, all or {re, _}", term);
}

Result<AclWho> RuleReader::address(const Term& term) {
  const auto text = plain_text(term);
  const auto range = text ? front::AddressRange::parse(*text) : std::nullopt;
  if (!range) return expected("an address such as \"10.0.0.1\" or \"10.0.0.0/8\"", term);
  return AclWho{.kind = AclWho::Kind::address, .range = *range};
}

Result<AclWho> RuleReader::parts(const Term& term, AclWho::Kind kind, Result<AclWho> (*read)(const Term&)) {
  const std::vector<Term>* items = list_of(term);
  if (items == nullptr) return expected("a list", term);
  AclWho result{.kind = kind};
  for (const Term& item : *items) {
    auto part = read(item);
    if (!part) return part;
    result.parts.push_back(*std::move(part));
  }
  return result;
}

Result<AclWho> RuleReader::attribute(const Term& term) {
  const std::string text = plain_text(term.items[1]).value_or("");
  if (!topic::is_attribute_name(text)) return expected("the name of an attribute as text", term.items[1]);
  if (term.items[2].is_atom("all")) return expected("a value as text, or {re, _}", term.items[2]);
  auto read = name(term.items[2], AclWho::Kind::attribute, AclWho::Kind::attribute_pattern);
  if (read) read->attribute = text;
  return read;
}

Result<void> RuleReader::action(const Term& term, AclRule& rule) {
  const Term& word = term.is_tuple(2) ? term.items[0] : term;
  if (word.is_atom("publish")) {
    rule.action = AclAction::publish;
  } else if (word.is_atom("subscribe")) {
    rule.action = AclAction::subscribe;
  } else if (!word.is_atom("pubsub") && !word.is_atom("all")) {
    return expected("publish, subscribe or pubsub", term);
  }
  if (!term.is_tuple(2)) return {};
  const std::vector<Term>* conditions = list_of(term.items[1]);
  if (conditions == nullptr) return expected("a list of {qos, _} and {retain, _}", term.items[1]);
  rule.qos = 0;
  for (const Term& item : *conditions) {
    if (auto read = condition(item, rule); !read) return read;
  }
  if (rule.qos == 0) rule.qos = broker::every_qos;
  return {};
}

Result<void> RuleReader::condition(const Term& term, AclRule& rule) {
  const bool of_qos = term.is_tuple(2) && term.items[0].is_atom("qos");
  if (!of_qos && !(term.is_tuple(2) && term.items[0].is_atom("retain")))
    return expected("{qos, _} or {retain, _}", term);
  const Term& value = term.items[1];
  if (!of_qos) {
    if (value.is_atom("true") || value.is_atom("false")) rule.retain = value.is_atom("true");
    return rule.retain || value.is_atom("all") ? Result<void>() : expected("true, false or all", value);
  }
  const std::vector<Term>* list = list_of(value);
  for (const Term& level : list != nullptr ? std::span(*list) : std::span(&value, 1)) {
    const std::string digit = erldist::print(level);
    if (digit != "0" && digit != "1" && digit != "2") return expected("a QoS of 0, 1 or 2", level);
    rule.qos |= broker::qos_bit(static_cast<mqtt::QoS>(digit.front() - '0'));
  }
  return rule.qos != 0 ? Result<void>() : expected("at least one QoS", value);
}

Result<std::vector<AclTopic>> RuleReader::topics(const Term& term) {
  std::vector<AclTopic> result;
  const std::vector<Term>* items = list_of(term);
  // One topic may stand alone.
  if (items == nullptr) {
    auto one = topic(term);
    if (!one) return tl::unexpected<Error>(std::move(one.error()));
    result.push_back(*std::move(one));
    return result;
  }
  for (const Term& item : *items) {
    auto one = topic(item);
    if (!one) return tl::unexpected<Error>(std::move(one.error()));
    result.push_back(*std::move(one));
  }
  return result;
}

Result<AclTopic> RuleReader::topic(const Term& term) {
  const bool exact = term.is_tuple(2) && term.items[0].is_atom("eq");
  const Term& filter = exact ? term.items[1] : term;
  const std::string text = plain_text(filter).value_or("");
  AclTopic where = exact ? AclTopic{text, true} : AclTopic::from_text(text);
  if (!topic::is_valid_filter(where.filter)) return expected("a topic filter as text, or {eq, _}", term);
  if (!where.unknown_placeholder().empty()) return fail(Errc::malformed, unknown_placeholder_error(where));
  return where;
}

/// A line that starts with `#` is a comment, as in the other configuration files.
std::string with_erlang_comments(std::string text) {
  for (std::size_t at = text.find_first_not_of(" \t\n"); at != std::string::npos;
       at = text.find_first_not_of(" \t\n", text.find('\n', at))) {
    if (text[at] == '#') text[at] = '%';
  }
  return text;
}

/// A file of another kind has an error in every line.
AclFile with_first_errors(AclFile file, const std::string& path) {
  constexpr std::size_t errors_max = 5;
  constexpr std::size_t error_bytes_max = 500;
  if (const std::size_t count = file.errors.size(); count > errors_max) {
    file.errors.resize(errors_max);
    file.errors.push_back(fmt::format("{}: {} more errors", path, count - errors_max));
  }
  for (std::string& error : file.errors) error = shortened(error, error_bytes_max);
  return file;
}

}  // namespace

AclFile parse_acl(std::string_view text, const std::string& path) {
  AclFile file;
  const auto terms = erldist::parse_terms(with_erlang_comments(std::string(text)));
  if (!terms) {
    file.errors.push_back(path + ":" + compact_place(terms.error().message));
    return file;
  }
  AclRules rules;
  for (const erldist::WrittenTerm& written : *terms) {
    auto rule = RuleReader::rule(written.term);
    if (rule) {
      rules.push_back(*std::move(rule));
    } else {
      file.errors.push_back(fmt::format("{}:{}: {}", path, written.line, rule.error().message));
    }
  }
  file.rules = broker::compile_acl(std::move(rules));
  return file;
}

Result<std::string> acl_text(const std::string& value) {
  if (value.empty()) return std::string(default_acl());
  if (value.starts_with(node::inline_acl_prefix)) {
    const auto decoded = node::from_inline_acl(value);
    if (!decoded) return fail(Errc::malformed, "acl_file: invalid Base64");
    return checked_text(*decoded, "acl_file", '%');
  }
  if (!is_acl_path(value)) return value == "none" ? std::string() : value;
  errno = 0;
  std::ifstream input(value, std::ios::binary);
  auto bytes = read_at_most(input, acl_file_megabytes_max, value);
  if (!bytes) return bytes;
  if (input.is_open() && !input.bad()) return checked_text(*bytes, value, '%');
  return fail(Errc::io, fmt::format("cannot read {}: {}", value, std::strerror(errno != 0 ? errno : EIO)));
}

AclFile read_acl_file(const std::string& path) {
  const auto text = acl_text(path);
  if (!text) return {nullptr, {text.error().message}};
  const std::string name = is_acl_path(path) ? path : "acl_file";
  // Every change of any setting checks the file, and parsing 100,000 rules would hold up the control thread
  // for half a second.
  static std::mutex mutex;
  static std::pair<std::string, AclFile> last;
  std::string digest = sasl::hash(sasl::Digest::sha256, *text) + name;
  const std::lock_guard lock(mutex);
  if (last.first != digest) {
    last = {std::move(digest),
            with_first_errors(
                is_mosquitto_acl(*text) ? parse_mosquitto_acl(*text, name) : parse_acl(*text, name), name)};
  }
  return last.second;
}

std::string_view default_acl() {
  return R"({allow, {user, "dashboard"}, subscribe, ["$SYS/#"]}.

{allow, {ipaddrs, ["127.0.0.1", "::1"]}, subscribe, ["$SYS/#", "#"]}.

{deny, all, subscribe, ["$SYS/#", {eq, "#"}]}.

{allow, all}.
)";
}

}  // namespace meshmq::access
