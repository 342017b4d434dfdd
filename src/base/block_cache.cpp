#include "base/block_cache.hpp"

namespace meshmq {

BlockCache::BlockCache() {
  // Reuse would hide a dangling message from the sanitizer.
#ifndef __SANITIZE_ADDRESS__
  here = this;
#endif
}

BlockCache::~BlockCache() {
  trim();
  here = nullptr;
}

void BlockCache::trim() {
  for (std::size_t index = 0; kept_bytes() != 0; ++index) {
    while (here->lists_[index] != nullptr) ::operator delete(here->take(index));
  }
}

}  // namespace meshmq
