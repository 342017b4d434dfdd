#pragma once
// One entry of auth_order and acl_order.

#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "broker/contract/ports/admission.hpp"
#include "node/access/backend_gate.hpp"

namespace meshmq::node {

using broker::built_in_member;
using broker::hook_member;

/// auth.<backend>.on_error
enum class OnError : std::uint8_t { deny, ignore };

struct AuthMember {
  /// Counts the member's results for CONNECT.
  struct Verdicts {
    std::uint64_t allow = 0;
    std::uint64_t deny = 0;
    std::uint64_t unknown = 0;
    std::uint64_t failed = 0;
  };

  std::string name;
  std::uint8_t number = 0;
  std::vector<AuthSource*> sources{};   ///< those that are queried at CONNECT
  std::unique_ptr<BackendGate> gate{};  ///< nullptr: the built-in member
  OnError on_error = OnError::deny;
  Verdicts verdicts{};

  bool is_asked(AuthQuestion::About about) const { return gate && gate->serves(about); }
  bool cannot_veto() const { return gate && gate->traits().cannot_veto; }
  bool authorizes() const {
    return is_asked(AuthQuestion::About::rules) || is_asked(AuthQuestion::About::topic);
  }
};

/// Members that `order` names come first; `-name` leaves one out.
std::vector<AuthMember*> in_order(std::deque<AuthMember>& members, const std::vector<std::string>& order);
bool lacks_built_in(const std::vector<std::string>& order);
/// Whether `order` names both acl_file and, after it, the member. Unlisted hook servers come last.
bool is_after_file(const std::vector<std::string>& order, std::string_view member);

}  // namespace meshmq::node
