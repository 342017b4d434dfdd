#pragma once
// The working memory of Argon2id, which is reused during a burst of logins.

#include <sys/mman.h>

#include <cstddef>
#include <cstring>
#include <mutex>
#include <vector>

namespace meshmq::os {

/// Limit: as many blocks as were in use at once. Thread rule: any.
class HashMemory {
 public:
  /// Never destroyed, because a thread may be hashing when the process exits.
  static HashMemory& of_process() {
    static HashMemory* const memory = new HashMemory();
    return *memory;
  }

  /// Returns zeroed memory, or MAP_FAILED.
  void* take(std::size_t bytes) {
    if (const Block idle = take_idle(); idle.start != nullptr) {
      if (idle.bytes == bytes) return idle.start;
      ::munmap(idle.start, idle.bytes);
    }
    void* start = ::mmap(nullptr, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (start != MAP_FAILED) ::madvise(start, bytes, MADV_HUGEPAGE);
    return start;
  }
  void give_back(void* start, std::size_t bytes) {
    // The content would let a reader of the memory test passwords quickly.
    ::explicit_bzero(start, bytes);
    const std::lock_guard lock(mutex_);
    idle_.push_back({start, bytes});
  }
  /// Returns the blocks that are not in use to the kernel.
  void trim() {
    for (Block idle = take_idle(); idle.start != nullptr; idle = take_idle())
      ::munmap(idle.start, idle.bytes);
  }

 private:
  struct Block {
    void* start = nullptr;
    std::size_t bytes = 0;
  };

  Block take_idle() {
    const std::lock_guard lock(mutex_);
    if (idle_.empty()) return {};
    const Block last = idle_.back();
    idle_.pop_back();
    return last;
  }

  std::mutex mutex_;
  std::vector<Block> idle_;
};

}  // namespace meshmq::os
