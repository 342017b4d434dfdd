#include "config/schema/backend_placeholders.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "config/schema/numbered_backends.hpp"
#include "config/schema/schema.hpp"
#include "topic/placeholders.hpp"

namespace meshmq::config {

namespace {

struct TemplateKey {
  std::string_view key;
  std::string_view letters;
  std::string_view short_letters = letters;
};
constexpr std::string_view of_requests = "ucaPCdXprmAtoqRznex";
constexpr std::string_view of_clients = "ucaCdzex";
constexpr TemplateKey template_keys[] = {
    {"auth.http.*.params", of_requests},
    {"auth.http.*.url", of_requests, ""},
    {"auth.http.*.headers.*", of_requests, ""},
    {"auth.http.*.body", of_requests, ""},
    {"auth.jwt.verify_claims.*", of_clients, "uc"},
    {"auth.*.auth_query", of_clients},
    {"auth.*.super_query", of_clients},
    {"auth.*.acl_query", of_clients},
    {"auth.redis.auth_cmd", of_clients, "ucCd"},
    {"auth.redis.super_cmd", of_clients, "ucCd"},
    {"auth.redis.acl_cmd", of_clients, "ucCd"},
    {"auth.mongo.*.selector", of_clients, "ucCd"},
    {"auth.mongo.*.selector.*", of_clients, "ucCd"},
    {"auth.ldap.custom_base_dn", "u"},
    {"auth.ldap.filters.*.*", "u"},
};

void erase_ldap_variables(std::string& value) {
  for (const std::string_view name : {"${user}", "${device_dn}", "${username_attr}"}) {
    for (auto at = value.find(name); at != std::string::npos; at = value.find(name, at))
      value.erase(at, name.size());
  }
}

}  // namespace

std::string backend_placeholder_error(std::string_view written, std::string value) {
  const std::string key = without_backend_number(written);
  const auto* row = std::find_if(std::begin(template_keys), std::end(template_keys),
                                 [&](const TemplateKey& one) { return matches(one.key, key); });
  if (row == std::end(template_keys)) return {};
  if (key.starts_with("auth.ldap.")) erase_ldap_variables(value);
  const std::string_view unknown =
      topic::unknown_placeholder(value, row->letters, "/=,&: ", row->short_letters);
  if (unknown.empty()) return {};
  return fmt::format("unknown placeholder {}; this key supports {}", unknown,
                     topic::describe_placeholders(row->letters, row->short_letters));
}

}  // namespace meshmq::config
