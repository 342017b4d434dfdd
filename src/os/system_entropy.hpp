#pragma once
// Entropy from the kernel's cryptographic generator.

#include <array>
#include <cstddef>
#include <cstdint>

#include "base/entropy.hpp"

namespace meshmq::os {

/// Reads ahead, because rules may draw values for every message. A copy would repeat those values.
class SystemEntropy final : public Entropy {
 public:
  SystemEntropy() = default;
  SystemEntropy(const SystemEntropy&) = delete;
  SystemEntropy& operator=(const SystemEntropy&) = delete;

  std::uint64_t next() override;

 private:
  std::array<std::uint64_t, 32> values_{};  ///< the most that getentropy() returns
  std::size_t left_ = 0;
};

}  // namespace meshmq::os
