#include "config/schema/chain_order.hpp"

#include <fmt/format.h>

#include <algorithm>

#include <fmt/ranges.h>
#include "base/text.hpp"
#include "config/schema/numbered_backends.hpp"
#include "config/schema/schema.hpp"

namespace meshmq::config {

std::vector<std::string> parse_chain_order(std::string_view text) {
  std::string list(text);
  std::replace(list.begin(), list.end(), ' ', ',');
  std::vector<std::string> names;
  for (const std::string& word : split_list(list)) {
    const std::string sign = word.starts_with('-') ? "-" : "";
    std::string name = word.substr(sign.size());
    if (name == "postgres") name = "pgsql";
    if (name == "mongodb") name = "mongo";
    if (name == "internal") name = "file";
    if (name != "none") names.push_back(sign + name);
  }
  return names;
}

std::string chain_order_error(std::string_view key, std::string_view text) {
  const bool of_rules = key == "acl_order" || matches("zone.*.acl_order", key);
  if (!of_rules && key != "auth_order" && !matches("zone.*.auth_order", key)) return {};
  std::vector<std::string> known = {"mnesia", "-mnesia"};
  if (of_rules) known.emplace_back("file");
  for (const Key& row : keys()) {
    if (!matches("auth.*.on_error", row.key)) continue;
    const std::string name(name_in("auth.*.on_error", row.key));
    known.insert(known.end(), {name, "-" + name});
  }
  known.insert(known.end(), {"exhook", "-exhook", "dynsec", "-dynsec"});
  for (const std::string& name : parse_chain_order(text)) {
    const std::string sign = name.starts_with('-') ? "-" : "";
    if (std::ranges::count(known, sign + std::string(kind_of_backend(name.substr(sign.size())))) == 0)
      return fmt::format("unknown backend '{}'; expected one of {}", name, fmt::join(known, ", "));
  }
  return {};
}

}  // namespace meshmq::config
