#pragma once
// All client connections of one worker: bytes in, packets out.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/log.hpp"
#include "base/time.hpp"
#include "broker/broker.hpp"
#include "broker/contract/ports.hpp"
#include "net/connection/connection.hpp"
#include "net/connection/handshake_shedding.hpp"
#include "net/connection/listener_ledger.hpp"
#include "net/connection/output_queue.hpp"
#include "net/connection/turn_reads.hpp"
#include "net/io/counter.hpp"
#include "net/io/socket_batch.hpp"
#include "net/io/unique_fd.hpp"
#include "net/stages/stage.hpp"

namespace meshmq::net {

/// A connection being handed to a worker: the socket and the unprocessed input.
struct MovedConnection {
  UniqueFd fd;
  std::string peername;
  std::string unread;
  ListenerLedgerPtr ledger;
  std::unique_ptr<Transport> transport = nullptr;  ///< nullptr: plain TCP
  broker::SocketTraffic traffic{};
};

/// What the table needs of its loop.
class ConnectionHost {
 public:
  /// The time of this turn; begins the turn if it has not begun.
  virtual Now turn() = 0;
  virtual broker::Broker& broker() = 0;
  virtual void hand_over(broker::WorkerIndex home, MovedConnection connection) = 0;

 protected:
  ~ConnectionHost() = default;
};

struct ConnectionCounters {
  Counter connections;
  Counter bytes_received;
  Counter bytes_sent;
  Counter receive_calls;
  Counter send_calls;
  Counter packets_sent;
};

/// Reads when a socket is readable, into one buffer for all; queues what the broker sends and writes it at
/// the end of the turn, one gathered call per connection. A wide fan-out is written over several turns. A
/// write wait is armed only when the kernel takes no more. Invariant: the broker is never called from within
/// a call of Output. Thread rule: its worker. Limits: `Config::output_bytes_max` is kept by the broker; a
/// closed connection goes after `linger` at the latest.
class ConnectionTable final : public broker::Output {
 public:
  struct Options {
    std::size_t output_bytes_max;
    Duration linger;
    bool io_uring;
  };

  ConnectionTable(Poller& poller, ConnectionHost& host, const Options& options, Logger log);
  ~ConnectionTable() override;

  /// A non-blocking socket, from a listener or from another worker, counted in its ledger.
  void adopt(MovedConnection connection);

  /// Reads the readable connections that wait for a batch. Call it after the poller's events.
  void read_gathered();

  /// Resumes paused connections, writes queued output and closes finished connections. Each of these calls
  /// the broker, which may queue more; returns whether it was called.
  bool flush();
  /// Whether flush() has something to do.
  bool dirty() const { return !dirty_.empty() || !resumed_.empty() || !backlog_.empty(); }
  /// The number of connections that the next flush() resumes.
  std::size_t resumed() const { return resumed_.size(); }
  std::size_t turn_read() const { return turn_read_; }
  const TurnReads& turn_reads() const { return turn_reads_; }
  /// Whether this event-loop iteration has used its share of work.
  bool turn_is_full() const { return turn_read_ >= turn_read_max || write_is_due(); }
  /// The estimated total time of the key exchanges of all connections adopted so far.
  std::uint64_t adopted_key_exchanges_us() const { return adopted_key_exchanges_us_; }
  /// Whether any connection was read, written or closed in this iteration.
  bool has_worked() const { return turn_read_ > 0 || turn_flushed_; }
  /// Whether this iteration has served only the connection that was served last before it.
  bool has_served_one() const { return !turn_switched_; }
  void begin_turn() {
    turn_switched_ = false;
    turn_flushed_ = false;
    turn_read_ = 0;
    turn_reads_ = {};
    turn_refilled_ = 0;
    // Output from the last flush goes first: an iteration that begins full would read no connection.
    if (write_is_due()) write_all_dirty();
    if (!backlog_.empty()) take_backlog(turn_fan_out_max);
  }
  void tick(Now now);
  /// Disconnects all clients of one listener.
  void end_all(const ListenerLedger& ledger);
  /// Closes all connections without notifying the broker.
  void close_all();

  const ConnectionCounters& counters() const { return counters_; }

  // --- broker::Output
  std::size_t send(broker::ConnId conn, const broker::FramePtr& frame, mqtt::PacketId packet_id) override;
  std::size_t send_small(broker::ConnId conn, std::string_view packet) override;
  void close(broker::ConnId conn, broker::CloseReason reason) override;
  void pause_reading(broker::ConnId conn) override;
  void resume_reading(broker::ConnId conn) override;
  void read_ahead(broker::ConnId conn) override;
  void pause_writing(broker::ConnId conn) override { at(conn).writing_paused = true; }
  void resume_writing(broker::ConnId conn) override;
  void move(broker::ConnId conn, broker::WorkerIndex home) override;
  broker::SocketTraffic traffic(broker::ConnId conn) const override;

 private:
  using State = Connection::State;

