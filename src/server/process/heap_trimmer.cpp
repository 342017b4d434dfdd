#include "server/process/heap_trimmer.hpp"

#include <malloc.h>

#include <algorithm>
#include <chrono>

#include "os/hash_memory.hpp"
#include "os/thread.hpp"
#include "server/system/system_load.hpp"

namespace meshmq::server {

namespace {

constexpr std::uint64_t trim_worth_bytes = std::uint64_t{16} << 20;
constexpr Duration trim_pause_min = std::chrono::seconds(3);
constexpr Duration small_heap_pause = std::chrono::seconds(10);
constexpr Duration trim_pause_max = std::chrono::minutes(1);
/// Trims in vain take a thousandth of the time.
constexpr int trim_pause_factor = 1000;

/// glibc merges all blocks of its fast bins at once, in whichever thread allocates next. After a listing of a
/// million rows that stops an event loop for 100 ms. The threads' caches still serve small blocks.
void disable_fast_bins() {
#ifdef __GLIBC__
  ::mallopt(M_MXFAST, 0);
#endif
}

/// malloc_trim() leaves the free end of a thread's heap alone. free() cuts that from a threshold on, which
/// glibc would raise to 64 MB after a peak.
void bound_free_ends() {
#ifdef __GLIBC__
  constexpr int free_end_bytes_max = 8 << 20;
  ::mallopt(M_TRIM_THRESHOLD, free_end_bytes_max);
  // The threshold of mmap stops adapting too, and every large payload would be mapped by itself.
  ::mallopt(M_MMAP_THRESHOLD, free_end_bytes_max / 2);
#endif
}

/// Returns the pause before the next one. mallinfo2() is not asked whether it pays: that walks more of the
/// heap, under the same locks.
Duration trim_heap() {
  const std::uint64_t before = read_memory_used();
  const auto began = std::chrono::steady_clock::now();
#ifdef __GLIBC__
  ::malloc_trim(0);
#endif
  if (before < trim_worth_bytes) return small_heap_pause;
  const auto took = std::chrono::duration_cast<Duration>(std::chrono::steady_clock::now() - began);
  return pause_after_trim(took, before - std::min(before, read_memory_used()));
}

}  // namespace

Duration pause_after_trim(Duration took, std::uint64_t returned_bytes) {
  if (returned_bytes >= trim_worth_bytes) return trim_pause_min;
  return std::clamp(took * trim_pause_factor, trim_pause_min, trim_pause_max);
}

HeapTrimmer::HeapTrimmer()
    : thread_(os::start_required_thread("heap-trimmer", [stopped = stop_.get_future().share()] {
        Duration wait = trim_pause_min;
        while (stopped.wait_for(std::min(wait, trim_pause_min)) == std::future_status::timeout) {
          os::HashMemory::of_process().trim();
          wait = wait > trim_pause_min ? wait - trim_pause_min : trim_heap();
        }
      })) {
  bound_free_ends();
  disable_fast_bins();
}

HeapTrimmer::~HeapTrimmer() {
  stop_.set_value();
  thread_.join();
}

}  // namespace meshmq::server
