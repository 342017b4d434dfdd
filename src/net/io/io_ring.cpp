#include "net/io/io_ring.hpp"

#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <numeric>

namespace meshmq::net {

namespace {

io_uring_sqe entry_for(const SocketCall& call, std::size_t index) {
  io_uring_sqe entry{};
  entry.opcode = call.sends ? IORING_OP_SEND : IORING_OP_RECV;
  entry.fd = call.fd;
  entry.addr = reinterpret_cast<std::uintptr_t>(call.bytes.data());
  entry.len = static_cast<std::uint32_t>(call.bytes.size());
  entry.msg_flags = MSG_DONTWAIT | MSG_NOSIGNAL;
  entry.user_data = index;
  return entry;
}

}  // namespace

void IoRing::Unmap::operator()(char* memory) const {
  ::munmap(memory, bytes);
}

IoRing::Mapping IoRing::map(std::size_t bytes, std::uint64_t offset) const {
  void* memory =
      ::mmap(nullptr, bytes, PROT_READ | PROT_WRITE, MAP_SHARED, fd_.get(), static_cast<off_t>(offset));
  return {memory == MAP_FAILED ? nullptr : static_cast<char*>(memory), {bytes}};
}

std::unique_ptr<IoRing> IoRing::open(std::size_t calls_max) {
  auto ring = std::make_unique<IoRing>();
  io_uring_params& layout = ring->layout_;
  layout.flags = IORING_SETUP_SUBMIT_ALL;
  ring->fd_ = UniqueFd(static_cast<int>(::syscall(SYS_io_uring_setup, calls_max, &layout)));
  if (!ring->fd_ || (layout.features & IORING_FEAT_SINGLE_MMAP) == 0) return nullptr;
  ring->rings_ = ring->map(std::max(layout.sq_off.array + layout.sq_entries * sizeof(std::uint32_t),
                                    layout.cq_off.cqes + layout.cq_entries * sizeof(io_uring_cqe)),
                           IORING_OFF_SQ_RING);
  ring->entries_ = ring->map(layout.sq_entries * sizeof(io_uring_sqe), IORING_OFF_SQES);
  if (!ring->rings_ || !ring->entries_) return nullptr;
  auto* order = ring->in_rings<std::uint32_t>(layout.sq_off.array);
  std::iota(order, order + layout.sq_entries, 0U);
  return ring;
}

std::size_t IoRing::enter(std::size_t submitted, std::size_t awaited) const {
  const long taken =
      ::syscall(SYS_io_uring_enter, fd_.get(), submitted, awaited, IORING_ENTER_GETEVENTS, nullptr, 0UL);
  return static_cast<std::size_t>(std::max(taken, 0L));
}

std::size_t IoRing::run(std::span<SocketCall> calls) {
  auto* entries = reinterpret_cast<io_uring_sqe*>(entries_.get());
  for (std::size_t i = 0; i < calls.size(); ++i)
    entries[(tail_ + i) & (layout_.sq_entries - 1)] = entry_for(calls[i], i);
  const std::atomic_ref tail(*in_rings<std::uint32_t>(layout_.sq_off.tail));
  tail.store(tail_ + static_cast<std::uint32_t>(calls.size()), std::memory_order_release);
  const std::size_t made = enter(calls.size(), calls.size());
  // Entries that the kernel has not taken are withdrawn.
  tail_ += static_cast<std::uint32_t>(made);
  tail.store(tail_, std::memory_order_release);
  for (std::size_t done = take_results(calls); done < made; done += take_results(calls))
    enter(0, made - done);
  return made;
}

std::size_t IoRing::take_results(std::span<SocketCall> calls) {
  const std::atomic_ref head(*in_rings<std::uint32_t>(layout_.cq_off.head));
  const std::uint32_t first = head.load(std::memory_order_relaxed);
  const std::uint32_t end =
      std::atomic_ref(*in_rings<std::uint32_t>(layout_.cq_off.tail)).load(std::memory_order_acquire);
  for (std::uint32_t at = first; at != end; ++at) {
    const io_uring_cqe& result = in_rings<io_uring_cqe>(layout_.cq_off.cqes)[at & (layout_.cq_entries - 1)];
    calls[result.user_data].result = result.res;
  }
  head.store(end, std::memory_order_release);
  return end - first;
}

}  // namespace meshmq::net
