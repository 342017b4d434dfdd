#include "config/emqx5/plain_settings.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "config/emqx5/sections.hpp"

namespace meshmq::config::emqx5 {

namespace {

/// None of their keys is a secret or a file.
constexpr std::string_view plain_roots[] = {"alarm",      "authorization", "delayed",  "flapping_detect",
                                            "log",        "mqtt",          "retainer", "slow_subs",
                                            "sys_topics", "sysmon"};

struct PlainTranslation {
  explicit PlainTranslation(const hocon::Value& tree) : deployment{.tree = tree} {
    translate_mqtt(translator);
    translate_access(translator);
    translate_services(translator);
  }

  const Deployment deployment;
  const Host host{
      .read = [](const std::string& path) -> Result<std::string> { return fail(Errc::not_found, path); },
      .exists = [](const std::string&) { return false; }};
  Translator translator{deployment, host};
};

void find_leaves(const Place& place, std::vector<std::string>& known, std::vector<std::string>& unknown) {
  if (plain_settings().contains(place.path)) return known.push_back(place.path);
  if (!place.is(hocon::Kind::object)) return unknown.push_back(place.path);
  for (const Place& item : place.items()) find_leaves(item, known, unknown);
}

}  // namespace

const std::map<std::string, std::string>& plain_settings() {
  static const auto table = [] {
    std::map<std::string, std::string> keys;
    const PlainTranslation empty{hocon::Value()};
    for (const auto& [place, key] : empty.translator.copied) {
      const std::string path = replace_all(place, "zones.default.", "");
      if (std::ranges::count(plain_roots, path.substr(0, path.find('.'))) > 0) keys.emplace(path, key);
    }
    return keys;
  }();
  return table;
}

Result<std::map<std::string, std::string>> read_plain_settings(const hocon::Value& tree) {
  std::vector<std::string> known;
  std::vector<std::string> unknown;
  find_leaves({.value = &tree}, known, unknown);
  if (!unknown.empty())
    return fail(Errc::unsupported, fmt::format("this route cannot change {}", fmt::join(unknown, ", ")));
  const Translated result = PlainTranslation(tree).translator.finish();
  for (const auto* problems : {&result.errors, &result.unsupported, &result.warnings}) {
    if (!problems->empty()) return fail(Errc::invalid_argument, problems->front());
  }
  std::map<std::string, std::string> values;
  for (const std::string& path : known) {
    const auto setting = std::ranges::find(result.settings, plain_settings().at(path), &Setting::key);
    values[path] = setting == result.settings.end() ? "" : setting->value;
  }
  return values;
}

}  // namespace meshmq::config::emqx5
