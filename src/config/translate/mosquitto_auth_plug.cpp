// The options `auth_opt_*` of mosquitto-auth-plug, of which the HTTP backend is supported.

#include <fmt/format.h>

#include "base/text.hpp"
#include "config/translate/mosquitto_plugin.hpp"

namespace meshmq::config {

namespace {

constexpr std::pair<const char*, const char*> auth_plug_requests[] = {
    {"http_getuser_uri", "auth_req"}, {"http_superuser_uri", "super_req"}, {"http_aclcheck_uri", "acl_req"}};

std::string option_or(const MosquittoOptions& options, std::string_view word, const std::string& otherwise) {
  return options.value(word).empty() ? otherwise : options.value(word);
}

std::string auth_plug_obstacle(const MosquittoOptions& options) {
  if (options.value("backends").empty()) return "auth_opt_backends is not set";
  for (const std::string& name : split_list(options.value("backends"))) {
    if (name != "http") return fmt::format("the auth-plug backend '{}' is not supported", name);
  }
  for (const char* word : {"superusers", "psk_database", "http_getuser_params", "http_superuser_params",
                           "http_aclcheck_params"}) {
    if (options.find(word) != nullptr) return fmt::format("auth_opt_{} is not supported", word);
  }
  for (const auto& [word, request] : auth_plug_requests) {
    if (options.value(word).empty()) return fmt::format("auth_opt_{} is not set", word);
  }
  return option_or(options, "http_ip", options.value("http_hostname")).empty() ? "auth_opt_http_ip is not set"
                                                                               : "";
}

void add_auth_plug_requests(const MosquittoOptions& options, MosquittoSettings& settings) {
  const std::string name = options.value("http_hostname");
  const std::string secret = options.value("http_basic_auth_key");
  const std::string origin =
      fmt::format("{}://{}:{}", options.says("http_with_tls") ? "https" : "http",
                  option_or(options, "http_ip", name), option_or(options, "http_port", "80"));
  for (const auto& [word, request] : auth_plug_requests) {
    const std::string prefix = fmt::format("auth.http.{}.", request);
    settings.emplace_back(prefix + "url", origin + options.value(word));
    if (!name.empty()) settings.emplace_back(prefix + "headers.host", name);
    if (!secret.empty()) settings.emplace_back(prefix + "headers.authorization", "Basic " + secret);
  }
}

}  // namespace

PluginSettings translate_auth_plug(const MosquittoOptions& options) {
  PluginSettings result{.obstacle = auth_plug_obstacle(options),
                        .settings = {{"auth.http.request_format", "auth_plug"},
                                     {"auth.http.response_format", "go_auth_status"},
                                     {"auth.http.timeout", "10s"}},
                        .backends = {"http"},
                        .notes = {subscription_check_note},
                        .is_go_auth = true};
  add_auth_plug_requests(options, result.settings);
  const auto login_s = mosquitto_number(options.value("auth_cacheseconds")).value_or(0);
  const auto acl_s =
      mosquitto_number(option_or(options, "acl_cacheseconds", option_or(options, "cacheseconds", "300")))
          .value_or(0);
  result.settings.emplace_back("auth.cache.ttl", fmt::format("{}s", login_s));
  if (acl_s == 0) result.settings.emplace_back("enable_acl_cache", "off");
  if (acl_s != 0) result.settings.emplace_back("acl_cache_ttl", fmt::format("{}s", acl_s));
  for (const char* word : {"anonusername", "http_retry_count"}) {
    if (options.find(word) != nullptr) result.notes.push_back(fmt::format("auth_opt_{} has no effect", word));
  }
  return result;
}

}  // namespace meshmq::config
