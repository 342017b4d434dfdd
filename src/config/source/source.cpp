#include "config/source/source.hpp"

#include <fmt/format.h>
#include <glob.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <functional>
#include <iterator>
#include <memory>
#include <optional>

#include "base/edit_distance.hpp"
#include "base/read_all.hpp"
#include "base/text.hpp"
#include "config/schema/schema.hpp"
#include "config/source/emqx_settings.hpp"
#include "config/source/nearest.hpp"
#include "config/source/spelling.hpp"

namespace meshmq::config {

namespace {

constexpr std::string_view variable_prefix = "MESHMQ_";
constexpr std::size_t config_file_megabytes_max = 16;
constexpr std::size_t config_files_max = 4096;

/// Issuers name claims `cognito:username` or `https://example.org/tenant`.
constexpr std::string_view claim_prefix = "auth.jwt.verify_claims.";

/// A claim's `\.` is stored percent-encoded, because a dot separates the levels of a key.
std::string canonical_key(std::string_view written) {
  std::string key(written);
  if (!key.starts_with(claim_prefix)) return key;
  for (std::size_t at = 0; (at = key.find("\\.", at)) != std::string::npos;) key.replace(at, 2, "%2E");
  return key;
}

bool valid_key(std::string_view key) {
  if (key.empty() || key.front() == '.' || key.back() == '.' || key.find("..") != std::string_view::npos)
    return false;
  const std::string_view more = key.starts_with(claim_prefix) ? ":/%@~" : is_definition_key(key) ? ":%" : "";
  return std::all_of(key.begin(), key.end(), [more](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' ||
           c == '-' || c == '.' || more.find(c) != std::string_view::npos;
  });
}

/// The key that a variable stands for; empty if it is no setting.
std::string key_of_variable(std::string_view name) {
  if (!name.starts_with(variable_prefix)) return {};
  name.remove_prefix(variable_prefix.size());
  if (name == "NODE_NAME") return "node.name";
  if (name == "NODE_COOKIE") return "node.cookie";
  std::string key = key_of_words(name);
  const bool dots = key.find('.') != std::string::npos;
  const auto is_key = [&](const auto& known) { return known.key == key; };
  const bool known = std::any_of(keys().begin(), keys().end(), is_key) ||
                     std::any_of(foreign_keys().begin(), foreign_keys().end(), is_key);
  return dots || known ? key : std::string();
}

/// A variable without `__` may belong to someone else, such as Kubernetes, and is ignored. All keys without a
/// dot are about access, so a near miss of one must not be. Returns the key that was meant, if any.
std::string_view misspelt_key(std::string_view name) {
  if (!name.starts_with(variable_prefix)) return {};
  const std::string key = key_of_words(name.substr(variable_prefix.size()));
  for (const Key& known : access_keys()) {
    if (known.key.find('.') == std::string_view::npos && edit_distance(key, known.key) <= 2) return known.key;
  }
  return {};
}

/// A comment begins at a `#` that stands first or behind a blank: `a/#` is a topic filter.
std::string_view without_comment(std::string_view line) {
  for (std::size_t at = line.find('#'); at != std::string_view::npos; at = line.find('#', at + 1)) {
    if (at == 0 || line[at - 1] == ' ' || line[at - 1] == '\t') return line.substr(0, at);
  }
  return line;
}

constexpr std::string_view block_quotes = R"(""")";

/// Elsewhere three quotes are an ordinary value, such as a password.
bool takes_block(std::string_view key) {
  return is_definition_key(key) || key == "acl_file" || key == "auth.jwt.pubkey" || key.ends_with("_query");
}

/// Takes the lines up to one that is `delimiter` off the text. Nothing if there is none.
std::optional<std::string> take_block(std::string_view& text, std::string_view delimiter,
                                      std::size_t& number) {
  std::string block;
  while (!text.empty()) {
    ++number;
    const std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    if (trim(line) == delimiter) return block.substr(0, block.rfind('\n'));
    block.append(line).push_back('\n');
  }
  return std::nullopt;
}

/// Whether the line is one that another file takes the place of; `origin` is its own place.
using Include = std::function<bool(std::string_view line, const std::string& origin, Source& source)>;

void parse_lines(std::string_view text, const std::string& path, const Include& include, Source& source) {
  std::size_t number = 0;
  while (!text.empty()) {
    ++number;
    const std::size_t end = std::min(text.find('\n'), text.size());
    std::string_view line = text.substr(0, end);
    text.remove_prefix(std::min(end + 1, text.size()));
    const std::string_view code = without_comment(line);
    const bool is_literal = code.substr(0, code.find('=') + 1).ends_with(":=");
    line = trim(is_literal ? line : code);
    if (line.empty()) continue;
    const std::string origin = fmt::format("{}:{}", path, number);
    if (include && include(line, origin, source)) continue;
    const std::size_t equals = line.find('=');
    const std::string key = canonical_key(trim(line.substr(0, is_literal ? equals - 1 : equals)));
    if (equals == std::string_view::npos || !valid_key(key)) {
      // What follows the first word may be a secret.
      const std::string_view word = line.substr(0, line.find_first_of(" \t:=\"'"));
      source.errors.push_back(
          fmt::format("{}: expected `key = value`, not '{}{}'", origin, word, word == line ? "" : " ..."));
      continue;
    }
    const std::string_view value = trim(line.substr(equals + 1));
    if (value.empty()) {
      source.errors.push_back(
          fmt::format("{}: {} has no value; comment the line out with # to use the default", origin, key));
      continue;
    }
    if (!takes_block(key) || !value.starts_with(block_quotes) || value.find_first_not_of('"') != value.npos) {
      source.settings.push_back({key, std::string(canonical_spelling(key, value)), origin});
    } else if (auto block = take_block(text, value, number)) {
      source.settings.push_back({key, *std::move(block), origin});
    } else {
      source.errors.push_back(fmt::format("{}: {}: the closing line {} is missing", origin, key, value));
    }
  }
}

/// Whether some line is `#key = ...`.
bool is_commented_out(std::string_view key, std::string_view text) {
  for (std::size_t at = text.find(key); at != std::string_view::npos; at = text.find(key, at + 1)) {
    const std::size_t line = text.rfind('\n', at) + 1;
    const std::string_view before = text.substr(line, at - line);
    const std::string_view after = text.substr(at + key.size());
    const bool whole = !after.empty() && (after.front() == ' ' || after.front() == '=');
    if (whole && before.starts_with('#') && before.find_first_not_of("# ") == std::string_view::npos)
      return true;
  }
  return false;
}

/// By name. A path without wildcards stands for itself, there or not.
std::vector<std::string> files_of(const std::string& pattern) {
  if (pattern.find_first_of("*?[") == std::string::npos) return {pattern};
  glob_t found{};
  const std::unique_ptr<glob_t, decltype(&::globfree)> release(&found, &::globfree);
  if (::glob(pattern.c_str(), 0, nullptr, &found) != 0) return {};
  return {found.gl_pathv, found.gl_pathv + found.gl_pathc};
}

Result<void> read_into(const std::string& path, std::size_t depth, Source& source) {
  constexpr std::size_t depth_max = 8;
  if (depth > depth_max)
    return fail(Errc::invalid_argument,
                fmt::format("{} is nested {} includes deep; check for an include loop", path, depth));
  if (source.files.size() == config_files_max)
    return fail(Errc::invalid_argument,
                fmt::format("{}: more than {} files are included", path, config_files_max));
  errno = 0;
  std::ifstream file(path, std::ios::binary);
  const auto bytes = read_at_most(file, config_file_megabytes_max, path);
  if (!bytes) return tl::unexpected<Error>(bytes.error());
  if (!file.is_open() || file.bad()) {
    const int code = errno != 0 ? errno : EIO;
    return fail(Errc::io, fmt::format("cannot read {}: {}", path, std::strerror(code)));
  }
  source.files.push_back(path);
  const auto text = checked_text(*bytes, path, '#');
  if (!text) return tl::unexpected<Error>(text.error());
  if (has_blocks(std::string_view(*text).substr(0, text->find(block_quotes))))
    return fail(
        Errc::malformed,
        path + ": this is an EMQX 5 configuration file; pass it with --config: see docs/migrate/emqx5.md");
  const auto include = [&](std::string_view line, const std::string& origin, Source& into) {
    constexpr std::string_view word = "include";
    if (!line.starts_with(word) || line.size() == word.size()) return false;
    if (line[word.size()] != ' ' && line[word.size()] != '\t') return false;
    const std::filesystem::path name(trim(line.substr(word.size())));
    for (const std::string& one : files_of((std::filesystem::path(path).parent_path() / name).string())) {
      if (const auto read = read_into(one, depth + 1, into); !read)
        into.errors.push_back(fmt::format("{}: {}", origin, read.error().message));
    }
    return true;
  };
  parse_lines(*text, path, include, source);
  // Commenting the key out disables the dashboard (docs/secure/management.md); without the line, the default
  // applies.
  constexpr std::string_view dashboard = "dashboard.listener.http";
  if (is_commented_out(dashboard, *text))
    source.settings.insert(source.settings.begin(), {std::string(dashboard), "", path});
  return {};
}

}  // namespace

