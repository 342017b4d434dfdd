#pragma once
// A changed setting, after which the login of a connected client may have another result.

#include <optional>
#include <string>

namespace meshmq::node {

struct LoginChange {
  std::optional<std::string> member{};  ///< of the chain; not set: its order, or which hook servers it has
  bool revokes_tokens = false;          ///< the member verifies tokens with another key

  bool operator==(const LoginChange&) const = default;
};

}  // namespace meshmq::node