  static constexpr std::size_t turn_read_max = 256 * 1024;
  /// Output that the broker generates in one iteration for drained connections; the others wait.
  static constexpr std::size_t turn_refill_max = 256 * 1024;
  /// Receivers of one message that a turn writes to. Other clients are served meanwhile, and the next
  /// messages share the system calls of those who still wait.
  static constexpr std::size_t turn_fan_out_max = 64;
  static constexpr std::size_t input_bytes_max = 64 * 1024;
  /// Reading ahead stops once a connection has this much unread input.
  static constexpr std::size_t ahead_bytes_max = 4 * 1024;
  /// Headroom before the input, for a partial packet left by an earlier read.
  static constexpr std::size_t carried_bytes_max = 32 * 1024;
  /// Handed to the broker at a time, so that what it makes of them can be written before there is too much of
  /// it.
  static constexpr std::size_t slice_bytes = 8 * 1024;
  /// Queued for all connections together since all was written; more is written before the rest of the input
  /// is handled.
  static constexpr std::size_t queued_bytes_max = 4 * 1024 * 1024;

  /// Input of one turn may not fill a client's share of output; only the client itself may, by taking too
  /// little.
  bool write_is_due() const { return queued_bytes_ >= queued_bytes_max || pressed_; }
  void note_served(const Connection& c) { turn_switched_ |= std::exchange(served_last_, c.id) != c.id; }
  std::size_t queued(Connection& c, std::size_t bytes, bool may_wait);

  // --- life (connection_table.cpp)
  Connection& open(UniqueFd fd, ListenerLedgerPtr ledger);
  void introduce(Connection& c, broker::Peer&& peer);
  void finish(Connection& c);
  void start_draining(Connection& c);
  void bury(Connection& c);
  void hand_over(Connection& c, std::string_view unread);
  void reap();
  void refill(Connection& c);
  void check_deadline(Connection& c);
  Connection& at(broker::ConnId conn) const;
  void mark_dirty(Connection& c);
  void mark_behind(Connection& c);
  void take_backlog(std::size_t count);
  void set_deadline(Connection& c, Duration from_now);

  // --- bytes
  void wait_readable(Connection& c);
  void wait_writable(Connection& c);
  void watch(Connection& c);
  void on_ready(std::uint32_t id, Readiness ready);
  void on_readable(Connection& c);
  bool count_read(Connection& c, ssize_t result);
  void end_input(Connection& c, std::uint8_t cause);
  void on_writable(Connection& c);
  static std::string_view behind_unread(Connection& c, char* input, std::size_t size);
  void receive(Connection& c, std::string_view bytes);
  std::size_t handle(Connection& c, std::string_view bytes);
  bool resume_paused();
  void throw_away_input(Connection& c);
  void write(Connection& c);
  bool write_once(Connection& c);
  bool consume_output(Connection& c, ssize_t written, std::size_t offered);
  ssize_t transmit(Connection& c, const iovec* parts, std::size_t count);
  ssize_t count_write(Connection& c, ssize_t result);
  void await_room(Connection& c, bool progress);
  void drop_output(Connection& c);
  void write_all_dirty();

  // --- small reads and writes of many connections
  void read_soon(Connection& c);
  void take_read(Connection& c, const SocketCall& read);
  void write_together(std::span<Connection* const> connections);
  void write_batch();

  // --- bytes of connections with a stage (connection_stage.cpp)
  void feed(Connection& c, std::string_view bytes);
  StageStatus feed_once(Connection& c, std::string_view& bytes);
  bool sheds_handshake(Connection& c);
  StageStatus continue_handshake(Stage& stage, std::string_view& bytes, StageIo& io);
  void feed_rest(Connection& c);
  void fail_stage(Connection& c, const std::string& why);
  void write_staged(Connection& c);
  bool write_unsent(Connection& c);
  bool wrap_once(Connection& c);
  bool send_down(Connection& c);
  static bool takes_input(const Connection& c) {
    return !c.choked && ((c.state == State::open && !c.paused) || c.state == State::opening);
  }
  static bool all_written(const Connection& c);

  Poller::Watcher watcher_;
  ConnectionHost& host_;
  const std::size_t pressure_bytes_;  ///< half of the limit
  const Duration linger_;
  Logger log_;

  std::vector<std::unique_ptr<Connection>> connections_;  ///< by ConnId
  std::vector<std::uint32_t> free_ids_;
  std::vector<Connection*> dirty_;
  std::vector<Connection*> flushing_;
  std::deque<Connection*> backlog_;
  std::vector<broker::ConnId> resumed_;
  std::vector<Connection*> timed_;
  std::vector<Connection*> dead_;
  std::vector<broker::ConnId> readable_;
  std::vector<Connection*> batched_;  ///< one for each call of batch_
  SocketBatch batch_;
  HandshakeShedding shedding_;
  std::uint64_t key_exchange_us_ = 0;  ///< a moving average
  std::uint64_t adopted_key_exchanges_us_ = 0;

  std::unique_ptr<char[]> input_ = std::make_unique<char[]>(carried_bytes_max + input_bytes_max);
  OutputPool pool_;
  Gather gather_;
  std::string adopted_name_;  ///< within adopt(): spares a connection that moves a system call
  std::string up_;            ///< StageIo
  std::string down_;          ///< StageIo
  std::size_t known_ = 0;     ///< connections that the broker knows
  std::size_t turn_read_ = 0;
  TurnReads turn_reads_;
  std::size_t turn_refilled_ = 0;
  std::size_t queued_bytes_ = 0;
  bool turn_flushed_ = false;
  bool turn_switched_ = false;
  broker::ConnId served_last_;
  bool pressed_ = false;  ///< something `pressed` has not been tried to write yet
  ConnectionCounters counters_;
};

}  // namespace meshmq::net
