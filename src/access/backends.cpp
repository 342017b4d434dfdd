#include "access/backends.hpp"

#include <vector>

namespace meshmq::access {

std::span<const BackendKind> backend_kinds() {
  static const std::vector<BackendKind> kinds = {};
  return kinds;
}

}  // namespace meshmq::access
