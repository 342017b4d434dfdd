#pragma once
// Figures of all worker threads, which any thread may read.

#include <cstdint>
#include <vector>

#include "net/loop/worker_thread.hpp"

namespace meshmq::server {

inline std::vector<std::uint64_t> turns_of(const std::vector<net::WorkerThread*>& workers) {
  std::vector<std::uint64_t> result;
  result.reserve(workers.size());
  for (const net::WorkerThread* worker : workers) result.push_back(worker->stats().turns);
  return result;
}

inline std::size_t connections_of(const std::vector<net::WorkerThread*>& workers) {
  std::size_t sum = 0;
  for (const net::WorkerThread* worker : workers) sum += worker->stats().connections;
  return sum;
}

}  // namespace meshmq::server
