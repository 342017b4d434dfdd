#pragma once
// A forwarding connection of a worker: the socket that dial_forward() or forward_accepted() handed over.

#include <sys/uio.h>

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "base/byte_buffer.hpp"
#include "base/gathered.hpp"
#include "base/time.hpp"
#include "erldist/frame.hpp"
#include "mesh/mesh.hpp"

namespace meshmq::mesh {

/// Frames are REG_SENDs of one binary to `meshmq_forward`. The socket never blocks and has no loop of its
/// own: its owner watches descriptor(). Thread rule: one owner.
class ForwardSocket {
 public:
  /// Takes one frame, whole; borrowed for the call.
  using Receiver = std::function<void(std::string_view payload)>;
  struct Options {
    std::string node;  ///< this one
    Duration tick_time = std::chrono::seconds(8);
    std::size_t frame_bytes_max = 128 * 1024 * 1024;
  };

  ForwardSocket(AdoptedSocket socket, const Options& options, Now now);

  int descriptor() const { return socket_.fd; }
  /// Whether the peer has closed, timed out or sent invalid bytes.
  bool broken() const { return broken_; }
  /// Bytes that wait for write().
  std::size_t queued() const { return queued_.size() - written_; }

  void read(Now now, const Receiver& receiver);
  /// Writes at once, from where the payload lies; only what the kernel does not take is copied.
  void send(Gathered payload, Now now);
  void write();
  /// Returns how often it wants to be called.
  Duration tick(Now now);

 private:
  void handle_input(const Receiver& receiver);
  void decrypt(std::string_view bytes, const Receiver& receiver);
  void handle(std::string_view bytes, const Receiver& receiver);
  void put(std::string_view head, Gathered payload, Now now);
  void encrypt(std::string_view head, Gathered payload);
  std::size_t transmit(std::string_view head, Gathered payload);

  AdoptedSocket socket_;
  Duration tick_time_;
  erldist::BinarySender sender_;
  erldist::BinaryReceiver binaries_;
  erldist::FrameReader reader_;
  erldist::TickTimer ticks_;
  ByteBuffer input_;          ///< a frame stays here until it is whole
  std::vector<iovec> parts_;  ///< scratch
  std::string head_;          ///< scratch
  std::string queued_;        ///< as the socket takes it: encrypted where there is TLS
  std::size_t written_ = 0;
  bool broken_ = false;
};

}  // namespace meshmq::mesh
