#include "rest/v5/chain_changes.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include "config/emqx5/sections.hpp"
#include "config/schema/numbered_backends.hpp"
#include "config/schema/schema.hpp"
#include "hocon/reader.hpp"
#include "rest/server/redaction.hpp"
#include "rule/sql/json.hpp"

namespace meshmq::rest::v5 {

namespace {

/// A request cannot make the node read a file: only the configured ones appear to exist.
config::emqx5::Host host_without_files(const ChainObjects& running) {
  return {.read = [](const std::string&) -> Result<std::string> {
            return fail(Errc::unsupported, "a request cannot name a file with a secret");
          },
          .exists =
              [&running](const std::string& path) {
                return path == running.value("acl_file") ||
                       path == running.value("auth.mnesia.bootstrap_file");
              }};
}

Result<std::map<std::string, std::string>> translated_keys(const ChainObjects& running,
                                                           const rule::Value& part,
                                                           std::set<std::string>* implied = nullptr) {
  auto tree = hocon::read(hocon::File{"request", rule::to_json(part)});
  if (!tree) return tl::unexpected<Error>(tree.error());
  const config::emqx5::Deployment deployment{
      .root = "/opt/emqx", .etc = "/opt/emqx/etc", .data = "/opt/emqx/data", .tree = *std::move(tree)};
  const config::emqx5::Host host = host_without_files(running);
  config::emqx5::Translator translator(deployment, host);
  config::emqx5::translate_access(translator);
  const config::emqx5::Translated translated = translator.finish();
  for (const auto* problems : {&translated.errors, &translated.unsupported}) {
    if (!problems->empty()) return fail(Errc::unsupported, fmt::to_string(fmt::join(*problems, "; ")));
  }
  std::map<std::string, std::string> keys;
  for (const config::Setting& setting : translated.settings) keys[setting.key] = setting.value;
  for (const config::Setting& setting : translated.defaults) {
    if (implied != nullptr) implied->insert(setting.key);
  }
  // The translator takes the one element for the whole chain.
  if (keys["acl_order"] != "file") keys.erase("acl_file");
  keys.erase("acl_order");
  return keys;
}

/// A backend has one pool and one timeout for both chains: the larger of the two that they ask for.
bool may_be_larger(const ChainObjects& running, std::string_view key) {
  const bool is_limit = key.ends_with("timeout") || key.ends_with(".pool") || key.ends_with(".pool_size");
  return is_limit && running.serves_both(config::name_in("auth.*.*", key));
}

/// An empty `wanted` stands for the default.
bool is_in_effect(const admin::Configuration& configuration, const ChainObjects& running,
                  const std::string& key, std::string wanted) {
  const config::Key* row = config::find_key(key);
  if (row == nullptr) return false;
  if (wanted.empty()) wanted = row->fallback;
  const std::string value = running.value(key);
  if (wanted == value) return true;
  if (value == redacted) return configuration.has_secret(key, wanted);
  if (row->type == config::Type::text || row->type == config::Type::word ||
      row->type == config::Type::address)
    return false;
  // `60s` is `1m`.
  const auto has = config::parse_value(row->type, value, row->range, row->words);
  const auto wants = config::parse_value(row->type, wanted, row->range, row->words);
  if (!has || !wants) return false;
  return has->number == wants->number || (has->number > wants->number && may_be_larger(running, key));
}

}  // namespace

Result<std::set<std::string>> changed_keys(const admin::Configuration& configuration,
                                           const ChainObjects& running, const rule::Value& wanted,
                                           const rule::Value& current, std::string_view backend) {
  std::set<std::string> implied;
  auto keys = translated_keys(running, wanted, &implied);
  if (!keys) return tl::unexpected<Error>(keys.error());
  // What the request leaves out would return to its default.
  if (const auto before = translated_keys(running, current)) {
    for (const auto& entry : *before) {
      if (!implied.contains(entry.first)) keys->try_emplace(entry.first);
    }
  }
  std::set<std::string> changed;
  for (const auto& [first, value] : *keys) {
    const std::string key = config::key_of_backend(first, backend);
    if (!is_in_effect(configuration, running, key, value)) changed.insert(key);
  }
  return changed;
}

}  // namespace meshmq::rest::v5
