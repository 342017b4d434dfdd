#pragma once
// An io_uring that makes many reads and writes of sockets in one system call.

#include <linux/io_uring.h>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>

#include "net/io/unique_fd.hpp"

namespace meshmq::net {

/// A recv() or send() that does not wait.
struct SocketCall {
  int fd = -1;
  bool sends = false;
  std::span<char> bytes;
  int result = 0;  ///< bytes, or minus the errno
};

/// Nothing stays in the ring: each call has its result when run() returns, so buffers and sockets are as free
/// as after a plain call. Thread rule: one thread at a time.
class IoRing {
 public:
  /// nullptr: the kernel is older than 5.18, or does not allow it.
  static std::unique_ptr<IoRing> open(std::size_t calls_max);

  /// Returns how many calls it has made, from the front. The kernel may lack memory for the others.
  std::size_t run(std::span<SocketCall> calls);

 private:
  struct Unmap {
    std::size_t bytes;
    void operator()(char* memory) const;
  };
  using Mapping = std::unique_ptr<char, Unmap>;

  Mapping map(std::size_t bytes, std::uint64_t offset) const;
  template <class T>
  T* in_rings(std::uint32_t offset) const {
    return reinterpret_cast<T*>(rings_.get() + offset);
  }
  std::size_t enter(std::size_t submitted, std::size_t awaited) const;
  std::size_t take_results(std::span<SocketCall> calls);

  UniqueFd fd_;
  io_uring_params layout_{};
  Mapping rings_{nullptr, {}};
  Mapping entries_{nullptr, {}};
  std::uint32_t tail_ = 0;
};

}  // namespace meshmq::net
