#pragma once
// Messages between BindingChecks and the workers.

#include <cstdint>
#include <string>

#include "broker/contract/ports/claim_failure.hpp"

namespace meshmq::node {

/// How a node's session relates to a connecting user. The numbers appear on the wire.
enum class Binding : std::uint8_t {
  no_session = 0,
  same_user = 1,
  other_user = 2,
  unsettled = 3,  ///< the session is still being installed
};

struct CheckBinding {
  std::string client_id;
  std::string username;
  std::string node;  ///< that asks; empty: this one
  std::uint64_t request = 0;
};
struct BindingChecked {
  std::string client_id;
  std::string node;
  std::uint64_t request = 0;
  Binding binding = Binding::unsettled;  ///< also if the worker has no such session
  std::string username{};                ///< of the session
};
struct ClaimRefused {
  std::uint64_t token = 0;
  broker::ClaimFailure why{};
};

}  // namespace meshmq::node
