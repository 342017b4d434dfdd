#include "mqtt/testing/heap_counter.hpp"

#include <cstdlib>
#include <new>

namespace {
std::size_t count = 0;
}

// Out of line: where g++ sees only one half of a pair, it takes them for a mismatch.
[[gnu::noinline]] void* operator new(std::size_t size) {
  ++count;
  if (void* p = std::malloc(size)) return p;
  throw std::bad_alloc();
}
[[gnu::noinline]] void* operator new(std::size_t size, const std::nothrow_t&) noexcept {
  ++count;
  return std::malloc(size);
}
[[gnu::noinline]] void operator delete(void* p) noexcept {
  std::free(p);
}
[[gnu::noinline]] void operator delete(void* p, std::size_t) noexcept {
  std::free(p);
}

namespace meshmq::mqtt::testing {

std::size_t allocation_count() {
  return count;
}

}  // namespace meshmq::mqtt::testing
