#include "net/io/socket_batch.hpp"

#include <sys/socket.h>

#include <cerrno>
#include <cstring>
#include <utility>

#include "base/assert.hpp"

namespace meshmq::net {

namespace {

void make_alone(SocketCall& call) {
  const ssize_t size =
      call.sends ? ::send(call.fd, call.bytes.data(), call.bytes.size(), MSG_DONTWAIT | MSG_NOSIGNAL)
                 : ::recv(call.fd, call.bytes.data(), call.bytes.size(), MSG_DONTWAIT);
  call.result = size < 0 ? -errno : static_cast<int>(size);
}

}  // namespace

bool SocketBatch::has_ring() {
  if (std::exchange(wants_ring_, false)) ring_ = IoRing::open(calls_max);
  return ring_ != nullptr;
}

void SocketBatch::add_send(int fd, std::span<const iovec> parts) {
  char* const buffer = next_buffer();
  std::size_t size = 0;
  for (const iovec& part : parts) {
    MESHMQ_ASSERT(size + part.iov_len <= call_bytes_max, "the write is too large for a batch");
    std::memcpy(buffer + size, part.iov_base, part.iov_len);
    size += part.iov_len;
  }
  calls_.push_back({fd, true, {buffer, size}});
}

std::span<const SocketCall> SocketBatch::run() {
  std::swap(calls_, made_);
  calls_.clear();
  const std::size_t by_ring = made_.size() >= calls_min && has_ring() ? ring_->run(made_) : 0;
  for (SocketCall& call : std::span(made_).subspan(by_ring)) make_alone(call);
  return made_;
}

}  // namespace meshmq::net
