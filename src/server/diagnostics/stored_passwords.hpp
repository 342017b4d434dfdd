#pragma once
// Finds the dashboard users whose stored password is the well-known one.

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "admin/context/context.hpp"

namespace meshmq::server {

/// Checking a hash is slow, so each is checked once, in the background. Thread rule: one owner, the control
/// thread.
class StoredPasswords {
 public:
  /// Checks the hashes that are new. If there are none, `done` is called at once.
  void check(admin::Context& context, const std::function<void()>& done);
  /// Leaves out the users whose present hash has not been checked.
  std::vector<std::string> users_with_default(admin::Context& context) const;

 private:
  using Verdicts = std::map<std::string, bool>;
  Verdicts is_default_;  ///< by hash
};

}  // namespace meshmq::server
