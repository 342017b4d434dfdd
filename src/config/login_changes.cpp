#include "config/login_changes.hpp"

#include "config/schema/schema.hpp"

namespace meshmq::config {

namespace {

std::string value_or_default(const Merged& merged, const std::string& key, const Key& row) {
  if (const auto found = merged.settings.find(key); found != merged.settings.end())
    return found->second.value;
  // A hook server takes its defaults from the keys without a server's name.
  const std::string common = matches("exhook.server.*.*", key) ? "exhook" + key.substr(key.rfind('.')) : "";
  const Key* common_row = find_key(common);
  return common_row != nullptr ? value_or_default(merged, common, *common_row) : std::string(row.fallback);
}

std::optional<std::string> chain_member_of(const std::string& key) {
  if (matches("auth.*.**", key)) return std::string(name_in("auth.*", key));
  return std::nullopt;
}

}  // namespace

std::vector<node::LoginChange> login_changes(const std::set<std::string>& keys, const Merged& before,
                                             const Merged& after) {
  std::vector<node::LoginChange> changes;
  for (const std::string& key : keys) {
    const Key* row = find_key(key);
    if (row != nullptr && row->affects_logins() &&
        value_or_default(before, key, *row) != value_or_default(after, key, *row))
      changes.push_back({chain_member_of(key), row->affects == Affects::tokens});
  }
  return changes;
}

}  // namespace meshmq::config