std::string format_line(std::string_view key, std::string_view value) {
  if (takes_block(key) && (value.find('\n') != value.npos || trim(value) != value)) {
    std::string delimiter(block_quotes);
    while (value.find(delimiter) != value.npos) delimiter += '"';
    return fmt::format("{0} = {1}\n{2}\n{1}\n", key, delimiter, value);
  }
  return fmt::format("{} {} {}\n", key, without_comment(value) == value ? "=" : ":=", value);
}

Source parse_file(std::string_view text, const std::string& path) {
  Source source;
  parse_lines(text, path, {}, source);
  return source;
}

Result<Source> read_file(const std::string& path) {
  Source source;
  if (auto read = read_into(path, 0, source); !read) return tl::unexpected<Error>(read.error());
  return source;
}

Source read_environment(std::span<const std::pair<std::string, std::string>> variables) {
  Source source;
  for (const auto& [name, value] : variables) {
    std::string key = key_of_variable(name);
    const std::string_view meant = key.empty() ? misspelt_key(name) : std::string_view();
    if (!meant.empty())
      source.errors.push_back(fmt::format("environment {}: unknown key; did you mean {}?", name, meant));
    if (key.empty()) continue;
    std::string text(canonical_spelling(key, value));
    source.settings.push_back({std::move(key), std::move(text), "environment " + name, true});
  }
  // The order of the environment means nothing.
  std::stable_sort(source.settings.begin(), source.settings.end(),
                   [](const Setting& a, const Setting& b) { return a.origin < b.origin; });
  // Those of EMQ X come first: MESHMQ_... counts where both say something.
  Source emqx = read_emqx_environment(variables);
  std::move(source.settings.begin(), source.settings.end(), std::back_inserter(emqx.settings));
  emqx.errors = std::move(source.errors);
  return emqx;
}

Source read_arguments(std::span<const std::string> arguments) {
  Source source;
  for (const std::string& argument : arguments) {
    const std::size_t equals = argument.find('=');
    const std::string key = canonical_key(trim(std::string_view(argument).substr(0, equals)));
    if (equals == std::string::npos || !valid_key(key)) {
      source.errors.push_back(fmt::format("--set: expected key=value, not '{}'", argument));
      continue;
    }
    const std::string_view value = trim(std::string_view(argument).substr(equals + 1));
    source.settings.push_back({key, std::string(canonical_spelling(key, value)), "--set", true});
  }
  return source;
}

std::vector<std::pair<std::string, std::string>> environment() {
  std::vector<std::pair<std::string, std::string>> result;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view line = *entry;
    const std::size_t equals = line.find('=');
    if (equals == std::string_view::npos) continue;
    result.emplace_back(line.substr(0, equals), line.substr(equals + 1));
  }
  return result;
}

}  // namespace meshmq::config
