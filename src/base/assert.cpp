#include "base/assert.hpp"

#include <exception>

#include "base/assertion_failure.hpp"

namespace meshmq {

void assertion_failed(const char* condition, const char* why, const char* file, int line) {
  // A terminate handler prints the current exception: both the default one and the node's crash handler.
  try {
    throw AssertionFailure(condition, why, file, line);
  } catch (...) {
    std::terminate();
  }
}

}  // namespace meshmq
