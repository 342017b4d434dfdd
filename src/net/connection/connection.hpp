#pragma once
// One client's socket on one worker's loop.

#include <cstdint>
#include <memory>
#include <string_view>
#include <utility>

#include "base/byte_buffer.hpp"
#include "base/time.hpp"
#include "broker/contract/ports.hpp"
#include "broker/contract/reports/traffic.hpp"
#include "net/connection/listener_ledger.hpp"
#include "net/connection/output_queue.hpp"
#include "net/io/poller.hpp"
#include "net/io/unique_fd.hpp"
#include "net/stages/stage.hpp"

namespace meshmq::net {

/// Only a pointer while empty, because most connections never hold input. Thread rule: its worker.
class Unread {
 public:
  bool empty() const { return bytes_ == nullptr; }
  /// Borrowed until the next change.
  std::string_view bytes() const { return bytes_ ? bytes_->bytes() : std::string_view(); }
  /// The buffer; must not be called while empty().
  ByteBuffer& buffer() { return *bytes_; }
  /// Replaces the content with `bytes`, which may be a part of it. Empty content frees the memory, as does
  /// shrinking after a large packet.
  void assign(std::string_view bytes) {
    if (bytes.empty()) return clear();
    auto fresh = std::make_unique<ByteBuffer>();
    fresh->append(bytes);
    bytes_ = std::move(fresh);
  }
  void clear() { bytes_ = nullptr; }

 private:
  std::unique_ptr<ByteBuffer> bytes_;
};

/// State of one connection; ConnectionTable does all the work.
///
///     (opening -->) open --close()--> closing --written--> draining --peer closed, or linger is over--> dead
///                     \                                                                                /
///                      `--peer closed or failed--> gone ----------------------------------------------'
///
/// A dead one is freed when no list names it any more.
/// The broker knows it (`known`) from open until Broker::closed(); one with a stage begins as opening,
/// unknown until the handshake is over. An idle one holds no buffers.
struct Connection {
  enum class State : std::uint8_t {
    opening,  ///< a stage shakes hands, until `deadline`
    open,
    closing,   ///< the broker has called close(); queued output is still written
    gone,      ///< the peer has closed; queued output gets one attempt
    moving,    ///< to its home worker, as soon as the broker has returned
    draining,  ///< our side is shut down; what the peer still sends is thrown away, so that it can read our
               ///< last words
    dead,      ///< closed
  };

  Connection(UniqueFd fd, broker::ConnId conn, ListenerLedgerPtr listener)
      : ledger(std::move(listener)), socket(std::move(fd)), id(conn) {}

  OutputQueue output;
  Unread unread;  ///< the beginning of a packet, or what came in before reading was paused
  std::unique_ptr<Transport> transport;  ///< nullptr: plain TCP
  ListenerLedgerPtr ledger;
  broker::SocketTraffic traffic{};
  TimePoint deadline{};  ///< of opening, draining, or a write that makes no progress; see `timed`
  UniqueFd socket;
  broker::ConnId id;
  std::uint16_t home : 15 = 0;      ///< WorkerIndex, while it is moving
  bool writing_paused : 1 = false;  ///< not written, by order of the broker
  State state : 3 = State::open;
  std::uint8_t cause : 5 = 0;    ///< ShutdownCause, once it is not open any more
  bool reading : 1 = false;      ///< waits for input
  bool writing : 1 = false;      ///< waits for room: the kernel's buffer is full
  bool paused : 1 = false;       ///< by the broker
  bool dirty : 1 = false;        ///< is in the list of connections to flush
  bool behind : 1 = false;       ///< is in the backlog of a wide fan-out
  bool timed : 1 = false;        ///< is in the list of those with a deadline
  bool pressed : 1 = false;      ///< output was above half the limit; the broker waits for drained()
  bool known : 1 = false;        ///< to the broker
  bool choked : 1 = false;       ///< not read, because it does not read its stage's responses
  bool bulky : 1 = false;        ///< its last read was too large for a batch
  bool reads_ahead : 1 = false;  ///< instead of `paused`: its input collects in `unread`
  Readiness watched{};           ///< at least what it waits for
};
static_assert(ShutdownCause::count <= 32, "Connection::cause holds five bits");
// Every idle connection pays for a larger one.
static_assert(sizeof(Connection) <= 104);

}  // namespace meshmq::net
