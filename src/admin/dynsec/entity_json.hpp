#pragma once
// Clients, groups and roles as the JSON of mosquitto has them.

#include <boost/json/value.hpp>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/json.hpp"
#include "base/result.hpp"
#include "node/dynsec/directory.hpp"

namespace meshmq::admin::dynsec {

using node::dynsec::Acl;
using node::dynsec::AclType;
using node::dynsec::Directory;
using node::dynsec::Entity;
using node::dynsec::Kind;
using node::dynsec::Link;
using node::dynsec::Links;
using node::dynsec::NamedEntity;
using Members = std::vector<std::pair<std::string, Json>>;

/// The words for a client, group or role.
struct Terms {
  std::string one;        ///< client
  std::string title;      ///< Client
  std::string key;        ///< username
  std::string key_title;  ///< Username
};
const Terms& terms(Kind kind);

/// Without regard to case, as mosquitto compares the names of members, commands and ACL types.
bool is_same_word(std::string_view a, std::string_view b);

/// The members of a borrowed object. As in mosquitto, one of another type counts as missing.
class Fields {
 public:
  explicit Fields(const boost::json::value& value) : object_(value.if_object()) {}

  const boost::json::value* find(std::string_view name) const;
  std::optional<std::string> text(std::string_view name) const;
  /// Whether it is there, but is no string.
  bool is_no_text(std::string_view name) const { return find(name) != nullptr && !find(name)->is_string(); }
  std::int32_t integer(std::string_view name, std::int32_t otherwise) const;
  std::optional<bool> flag(std::string_view name) const;
  bool has_list(std::string_view name) const { return find(name) != nullptr && find(name)->is_array(); }
  std::span<const boost::json::value> list(std::string_view name) const;

  /// The list `roles`, `groups` or `clients`, without nameless and repeated entries.
  Links links(Kind kind) const;
  /// This object as an ACL; fails with mosquitto's text.
  Result<Acl> acl() const;
  /// Copies the members that are present and apply to `kind`, apart from password, roles and groups.
  void copy_to(Entity& entity, Kind kind) const;

 private:
  const boost::json::object* object_;
};

/// `subscribe` for AclType::subscribe_pattern.
std::string_view default_name(AclType type);
/// Without the password and the members of a group.
Members entity_members(Kind kind, std::string_view name, const Entity& entity);
/// As in the file: an object of flags.
Json defaults_json(const Entity& defaults);
/// Fails with Errc::limit_exceeded.
Result<void> check_limits(std::string_view name, const Entity& entity);
/// Whether it has a rule against unsubscribing, which is stored but not enforced.
bool denies_unsubscribing(const Entity& entity);
inline constexpr std::string_view unsubscribe_warning =
    "dynamic security: rules that deny unsubscribing are stored, but not enforced";

}  // namespace meshmq::admin::dynsec
