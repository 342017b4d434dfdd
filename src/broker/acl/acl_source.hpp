#pragma once
// Where the rule that decides an ACL check comes from.

#include <cstddef>
#include <cstdint>

namespace meshmq::broker {

/// A backend's number in the chain, or one of the constants below.
using AclSource = std::uint8_t;

/// Apart from the built-in database and the hook servers.
inline constexpr std::size_t backends_max = 20;

inline constexpr AclSource built_in_acl_source = 0;
inline constexpr AclSource file_acl_source = backends_max + 2;
/// acl_nomatch, a superuser, or rules that came with the login.
inline constexpr AclSource no_acl_source = file_acl_source + 1;

}  // namespace meshmq::broker
