#include "config/translate/emqx_modules.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace meshmq::config {

namespace {

constexpr std::string_view acl_module = "emqx_mod_acl_internal";

struct EmqxModule {
  std::string_view name;
  std::string_view keys;  ///< their prefix
  std::string_view off_key;
  std::string_view off_value;
};
constexpr EmqxModule emqx_modules[] = {
    // Without acl_file the built-in rules would apply.
    {acl_module, "acl_file", "acl_file", "/dev/null"},
    {"emqx_mod_rewrite", "module.rewrite.", "", ""},
    {"emqx_mod_subscription", "module.subscription.", "", ""},
    {"emqx_mod_presence", "module.presence", "module.presence", "off"},
    {"emqx_mod_delayed", "module.delayed", "module.delayed", "off"},
};

void switch_off(const EmqxModule& module, const std::string& origin, EmqxSettings& settings) {
  const auto is_of_module = [&](const Setting& one) { return one.key.starts_with(module.keys); };
  for (const Setting& one : settings.taken) {
    if (is_of_module(one))
      settings.left_out.insert(settings.left_out.begin(),
                               {one, fmt::format("is omitted: {} is not loaded", module.name)});
  }
  std::erase_if(settings.taken, is_of_module);
  if (!module.off_key.empty())
    settings.taken.push_back({std::string(module.off_key), std::string(module.off_value), origin});
}

/// The stock acl.conf ends with {allow, all}, so it matters most where something else is to deny.
bool acl_file_may_open_topics(const EmqxSettings& settings) {
  const auto has = [&](auto test) { return std::ranges::any_of(settings.taken, test); };
  return has([](const Setting& one) { return one.key == "acl_file"; }) &&
         (has([](const Setting& one) { return one.key.ends_with("acl_nomatch") && one.value == "deny"; }) ||
          !has([](const Setting& one) { return one.key == "acl_nomatch"; }));
}

}  // namespace

std::vector<std::pair<std::string, bool>> parse_load_list(std::string_view text) {
  std::string terms;
  bool in_comment = false;
  for (const char c : text) {
    in_comment = c == '%' || (in_comment && c != '\n');
    if (!in_comment) terms += c;
  }
  std::vector<std::pair<std::string, bool>> list;
  for (std::string_view rest = terms; !rest.empty();) {
    const std::string_view term = rest.substr(0, rest.find('.'));
    rest.remove_prefix(std::min(term.size() + 1, rest.size()));
    const std::size_t begin = std::min(term.find_first_not_of(" \t\r\n{'"), term.size());
    const std::string_view name = term.substr(begin, term.find_first_of("', \t\r\n}", begin) - begin);
    if (!name.empty()) list.emplace_back(name, term.find("false") == std::string_view::npos);
  }
  return list;
}

void apply_loaded_modules(const Setting& setting, const std::optional<std::string>& list,
                          EmqxSettings& settings) {
  std::map<std::string, bool, std::less<>> loaded;
  for (auto& [name, is_on] : parse_load_list(list.value_or(""))) loaded[std::move(name)] = is_on;
  if (!loaded.contains(acl_module) && acl_file_may_open_topics(settings)) {
    settings.lockout.push_back(
        fmt::format("{}: {}: {} {}, so it is unknown whether EMQ X applied acl_file. If {} was not loaded, "
                    "set acl_file = /dev/null",
                    setting.origin, setting.key, setting.value,
                    list ? "does not list the ACL module" : "cannot be read", acl_module));
  }
  for (const EmqxModule& module : emqx_modules) {
    const auto found = loaded.find(module.name);
    if (found != loaded.end() && !found->second) switch_off(module, setting.origin, settings);
  }
}

}  // namespace meshmq::config
