// Routes the small allocations of the meshmq program through the thread's BlockCache.
//
// Beyond seven blocks of a size, glibc reuses the one that has been free longest. In the heap of a node with
// a million routes, each temporary string or vector would cost several cache misses.

#include <cstdlib>
#include <new>

#include "base/block_cache.hpp"

void* operator new(std::size_t bytes) {
  void* block = meshmq::BlockCache::reuse(bytes);
  if (block == nullptr) block = std::malloc(meshmq::BlockCache::capacity_for(bytes));
  if (block == nullptr) throw std::bad_alloc();
  return block;
}

void operator delete(void* block) noexcept {
  std::free(block);
}

void operator delete(void* block, std::size_t bytes) noexcept {
  if (block != nullptr && !meshmq::BlockCache::keep(block, bytes)) std::free(block);
}
