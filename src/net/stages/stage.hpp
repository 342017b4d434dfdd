#pragma once
// What stands between a socket's bytes and MQTT's bytes: TLS, WebSocket, the header of the PROXY protocol.
//
// How to plug one in: derive from Stage, give ListenerOptions::make_stage a function that makes one for each
// accepted connection, and set ListenerOptions::handshake_timeout. Stages are stacked by StagePair, the one
// next to the socket first: StagePair(proxy, StagePair(tls, websocket)). Plain TCP has none: make_stage stays
// empty.

#include <sys/uio.h>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "broker/contract/ports/peer.hpp"

namespace meshmq::net {

/// What the stages have learned about the client. Each sets only its own fields.
using PeerFacts = broker::Peer;

enum class StageStatus : std::uint8_t {
  handshake,  ///< nothing plain can flow yet: the broker does not know the connection
  ready,      ///< plain bytes flow in both directions
  left,       ///< only a prefix (PROXY): drop the stage; the remaining bytes are for the next
  closed,     ///< the client has closed this protocol layer
  failed,     ///< error() says why; `down` may hold final bytes, which are still sent
};

/// Both are shared by all connections of a worker and only appended to.
struct StageIo {
  /// A stage stops taking input when it has put so much into `up` (more only to finish what it has begun): a
  /// few bytes that inflate to many must not fill the memory. It is called again at once, perhaps without new
  /// bytes.
  static constexpr std::size_t up_bytes_max = 64 * 1024;

  std::string& up;    ///< plain bytes for the layer above
  std::string& down;  ///< bytes for the socket
};

/// One layer of one connection; pure: bytes in, bytes out, no clock. Invariants: an idle one holds no
/// buffers; a limit of its own bounds what an unfinished handshake or frame may hold. Thread rule: used by
/// one worker at a time; goes to another worker together with its connection.
class Stage {
 public:
  Stage() = default;
  Stage(const Stage&) = delete;
  Stage& operator=(const Stage&) = delete;
  virtual ~Stage() = default;

  /// Bytes from the socket. Removes from the front of `bytes` what it has used: all, unless `up` is full or
  /// the status is other than handshake and ready. Must put up with no bytes at all. After closed or failed
  /// it answers the same again.
  virtual StageStatus receive(std::string_view& bytes, StageIo& io) = 0;
  /// Encodes all of `plain` (at most 64 KiB) into `down`. Valid while ready; after closed it may drop them.
  /// Returns false on failure.
  virtual bool send(std::span<const iovec> plain, std::string& down) = 0;
  /// Writes the closing bytes. Called once after the last send(), but not after a failure.
  virtual void close(std::string& down) = 0;
  /// Whether an expensive handshake has yet to begin, which a client cannot complete after closing.
  virtual bool awaits_key_exchange() const { return false; }
  /// Called once, when the handshake is over.
  virtual void describe(PeerFacts& peer) const = 0;
  /// Why it failed, for the operator: `TLS: no shared cipher`.
  virtual std::string error() const = 0;
};

using StageFactory = std::function<std::unique_ptr<Stage>()>;

/// What a connection has besides a socket, if it is (or began as) more than plain TCP.
struct Transport {
  explicit Transport(std::unique_ptr<Stage> first) : stage(std::move(first)) {}

  std::unique_ptr<Stage> stage;  ///< nullptr once it has left: plain from then on
  std::string unfed;             ///< from the socket, not taken by the stage because reading was paused
  std::string unsent;            ///< for the socket, not taken by the kernel; 80 KiB or so at most
  PeerFacts peer;
  bool ready = false;  ///< the broker knows the connection
  bool close_sent = false;
};

}  // namespace meshmq::net
