// A tenth of a run's time would go to malloc. The simulator has one thread, so free lists need no more than
// a few instructions. Builds with a sanitizer leave this file out.

#include <array>
#include <cstddef>
#include <cstdlib>
#include <new>

namespace {

/// Precedes each allocation.
struct alignas(std::max_align_t) BlockHeader {
  std::size_t units;  ///< of the size of a header, without this one
  BlockHeader* next_free;
};

/// By the number of units. Larger blocks go back to malloc.
std::array<BlockHeader*, 128> free_blocks{};

}  // namespace

[[gnu::noinline]] void* operator new(std::size_t bytes) {
  const std::size_t units = bytes / sizeof(BlockHeader) + 1;
  BlockHeader* block = units < free_blocks.size() ? free_blocks[units] : nullptr;
  if (block != nullptr) {
    free_blocks[units] = block->next_free;
    return block + 1;
  }
  block = static_cast<BlockHeader*>(::reallocarray(nullptr, units + 1, sizeof(BlockHeader)));
  if (block == nullptr) throw std::bad_alloc();
  block->units = units;
  return block + 1;
}

[[gnu::noinline]] void operator delete(void* memory) noexcept {
  if (memory == nullptr) return;
  BlockHeader* block = static_cast<BlockHeader*>(memory) - 1;
  if (block->units >= free_blocks.size()) return std::free(block);
  block->next_free = free_blocks[block->units];
  free_blocks[block->units] = block;
}

[[gnu::noinline]] void operator delete(void* memory, std::size_t) noexcept {
  operator delete(memory);
}
