#pragma once
// Small reads or writes of several sockets, made together.

#include <sys/uio.h>

#include <cstddef>
#include <memory>
#include <span>
#include <vector>

#include "net/io/io_ring.hpp"

namespace meshmq::net {

/// A system call costs its way into the kernel, and the code behind it finds the processor's caches cold. A
/// batch pays the second once, and with an io_uring the first too. Thread rule: one thread at a time.
class SocketBatch {
 public:
  static constexpr std::size_t calls_max = 32;
  /// Fewer calls gain nothing by a batch.
  static constexpr std::size_t calls_min = 4;
  static constexpr std::size_t call_bytes_max = 4096;

  explicit SocketBatch(bool io_uring) : wants_ring_(io_uring) {}

  /// Whether an io_uring is available; the first call opens it. Closing a ring interrupts the system calls of
  /// each thread that has used it, so the thread that only constructs a worker must not call this.
  bool has_ring();
  bool full() const { return calls_.size() == calls_max; }
  void add_receive(int fd) { calls_.push_back({fd, false, {next_buffer(), call_bytes_max}}); }
  /// The parts are copied, and have `call_bytes_max` at most.
  void add_send(int fd, std::span<const iovec> parts);
  /// Returns the calls with their results, in the order of adding. They last until the next one is added.
  std::span<const SocketCall> run();

 private:
  /// Buffers begin at different places of a page, and so in different sets of the cache.
  static constexpr std::size_t buffer_distance = call_bytes_max + 192;

  char* next_buffer() { return buffers_.get() + calls_.size() * buffer_distance; }

  bool wants_ring_;
  std::unique_ptr<IoRing> ring_;
  std::unique_ptr<char[]> buffers_ = std::make_unique_for_overwrite<char[]>(calls_max * buffer_distance);
  std::vector<SocketCall> calls_;
  std::vector<SocketCall> made_;
};

}  // namespace meshmq::net
