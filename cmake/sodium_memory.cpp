// What libsodium calls instead of mmap and munmap; see Sodium.cmake.

#include <sodium/core.h>

#include "os/hash_memory.hpp"

namespace {

/// Chooses the vector instructions. If this fails, the portable code computes the same hashes.
[[maybe_unused]] const int sodium_status = sodium_init();

}  // namespace

extern "C" void* meshmq_sodium_map(void*, std::size_t bytes, int, int, int, off_t) {
  return meshmq::os::HashMemory::of_process().take(bytes);
}

extern "C" int meshmq_sodium_unmap(void* block, std::size_t bytes) {
  meshmq::os::HashMemory::of_process().give_back(block, bytes);
  return 0;
}
