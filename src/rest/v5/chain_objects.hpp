#pragma once
// The access settings of the default zone as EMQX 5's authenticators, sources and authorization settings.

#include <map>
#include <string>
#include <vector>
#include "admin/context/context.hpp"
#include "json/value.hpp"

namespace meshmq::rest::v5 {

enum class Chain : std::uint8_t { authentication, authorization };

/// A snapshot of the settings in effect. Secrets are `******`.
class ChainObjects {
 public:
  /// The context must have a configuration.
  ChainObjects(admin::Context& context, bool for_viewer);

  /// In the order in which they are queried; also the disabled ones.
  std::vector<json::Value> list(Chain chain) const;
  /// Our name for the object with this ID; empty if there is none.
  std::string backend_of(Chain chain, std::string_view id) const;
  /// `no_match`, `deny_action` and `cache`.
  json::Value settings() const;
  /// Empty if the key has neither a value nor a default.
  std::string value(const std::string& key) const;
  /// Whether the backend, such as `http`, is in both chains.
  bool serves_both(std::string_view backend) const;

  /// Whether the order of another zone names it.
  bool serves_other_zone(Chain chain, const std::string& backend) const;
  /// Our names for the objects of list().
  std::vector<std::string> backends(Chain chain) const;
  /// The same with the backends that have no part in this chain.
  std::vector<std::string> whole_order(Chain chain) const;
  /// The default zone's auth_order or acl_order.
  const std::vector<std::string>& configured_order(Chain chain) const;
  /// Whether the EMQX 5 configuration disables it, so that it is not among the chain's members.
  bool is_disabled_in_emqx5(const std::string& backend) const;

 private:
  void add_disabled_in_emqx5(Chain chain, std::vector<std::string>& names) const;
  bool is_enabled(Chain chain, const std::string& backend) const;
  bool takes_part(Chain chain, const std::string& backend) const;
  json::Value object_of(Chain chain, const std::string& backend) const;
  /// `names` are members of the object and keys after `prefix`, separated by blanks. `theirs>ours` renames.
  void copy(json::Value& object, const std::string& prefix, std::string_view names) const;
  /// All keys that begin with `prefix`.
  json::Value below(const std::string& prefix) const;
  void add_http(json::Value& object, Chain chain, const std::string& backend) const;
  void add_jwt(json::Value& object, const std::string& backend) const;
  void add_database(json::Value& object, Chain chain, const std::string& backend) const;
  void add_tls(json::Value& object, const std::string& backend, bool enabled) const;

  admin::Context& context_;
  std::map<std::string, admin::ConfigEntry> entries_;
};

/// `mechanism:backend` or `jwt` for an authenticator, and the type of a source.
std::string chain_id(Chain chain, const json::Value& object);

}  // namespace meshmq::rest::v5
