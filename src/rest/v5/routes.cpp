#include "rest/v5/routes.hpp"

namespace meshmq::rest {

std::vector<const Endpoint*> v5_endpoints() {
  using Table = std::span<const Endpoint> (*)();
  const std::vector<Table> tables = {};
  std::vector<const Endpoint*> all;
  for (const Table table : tables) {
    for (const Endpoint& endpoint : table()) all.push_back(&endpoint);
  }
  return all;
}

}  // namespace meshmq::rest
