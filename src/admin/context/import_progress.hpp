#pragma once
// The state of a user import that runs in the background.

#include <cstddef>

namespace meshmq::admin {

struct ImportProgress {
  bool running = true;
  std::size_t total = 0;  ///< passwords to hash
  std::size_t hashed = 0;
  std::size_t stored = 0;  ///< users, once it has finished
};

}  // namespace meshmq::admin
