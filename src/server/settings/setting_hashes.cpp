#include "server/settings/setting_hashes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <fstream>
#include <iterator>
#include <string_view>
#include <vector>

#include "access/acl_file.hpp"
#include "base/bytes.hpp"
#include "base/text.hpp"
#include "config/schema/schema.hpp"
#include "sasl/digest.hpp"

namespace meshmq::server {

namespace {

/// Keys without a dot are those of access control.
constexpr auto cluster_wide_keys = std::to_array<std::string_view>({"*",
                                                                    "auth.**",
                                                                    "mqtt.**",
                                                                    "zone.**",
                                                                    "module.**",
                                                                    "retainer.**",
                                                                    "broker.shared_subscription_strategy",
                                                                    "broker.shared_dispatch_ack_enabled",
                                                                    "cluster.autoheal",
                                                                    "cluster.forward_ack",
                                                                    "cluster.session_copies",
                                                                    "cluster.session_copies_min",
                                                                    "listener.*.*.zone",
                                                                    "listener.*.*.mountpoint",
                                                                    "listener.*.*.rate_limit",
                                                                    "listener.*.*.max_connections",
                                                                    "listener.*.*.max_conn_rate",
                                                                    "listener.*.*.access.*",
                                                                    "listener.*.*.verify",
                                                                    "listener.*.*.fail_if_no_peer_cert",
                                                                    "listener.*.*.crl_check",
                                                                    "listener.*.*.peer_cert_as_username",
                                                                    "listener.*.*.peer_cert_as_clientid",
                                                                    "listener.*.*.tls_versions"});

template <class Patterns>
bool matches_any(const Patterns& patterns, std::string_view key) {
  return std::any_of(patterns.begin(), patterns.end(),
                     [&](const auto& pattern) { return config::matches(pattern, key); });
}

/// Paths are a matter of each machine.
bool is_cluster_wide(std::string_view key) {
  return matches_any(cluster_wide_keys, key) && !key.ends_with("file") &&
         !config::matches("auth.*.pubkey", key);
}

/// Values may be secrets, so a hash that cannot be inverted; never Profiles::any_value.
std::uint64_t one_way_hash(std::string_view text) {
  const std::string digest = sasl::hash(sasl::Digest::sha256, text);
  return ByteReader(digest).u64() | 1;
}

/// The same text for `1MB` and `1024KB`.
std::string canonical_value(const config::Key& row, std::string_view text) {
  using config::Type;
  constexpr auto numeric =
      std::to_array({Type::flag, Type::boolean, Type::integer, Type::real, Type::duration_ms,
                     Type::duration_s, Type::duration_or_integer, Type::bytes, Type::percent});
  const auto value = config::parse_value(row.type, text, row.range, row.words);
  if (!value || std::find(numeric.begin(), numeric.end(), row.type) == numeric.end())
    return std::string(text);
  return fmt::format("{} {}", value->number, value->real);
}

std::string without_acl_comments(std::string_view text) {
  if (text.starts_with("\xEF\xBB\xBF")) text.remove_prefix(3);
  std::string rules;
  while (!text.empty()) {
    const std::string_view whole = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(whole.size() + 1, text.size()));
    const std::string_view line = trim(whole);
    if (!line.empty() && line.front() != '%' && line.front() != '#') rules.append(line).push_back('\n');
  }
  return rules;
}

}  // namespace

std::optional<std::uint64_t> acl_file_hash(const std::string& path) {
  if (path.empty()) return std::nullopt;
  if (path == "none" || path.starts_with('{')) return one_way_hash(without_acl_comments(path));
  std::ifstream file(path, std::ios::binary);
  const std::string rules = without_acl_comments(
      node::from_inline_acl(path).value_or(std::string{std::istreambuf_iterator<char>(file), {}}));
  if (rules == without_acl_comments(access::default_acl())) return std::nullopt;
  return one_way_hash(rules);
}

node::SettingHashes setting_hashes(const config::Merged& merged, std::string_view ignore,
                                   std::optional<std::uint64_t> acl) {
  node::SettingHashes hashes;
  if (acl) hashes["acl_file"] = *acl;
  for (const auto& [key, setting] : merged.settings) {
    const config::Key* row = is_cluster_wide(key) ? config::find_key(key) : nullptr;
    // A pin makes this node behave like the members that are not upgraded yet, and lack the key.
    if (row == nullptr || setting.origin == config::pin_origin) continue;
    if (setting.origin == config::disabled_origin) continue;
    const std::string value = canonical_value(*row, setting.value);
    if (value != canonical_value(*row, row->fallback)) {
      hashes[key] = one_way_hash(value);
    } else if (config::matches("zone.*.max_mqueue_len", key)) {
      hashes[key] = node::Profiles::explicit_default;
    }
  }
  const std::vector<std::string> patterns = split_list(ignore);
  for (auto& [key, hash] : hashes) {
    if (matches_any(patterns, key)) hash = node::Profiles::any_value;
  }
  return hashes;
}

}  // namespace meshmq::server
