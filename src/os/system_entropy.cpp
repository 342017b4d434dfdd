#include "os/system_entropy.hpp"

#include <unistd.h>

#include <utility>

#include "base/assert.hpp"

namespace meshmq::os {

std::uint64_t SystemEntropy::next() {
  if (left_ == 0) {
    const int status = ::getentropy(values_.data(), sizeof values_);
    MESHMQ_ASSERT(status == 0, "the kernel has no randomness");
    left_ = values_.size();
  }
  return std::exchange(values_[--left_], 0);
}

}  // namespace meshmq::os
