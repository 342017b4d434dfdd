#include "config/source/nearest.hpp"

#include <algorithm>

#include "base/edit_distance.hpp"
#include "config/schema/schema.hpp"

namespace meshmq::config {

namespace {

std::string with_missing_prefix(std::string_view key) {
  for (const char* prefix : {"mqtt.", "zone.external.", "node.", "cluster.", "listener.tcp.external."}) {
    if (std::string whole = prefix + std::string(key); find_key(whole) != nullptr) return whole;
  }
  return {};
}

}  // namespace

std::string nearest_key(std::string_view key) {
  std::string best;
  // Farther than this it is a guess, not a help.
  std::size_t best_distance = std::max<std::size_t>(3, key.size() / 4) + 1;
  for (const Key& known : keys()) {
    const std::string_view name = name_in(known.key, key);
    const std::string candidate = name.empty() ? std::string(known.key) : instance_of(known.key, name);
    const std::size_t distance = edit_distance(key, candidate);
    if (distance < best_distance) {
      best_distance = distance;
      best = candidate;
    }
  }
  return best.empty() ? with_missing_prefix(key) : best;
}

}  // namespace meshmq::config
