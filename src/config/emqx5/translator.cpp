#include "config/emqx5/translator.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "base/edit_distance.hpp"
#include "base/text.hpp"
#include "config/emqx5/sections.hpp"
#include "config/schema/schema.hpp"
#include "config/schema/secrecy.hpp"
#include "config/source/emqx_settings.hpp"
#include "config/source/spelling.hpp"

namespace meshmq::config::emqx5 {

namespace {

/// An unknown key below these may restrict access.
constexpr std::string_view guarded_roots[] = {"listeners",       "authentication", "authorization",
                                              "zones",           "api_key",        "banned",
                                              "flapping_detect", "exhook",         "multi_tenancy"};

bool is_number(std::string_view text) {
  return !text.empty() && text.find_first_not_of("0123456789") == std::string_view::npos;
}

/// With or without a unit.
bool is_zero(std::string_view text) {
  return text.starts_with('0') && text.find_first_of("123456789") == std::string_view::npos;
}

std::string unlimited(const Key& key) {
  if (key.type == Type::duration_ms || key.type == Type::duration_s) return "3650d";
  return key.range.min == 0 ? "0" : std::to_string(key.range.max);
}

std::string duration_for(const Key& key, const std::string& written) {
  std::string value = is_number(written) ? written + "ms" : key_of_words(written);  // in lower case
  if (!is_zero(value)) return value;
  return key.type == Type::duration_or_integer
             ? "0"
             : fmt::format("{}ms", std::max<std::int64_t>(key.range.min, 1));
}

/// EMQX's spelling of a value as that of `name`. What it cannot convert is left for the loader to reject.
std::string spelled_for(const std::string& name, std::string value) {
  const Key* key = find_key(name);
  if (key == nullptr || is_free_text(key->type) || value.empty()) return value;
  if (value == "disabled") return {};
  if (value == "infinity") return unlimited(*key);
  if (type_name(key->type) == "duration") return duration_for(*key, value);
  const bool in_bytes = key->type == Type::bytes && (value.ends_with('B') || value.ends_with('b'));
  if (in_bytes && is_number(std::string_view(value).substr(0, value.size() - 1))) value.pop_back();
  return std::string(canonical_spelling(name, value));
}

bool is_variable(const Place& place) {
  return place.origin.starts_with(variable_origin);
}

bool is_tenant_limit(std::string_view path) {
  return path.starts_with("multi_tenancy.") &&
         (path.find("max_") != path.npos || path.find("limiter") != path.npos);
}

bool may_restrict_access(const Place& place) {
  // The defaults, which EMQX writes into cluster.hocon.
  if (place.path.starts_with("multi_tenancy.") && place.value != nullptr &&
      (place.value->text == "false" || place.value->text == "infinity"))
    return false;
  const std::string top = place.path.substr(0, place.path.find('.'));
  const auto is_like = [&](std::string_view guarded) { return edit_distance(top, guarded) <= 2; };
  if (!is_root(top)) {
    return top.starts_with("auth") || top.starts_with("acl") || top == "allow_anonymous" ||
           std::ranges::any_of(guarded_roots, is_like);
  }
  // EMQX 5.8 skips unknown variables but rejects unknown keys in files, so those are of a later version.
  return std::ranges::count(guarded_roots, top) > 0 || place.path.starts_with("dashboard.listeners") ||
         (!is_variable(place) && (top == "mqtt" || top == "dashboard"));
}

/// EMQX's dashboard stores a copy of a certificate for each backend that uses it.
bool have_same_contents(const Host& host, const std::string& path, const std::string& other_path) {
  const auto bytes = host.read(path);
  const auto other = host.read(other_path);
  return bytes && other && *bytes == *other;
}

void add_once(std::vector<std::string>& lines, std::string line) {
  if (std::ranges::count(lines, line) == 0) lines.push_back(std::move(line));
}

}  // namespace

Place Place::operator[](std::string_view keys) const {
  const hocon::Value* found = value == nullptr ? nullptr : value->find(keys);
  if (found != nullptr && found->kind == hocon::Kind::null) found = nullptr;
  return {found, path.empty() ? std::string(keys) : fmt::format("{}.{}", path, keys),
          found == nullptr ? origin : found->origin};
}

std::vector<Place> Place::items() const {
  std::vector<Place> all;
  if (value == nullptr) return all;
  std::size_t position = 0;
  for (const hocon::Value& item : value->items) {
    const std::string name = value->kind == hocon::Kind::list ? std::to_string(++position) : item.name;
    if (item.kind != hocon::Kind::null)
      all.push_back({&item, path.empty() ? name : fmt::format("{}.{}", path, name), item.origin});
  }
  return all;
}

std::string Translator::text(const Place& place, std::string_view fallback) {
  accept(place);
  std::vector<std::string> parts;
  if (place.is(hocon::Kind::object)) {
    refuse(place, "expected a value, not an object");
  } else if (place.is(hocon::Kind::list)) {
    for (const Place& item : place.items()) parts.push_back(text(item));
  } else if (place) {
    parts.push_back(place.value->text);
  }
  const std::string joined = fmt::format("{}", fmt::join(parts, ","));
  return joined.empty() ? std::string(fallback) : joined;
}

bool Translator::flag(const Place& place, bool fallback) {
  const std::string word = text(place);
  if (word == "true" || word == "false") return word == "true";
  if (!word.empty()) refuse(place, "expected true or false");
  return fallback;
}

std::string Translator::secret(const Place& place) {
  constexpr std::string_view scheme = "file://";
  std::string value = text(place);
  if (!value.starts_with(scheme)) return value;
  const std::string file = deployment.locate(value.substr(scheme.size()), host);
  const auto bytes = host.read(file);
  value = bytes ? plain_text(*bytes) : "";
  value.erase(value.find_last_not_of(" \t\n") + 1);
  // Without a value the key would have its default, which for a password is publicly known.
  if (value.empty()) {
    add_once(result_.errors, fmt::format("{}: {}: {}", place.origin, place.path,
                                         bytes ? file + " is empty" : bytes.error().message));
  }
  return value;
}

std::string Translator::path(const Place& place, std::string_view fallback) {
  const std::string written = text(place, fallback);
  return written.empty() ? written : deployment.locate(written, host);
}

void Translator::accept(const Place& place) {
  read_.insert(place.value);
}

void Translator::set(const std::string& key, std::string value, const Place& cause) {
  const auto [known, is_new] = settings_.try_emplace(key, Setting{key, {}, cause.origin});
  if (is_new) {
    known->second.value = std::move(value);
  } else if (known->second.value != value &&
             !(key.ends_with("file") && have_same_contents(host, known->second.value, value))) {
    ++conflicts_;
    refuse(cause,
           fmt::format("MeshMQ has only one {}, and {} sets another value", key, known->second.origin));
  }
}

void Translator::copy(const Place& place, const std::string& key, std::string_view fallback) {
  copied.emplace_back(place.path, key);
  const std::string value = is_secret(key)          ? secret(place)
                            : key.ends_with("file") ? path(place)
                                                    : text(place);
  if (!value.empty()) return set(key, spelled_for(key, value), place);
  if (!fallback.empty()) imply(key, spelled_for(key, std::string(fallback)));
}

void Translator::copy_limit(const Place& place, const std::string& key, std::string no_limit) {
  is_zero(text(place)) ? set(key, std::move(no_limit), place) : copy(place, key);
}

void Translator::copy_each(const Place& place, const std::string& prefix, std::string_view names) {
  for (const std::string& name : words_of(names))
    copy(place[name.substr(0, name.find('>'))], prefix + name.substr(name.find('>') + 1));
}

void Translator::copy_largest(const Place& place, const std::string& key, std::string_view fallback) {
  const Key* row = find_key(key);
  const auto size_of = [row](const std::string& written) {
    const auto parsed = parse_value(row->type, written, row->range, row->words);
    return parsed ? parsed->number : INT64_MAX;  // so that the loader reports it
  };
  std::string value = spelled_for(key, text(place, fallback));
  if (row != nullptr && has(key) && size_of(settings_.at(key).value) >= size_of(value)) return;
  settings_[key] = {key, std::move(value), place.origin};
}

void Translator::imply(const std::string& key, std::string value, bool keeps_default_listener) {
  result_.defaults.push_back({.key = key,
                              .value = std::move(value),
                              .origin = root.origin,
                              .keeps_default_listener = keeps_default_listener});
}

void Translator::ignore(const Place& place, std::string_view names) {
  for (const std::string& name : words_of(names)) {
    const std::size_t equals = name.find('=');
    const Place one = place[name.substr(0, equals)];
    const bool is_default = equals != std::string::npos && one && one.value->text == name.substr(equals + 1);
    (is_default ? read_ : harmless_).insert(one.value);
  }
}

void Translator::ignore_rest(const Place& place) {
  harmless_.insert(place.value);
}

void Translator::warn(const Place& place, std::string_view what) {
  accept(place);
  add_once(result_.warnings, fmt::format("{}: {}: {}", place.origin, place.path, what));
}

void Translator::omit(const Place& place, std::string_view what) {
  warn(place, what);
  add_once(result_.omitted, fmt::format("{}: {}: {}", place.origin, place.path, what));
}

void Translator::lose(const Place& place, std::string_view what) {
  omit({place.value, place.path, "!!!! " + place.origin}, what);
}

void Translator::refuse(const Place& place, std::string_view why) {
  accept(place);
  add_once(result_.unsupported, fmt::format("{}: {}: {}", place.origin, place.path, why));
}

void Translator::leave_to_v4(const Place& place) {
  accept(place);
  result_.left_to_v4.insert(place.origin);
}

void Translator::report_unknown(const Place& place) {
  if (is_tenant_limit(place.path) && place.value->text != "infinity") {
    warn(place, "limits for each tenant are not enforced");
  } else if (may_restrict_access(place)) {
    result_.unsupported.push_back(
        fmt::format("{}: {}: MeshMQ does not know this EMQX 5 setting, which may restrict access",
                    place.origin, place.path));
  } else {
    result_.warnings.push_back(fmt::format("{}: {}: unknown key, ignored", place.origin, place.path));
  }
}

void Translator::report_unread(const Place& place, bool is_harmless) {
  if (read_.contains(place.value)) return;
  is_harmless = is_harmless || harmless_.contains(place.value);
  const bool is_whole_list = is_harmless && place.is(hocon::Kind::list) && !place.value->items.empty();
  if (!place.value->is_scalar() && !is_whole_list) {
    for (const Place& item : place.items()) report_unread(item, is_harmless);
  } else if (is_variable(place) && find_key(place.path) != nullptr) {
    leave_to_v4(place);
  } else if (place.value->text.empty() && !is_whole_list) {
    return;
  } else if (is_harmless || is_harmless_later_key(place)) {
    without_effect_.push_back(fmt::format("{} ({})", place.path, place.origin));
  } else {
    report_unknown(place);
  }
}

Translated Translator::finish() {
  for (const Place& place : root.items()) report_unread(place, false);
  if (!without_effect_.empty()) {
    result_.warnings.push_back(
        fmt::format("EMQX settings that have no effect in MeshMQ: {}", fmt::join(without_effect_, ", ")));
  }
  for (auto& entry : settings_) result_.settings.push_back(std::move(entry.second));
  return std::move(result_);
}

std::vector<std::string> words_of(std::string_view text) {
  return split_list(replace_all(std::string(text), " ", ","));
}

std::string replace_all(std::string text, std::string_view from, std::string_view to) {
  for (std::size_t at = text.find(from); at != std::string::npos; at = text.find(from, at + to.size()))
    text.replace(at, from.size(), to);
  return text;
}

std::string bind_address(const std::string& bind) {
  const std::size_t colon = bind.rfind(':');
  const std::string port = bind.substr(colon + 1);
  const std::string address = colon == std::string::npos || colon == 0 ? "0.0.0.0" : bind.substr(0, colon);
  const bool needs_brackets = address.find(':') != std::string::npos && !address.starts_with('[');
  return needs_brackets ? fmt::format("[{}]:{}", address, port) : fmt::format("{}:{}", address, port);
}

}  // namespace meshmq::config::emqx5
