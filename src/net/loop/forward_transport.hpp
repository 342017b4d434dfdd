#pragma once
// The interface through which net gets the sockets of forwarding links. The server connects it to mesh.

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>

#include "base/gathered.hpp"
#include "base/time.hpp"
#include "cluster/routing/slot.hpp"

namespace meshmq::net {

class WorkerThread;

/// One open forwarding connection, after its handshake. No call blocks; destroying it closes it. Thread rule:
/// its worker, which watches descriptor().
class ForwardLink {
 public:
  /// Takes one frame, whole; borrowed for the call.
  using Receiver = std::function<void(std::string_view frame)>;

  virtual ~ForwardLink() = default;
  virtual int descriptor() const = 0;
  virtual bool broken() const = 0;
  /// Bytes that wait for write().
  virtual std::size_t queued() const = 0;

  virtual void read(Now now, const Receiver& receiver) = 0;
  /// Writes one frame, and queues what the kernel does not take.
  virtual void send(Gathered frame, Now now) = 0;
  virtual void write() = 0;
  /// Returns how often it wants to be called.
  virtual Duration tick(Now now) = 0;
};

/// The way to other nodes. Called on worker threads; must not block.
class ForwardTransport {
 public:
  virtual ~ForwardTransport() = default;
  /// Opens a forwarding connection for this worker. Answered, from any thread, by
  /// WorkerThread::forward_connected() or WorkerThread::forward_failed() with the same slot.
  virtual void dial(WorkerThread& worker, cluster::Slot slot, const std::string& node) = 0;
};

}  // namespace meshmq::net
