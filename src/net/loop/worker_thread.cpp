#include "net/loop/worker_thread.hpp"

#include <fmt/format.h>
#include <pthread.h>

#include <system_error>
#include <utility>

#include "base/block_cache.hpp"
#include "base/large_block_cache.hpp"
#include "net/io/clock.hpp"
#include "net/loop/forward_transport.hpp"
#include "net/loop/shared_thread.hpp"
#include "net/loop/worker_loop.hpp"
#include "os/thread.hpp"

namespace meshmq::net {
namespace {

Result<void> pin(std::thread& thread, unsigned cpu) {
  cpu_set_t set;
  CPU_ZERO(&set);
  CPU_SET(cpu, &set);
  const int error = pthread_setaffinity_np(thread.native_handle(), sizeof set, &set);
  if (error != 0)
    return fail(Errc::io, fmt::format("core {}: {}", cpu, std::generic_category().message(error)));
  return {};
}

}  // namespace

WorkerThread::WorkerThread(WorkerThreadOptions options, const SharedRouteTable& routes,
                           ControlMailbox& control, ForwardTransport& transport, Logger log)
    : sharing_(options.sharing),
      cpu_(options.cpu),
      log_(log),
      loop_(std::make_unique<WorkerLoop>(*this, std::move(options), routes, control, transport, log)) {}

WorkerThread::~WorkerThread() {
  stop();
}

Result<void> WorkerThread::start(std::span<WorkerThread* const> peers) {
  if (const int error = loop_->poller().error(); error != 0) {
    return fail(Errc::io, fmt::format("cannot create the event loop of worker {}: {}", index().value,
                                      std::generic_category().message(error)));
  }
  std::vector<WorkerLoop*> loops;
  for (WorkerThread* peer : peers) loops.push_back(peer->loop_.get());
  if (index().value == 0) shared_ = std::make_unique<SharedThread>(loops, sharing_);
  loop_->set_peers(std::move(loops));
  auto started = os::start_thread(fmt::format("worker-{}", index().value), [this] {
    const BlockCache blocks;
    const LargeBlockCache large_blocks;
    shared_ ? shared_->run() : loop_->run();
    loop_->clean_up();
  });
  if (!started) return tl::unexpected<Error>(std::move(started.error()));
  thread_ = std::move(*started);
  if (cpu_) {
    if (const auto pinned = pin(thread_, *cpu_); !pinned) {
      log_.warning("Cannot pin worker {} to a core: {}", index().value, pinned.error().message);
    }
  }
  return {};
}

void WorkerThread::stop() {
  if (!thread_.joinable()) return;
  loop_->stop();
  thread_.join();
}

broker::WorkerIndex WorkerThread::index() const {
  return loop_->index();
}
WorkerThreadStats WorkerThread::stats() const {
  return loop_->stats();
}
std::uint64_t WorkerThread::longest_step_us() const {
  return loop_->steps().longest_us(monotonic_us());
}
void WorkerThread::send(node::ToWorker message) {
  leave(std::move(message));
  wake();
}
void WorkerThread::leave(node::ToWorker message) {
  loop_->put(std::move(message));
}
void WorkerThread::wake() {
  loop_->ring();
}
void WorkerThread::post(Task task) {
  loop_->put(std::move(task));
}

// ---------------------------------------------------------------- forwarding links

void WorkerThread::forward_failed(cluster::Slot slot) {
  post([slot](WorkerScope& scope) { scope.worker().dial_failed(slot, scope.now()); });
}

void WorkerThread::forward_connected(cluster::Slot slot, std::unique_ptr<ForwardLink> link) {
  post([this, slot, link = std::move(link)](WorkerScope& scope) mutable {
    scope.worker().link_up(loop_->links().add(std::move(link)), slot, scope.now());
  });
}

void WorkerThread::forward_accepted(std::string origin, std::uint16_t origin_worker,
                                    std::unique_ptr<ForwardLink> link) {
  post([this, origin = std::move(origin), origin_worker, link = std::move(link)](WorkerScope& scope) mutable {
    scope.worker().link_accepted(loop_->links().add(std::move(link)), origin, origin_worker, scope.now());
  });
}

}  // namespace meshmq::net
