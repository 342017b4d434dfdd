#pragma once
// Repeatable entropy, for the simulator and tests only.

#include <cstdint>

#include "base/entropy.hpp"
#include "base/random.hpp"

namespace meshmq {

class SeededEntropy final : public Entropy {
 public:
  explicit SeededEntropy(std::uint64_t seed) : random_(seed) {}
  std::uint64_t next() override { return random_.next(); }

 private:
  Random random_;
};

}  // namespace meshmq
