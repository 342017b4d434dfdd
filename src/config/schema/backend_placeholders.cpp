#include "config/schema/backend_placeholders.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "config/schema/schema.hpp"
#include "topic/placeholders.hpp"

namespace meshmq::config {

namespace {

struct TemplateKey {
  std::string_view key;
  std::string_view letters;
};
constexpr TemplateKey template_keys[] = {
    {"auth.http.*.params", "ucaPCdprmAt"}, {"auth.http.*.url", ""},
    {"auth.http.*.headers.*", ""},         {"auth.jwt.verify_claims.*", "uc"},
    {"auth.*.auth_query", "ucaCd"},        {"auth.*.super_query", "ucaCd"},
    {"auth.*.acl_query", "ucaCd"},         {"auth.redis.auth_cmd", "ucCd"},
    {"auth.redis.super_cmd", "ucCd"},      {"auth.redis.acl_cmd", "ucCd"},
    {"auth.mongo.*.selector", "ucCd"},     {"auth.mongo.*.selector.*", "ucCd"},
    {"auth.ldap.custom_base_dn", "u"},     {"auth.ldap.filters.*.*", "u"},
};

void erase_ldap_variables(std::string& value) {
  for (const std::string_view name : {"${user}", "${device_dn}", "${username_attr}"}) {
    for (auto at = value.find(name); at != std::string::npos; at = value.find(name, at))
      value.erase(at, name.size());
  }
}

}  // namespace

std::string backend_placeholder_error(std::string_view key, std::string value) {
  const auto* row = std::find_if(std::begin(template_keys), std::end(template_keys),
                                 [&](const TemplateKey& one) { return matches(one.key, key); });
  if (row == std::end(template_keys)) return {};
  if (key.starts_with("auth.ldap.")) erase_ldap_variables(value);
  const std::string_view unknown = topic::unknown_placeholder(value, row->letters, "/=,&: ");
  if (unknown.empty()) return {};
  if (row->letters.empty()) return fmt::format("{} is not substituted here; use the key `params`", unknown);
  return fmt::format("unknown placeholder {}; this key supports {}", unknown,
                     topic::describe_placeholders(row->letters));
}

}  // namespace meshmq::config
