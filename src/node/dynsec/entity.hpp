#pragma once
// The clients, groups and roles of mosquitto's dynamic security.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace meshmq::node::dynsec {

inline constexpr std::size_t name_bytes_max = 4096;
inline constexpr std::size_t entity_bytes_max = 1 << 20;
/// Of one client, through all its roles.
inline constexpr std::size_t client_rules_max = 10'000;

/// Stored in keys.
enum class Kind : char { client = 'c', group = 'g', role = 'r', setting = 's' };
/// The setting whose `groups` has the anonymous group.
inline constexpr std::string_view anonymous_setting = "anonymousGroup";
/// The setting whose `acls` are the defaults.
inline constexpr std::string_view defaults_setting = "defaultACLAccess";

/// Stored by number. Within a role, they are evaluated in this order.
enum class AclType : std::uint8_t {
  send,
  receive,
  subscribe_literal,
  subscribe_pattern,
  unsubscribe_literal,
  unsubscribe_pattern
};

struct Acl {
  AclType type = AclType::send;
  std::string topic{};
  std::int32_t priority = 0;
  bool allow = false;

  friend bool operator==(const Acl&, const Acl&) = default;
};

/// A role that is held, or a membership of a group.
struct Link {
  std::string name{};
  std::int32_t priority = -1;
  std::uint32_t generation = 0;  ///< of its target when it was made; set by Table

  friend bool operator==(const Link&, const Link&) = default;
};
using Links = std::vector<Link>;

/// Each kind leaves the members of the other kinds empty.
struct Entity {
  std::optional<std::string> text_name{};
  std::optional<std::string> text_description{};
  std::string client_id{};      ///< empty: any
  std::string password_hash{};  ///< empty: it cannot log in with a password
  bool disabled = false;        ///< a group or role that is disabled denies everything
  bool allows_wildcards = true;
  Links roles{};
  Links groups{};
  std::vector<Acl> acls{};
  /// Rises when a group or role is deleted and created again, which voids the links that a node has made
  /// without knowing that. Set by Table.
  std::uint32_t generation = 0;

  Links& links(Kind kind) { return kind == Kind::role ? roles : groups; }
  const Links& links(Kind kind) const { return kind == Kind::role ? roles : groups; }
  /// Whether the two differ in their texts at most.
  bool grants_the_same(const Entity& other) const;

  std::string encode() const;
  /// Sorts links and ACLs in the order of their evaluation. An unreadable entity is disabled.
  static Entity decode(std::string_view bytes);
};

struct NamedEntity {
  Kind kind = Kind::client;
  std::string name{};
  Entity entity{};
};

/// Higher priorities first, then by name.
void sort_links(Links& links);
const Link* find_link(const Links& links, std::string_view name);
/// The defaults before any is set: receiving and unsubscribing are allowed.
Entity initial_defaults();

}  // namespace meshmq::node::dynsec
