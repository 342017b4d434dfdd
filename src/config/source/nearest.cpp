#include "config/source/nearest.hpp"

#include <algorithm>
#include <array>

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

using ByteCounts = std::array<int, 256>;

/// A lower bound of the edit distance, at a fraction of its cost: an edit supplies one missing byte at most.
std::size_t unshared_bytes(ByteCounts of_key, std::size_t key_size, std::string_view candidate) {
  std::size_t shared = 0;
  for (const unsigned char byte : candidate) shared += of_key[byte]-- > 0 ? 1 : 0;
  return std::max(key_size, candidate.size()) - shared;
}

}  // namespace

std::string nearest_key(std::string_view key) {
  // The distance takes quadratic time, and nobody has typed such a key.
  constexpr std::size_t key_bytes_max = 128;
  if (key.size() > key_bytes_max) return {};
  ByteCounts counts{};
  for (const unsigned char byte : key) ++counts[byte];
  std::string best;
  // Farther than this it is a guess, not a help.
  std::size_t best_distance = std::max<std::size_t>(3, key.size() / 4) + 1;
  for (const Key& known : keys()) {
    const std::string_view name = name_in(known.key, key);
    const std::string candidate = name.empty() ? std::string(known.key) : instance_of(known.key, name);
    if (unshared_bytes(counts, key.size(), candidate) >= best_distance) continue;
    const std::size_t distance = edit_distance(key, candidate);
    if (distance < best_distance) {
      best_distance = distance;
      best = candidate;
    }
  }
  return best.empty() ? with_missing_prefix(key) : best;
}

}  // namespace meshmq::config
