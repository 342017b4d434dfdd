#pragma once
// Returns memory to the system after a peak.

#include <cstdint>
#include <future>
#include <thread>

#include "base/time.hpp"

namespace meshmq::server {

/// The pause behind a trim that `took` so long and gave `returned_bytes` back. A trim locks one thread's heap
/// after the other, so one that is costly and brings nothing is repeated rarely.
Duration pause_after_trim(Duration took, std::uint64_t returned_bytes);

/// HeapTrimmer returns free pages from a thread of its own, as long as it lives. glibc keeps those that lie
/// below a used one, and node.memory_mark counts them: without it a node refuses work long after a peak.
class HeapTrimmer {
 public:
  HeapTrimmer();
  HeapTrimmer(const HeapTrimmer&) = delete;
  HeapTrimmer& operator=(const HeapTrimmer&) = delete;
  ~HeapTrimmer();

 private:
  std::promise<void> stop_;
  std::thread thread_;
};

}  // namespace meshmq::server
