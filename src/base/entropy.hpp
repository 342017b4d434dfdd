#pragma once
// The port for values that nobody may predict: tokens, keys, salts, nonces and assigned client IDs.

#include <cstddef>
#include <cstdint>
#include <string>

namespace meshmq {

/// A node uses os::SystemEntropy. Thread rule: one owner.
class Entropy {
 public:
  virtual ~Entropy() = default;
  virtual std::uint64_t next() = 0;

  /// In [0, bound); `bound` must be positive.
  std::uint64_t below(std::uint64_t bound) { return next() % bound; }

  std::string bytes(std::size_t count) {
    std::string result(count, '\0');
    std::uint64_t bits = 0;
    for (std::size_t i = 0; i < count; ++i) {
      bits = i % sizeof bits == 0 ? next() : bits >> 8;
      result[i] = static_cast<char>(bits);
    }
    return result;
  }
};

}  // namespace meshmq
