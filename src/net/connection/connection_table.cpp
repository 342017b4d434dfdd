#include "net/connection/connection_table.hpp"

#include <sys/socket.h>

#include <algorithm>
#include <utility>

#include "base/assert.hpp"
#include "net/io/socket_address.hpp"

namespace meshmq::net {

ConnectionTable::ConnectionTable(Poller& poller, ConnectionHost& host, const Options& options, Logger log)
    : watcher_(poller, [this](std::uint32_t id, Readiness ready) { on_ready(id, ready); }),
      host_(host),
      pressure_bytes_(options.output_bytes_max / 2),
      linger_(options.linger),
      log_(log),
      batch_(options.io_uring) {}

ConnectionTable::~ConnectionTable() {
  close_all();
}

Connection& ConnectionTable::at(broker::ConnId conn) const {
  MESHMQ_ASSERT(conn.value < connections_.size() && connections_[conn.value] != nullptr,
                "the broker uses an unknown or closed connection");
  return *connections_[conn.value];
}

void ConnectionTable::mark_dirty(Connection& c) {
  if (c.dirty) return;
  c.dirty = true;
  dirty_.push_back(&c);
}

void ConnectionTable::mark_behind(Connection& c) {
  if (c.dirty || c.behind) return;
  c.behind = true;
  backlog_.push_back(&c);
}

void ConnectionTable::take_backlog(std::size_t count) {
  for (; count > 0 && !backlog_.empty(); --count, backlog_.pop_front()) {
    Connection& c = *backlog_.front();
    c.behind = false;
    if (c.state == State::open && !c.writing) mark_dirty(c);
  }
}

void ConnectionTable::set_deadline(Connection& c, Duration from_now) {
  c.deadline = host_.turn().mono + from_now;
  if (c.timed) return;
  c.timed = true;
  timed_.push_back(&c);
}

// ---------------------------------------------------------------- coming

Connection& ConnectionTable::open(UniqueFd fd, ListenerLedgerPtr ledger) {
  std::uint32_t index = static_cast<std::uint32_t>(connections_.size());
  if (free_ids_.empty()) {
    connections_.emplace_back();
  } else {
    index = free_ids_.back();
    free_ids_.pop_back();
  }
  auto& place = connections_[index];
  place = std::make_unique<Connection>(std::move(fd), broker::ConnId(index), std::move(ledger));
  return *place;
}

void ConnectionTable::adopt(MovedConnection connection) {
  // A client's last words on its old connection come before its new CONNECT.
  read_gathered();
  turn_reads_.newcomers = true;
  if (connection.ledger->ended.load(std::memory_order_relaxed)) {
    connection.ledger->connections.fetch_sub(1, std::memory_order_relaxed);
    return;
  }
  Connection* c = &open(std::move(connection.fd), std::move(connection.ledger));
  c->transport = std::move(connection.transport);
  c->traffic = connection.traffic;
  if (c->transport && !c->transport->ready) {
    c->state = State::opening;
    c->transport->peer.name = std::move(connection.peername);
    set_deadline(*c, c->ledger->handshake_timeout);
    const auto& stage = c->transport->stage;
    if (stage && stage->awaits_key_exchange()) adopted_key_exchanges_us_ += key_exchange_us_;
  } else {
    introduce(*c,
              c->transport ? broker::Peer(c->transport->peer) : broker::Peer{.name = connection.peername});
    adopted_name_ = std::move(connection.peername);
    if (c->state == State::open && !connection.unread.empty()) receive(*c, connection.unread);
    if (c->transport) feed_rest(*c);
    // In a storm CONNECT is there already: a connection that moves is registered at its home alone.
    if (!c->transport && c->traffic.reads == 0) on_readable(*c);
    adopted_name_.clear();
  }
  if (takes_input(*c)) wait_readable(*c);
}

void ConnectionTable::introduce(Connection& c, broker::Peer&& peer) {
  c.state = State::open;
  c.known = true;
  peer.zone = c.ledger->zone;
  peer.listener_port = c.ledger->port;
  counters_.connections.set(++known_);
  host_.broker().open(c.id, std::move(peer), host_.turn());
}

// ---------------------------------------------------------------- going

void ConnectionTable::close(broker::ConnId conn, broker::CloseReason reason) {
  Connection& c = at(conn);
  if (c.state != State::open) return;
  c.state = State::closing;
  c.cause = static_cast<std::uint8_t>(reason);
  if (c.writing || c.timed) set_deadline(c, linger_);
  mark_dirty(c);
}

void ConnectionTable::move(broker::ConnId conn, broker::WorkerIndex home) {
  Connection& c = at(conn);
  MESHMQ_ASSERT(c.state == State::open && !c.reading, "a connection moves when its first packet is handled");
  c.state = State::moving;
  c.home = home.value & 0x7fff;
}

void ConnectionTable::hand_over(Connection& c, std::string_view unread) {
  MovedConnection moved{.fd = {},
                        .peername = {},
                        .unread = std::string(unread),
                        .ledger = std::move(c.ledger),
                        .transport = std::move(c.transport),
                        .traffic = c.traffic};
  watcher_.watch(c.socket.get(), c.id.value, c.watched, {});
  moved.fd = std::move(c.socket);
  moved.peername = moved.transport ? moved.transport->peer.name : adopted_name_;
  if (moved.peername.empty()) moved.peername = peer_name(moved.fd.get());
  const broker::WorkerIndex home(c.home);
  counters_.connections.set(--known_);
  bury(c);
  host_.hand_over(home, std::move(moved));
}

/// Reports that a connection has ended. Its socket may stay open to send the remaining bytes.
void ConnectionTable::finish(Connection& c) {
  c.ledger->connections.fetch_sub(1, std::memory_order_relaxed);
  c.ledger->shutdowns[c.cause].fetch_add(1, std::memory_order_relaxed);
  c.unread.clear();
  const bool known = c.known;
  c.known = false;
  if (known) counters_.connections.set(--known_);
  const broker::ConnId id = c.id;
  if (c.state == State::closing) {
    start_draining(c);
  } else {
    bury(c);
  }
  if (known) host_.broker().closed(id, host_.turn());
}

// Closing a socket with unread input sends a reset, which may overtake what we have written: the client would
// never read why it was closed. A client that said DISCONNECT itself waits for nothing.
void ConnectionTable::start_draining(Connection& c) {
  if (c.cause == static_cast<std::uint8_t>(broker::CloseReason::normal)) return bury(c);
  ::shutdown(c.socket.get(), SHUT_WR);
  c.state = State::draining;
  set_deadline(c, linger_);
  throw_away_input(c);
}

void ConnectionTable::bury(Connection& c) {
  c.output.clear(pool_);
  c.unread.clear();
  c.transport = nullptr;
  c.ledger = nullptr;
  c.socket = UniqueFd();
  c.state = State::dead;
  dead_.push_back(&c);
}

/// Frees closed connections that are no longer in any list.
void ConnectionTable::reap() {
  std::erase_if(dead_, [this](Connection* c) {
    if (c->dirty || c->behind || c->timed) return false;
    const std::uint32_t index = c->id.value;
    connections_[index].reset();
    free_ids_.push_back(index);
    return true;
  });
}

void ConnectionTable::end_all(const ListenerLedger& ledger) {
  for (const auto& c : connections_) {
    if (c == nullptr || c->ledger.get() != &ledger) continue;
    if (c->state == State::open) {
      host_.broker().end_connection(c->id, host_.turn());
    } else if (c->state == State::opening) {
      c->state = State::gone;
      c->cause = static_cast<std::uint8_t>(broker::CloseReason::kicked);
      mark_dirty(*c);
    }
  }
}

void ConnectionTable::close_all() {
  for (auto& c : connections_) {
    if (c == nullptr) continue;
    c->output.clear(pool_);
    if (c->ledger && c->state != State::draining && c->state != State::dead) {
      c->ledger->connections.fetch_sub(1, std::memory_order_relaxed);
    }
  }
  dirty_.clear();
  backlog_.clear();
  resumed_.clear();
  readable_.clear();
  timed_.clear();
  dead_.clear();
  connections_.clear();
  counters_.connections.set(known_ = 0);
}

// ---------------------------------------------------------------- time

void ConnectionTable::tick(Now now) {
  for (Connection* c : timed_) {
    if (c->deadline <= now.mono) check_deadline(*c);
  }
  std::erase_if(timed_, [](Connection* c) {
    const bool waits = c->state == State::opening || c->state == State::closing ||
                       c->state == State::draining || (c->state == State::open && c->writing);
    c->timed = waits;
    return !waits;
  });
}

void ConnectionTable::check_deadline(Connection& c) {
  if (c.state == State::draining) return bury(c);
  if (c.state == State::closing) {
    c.state = State::gone;
  } else if (c.state == State::open && c.writing) {
    c.state = State::gone;
    c.cause = ShutdownCause::send_timeout;
  } else if (c.state == State::opening) {
    c.state = State::gone;
    c.cause = ShutdownCause::handshake_timeout;
  } else {
    return;
  }
  drop_output(c);
  mark_dirty(c);
}

// ---------------------------------------------------------------- orders from the broker

std::size_t ConnectionTable::send(broker::ConnId conn, const broker::FramePtr& frame,
                                  mqtt::PacketId packet_id) {
  Connection& c = at(conn);
  if (c.state != State::open) return c.output.bytes();
  c.output.push(pool_, frame, packet_id);
  return queued(c, frame->size(), frame->holders() > turn_fan_out_max);
}

std::size_t ConnectionTable::send_small(broker::ConnId conn, std::string_view packet) {
  Connection& c = at(conn);
  if (c.state != State::open) return c.output.bytes();
  c.output.push_small(pool_, packet);
  return queued(c, packet.size(), false);
}

inline std::size_t ConnectionTable::queued(Connection& c, std::size_t bytes, bool may_wait) {
  queued_bytes_ += bytes;
  if (c.output.bytes() >= pressure_bytes_) {
    c.pressed = true;
    if (!c.writing) pressed_ = true;
  }
  if (!c.writing) may_wait && !c.pressed ? mark_behind(c) : mark_dirty(c);
  return c.output.bytes();
}

broker::SocketTraffic ConnectionTable::traffic(broker::ConnId conn) const {
  return at(conn).traffic;
}

void ConnectionTable::pause_reading(broker::ConnId conn) {
  Connection& c = at(conn);
  c.paused = true;
  c.reads_ahead = false;
}

void ConnectionTable::read_ahead(broker::ConnId conn) {
  Connection& c = at(conn);
  c.reads_ahead = true;
  c.paused = false;
}

void ConnectionTable::resume_reading(broker::ConnId conn) {
  Connection& c = at(conn);
  if (c.reads_ahead) {
    // The end of the input must not be read before `unread` has been handled.
    c.reads_ahead = false;
    c.reading = false;
  } else if (!c.paused) {
    return;
  }
  c.paused = false;
  resumed_.push_back(conn);
}

void ConnectionTable::resume_writing(broker::ConnId conn) {
  Connection& c = at(conn);
  c.writing_paused = false;
  if (!c.writing && c.state != State::dead) mark_dirty(c);
}

// ---------------------------------------------------------------- end of a turn

void ConnectionTable::refill(Connection& c) {
  c.pressed = false;
  const std::size_t before = queued_bytes_;
  host_.broker().drained(c.id, host_.turn());
  turn_refilled_ += queued_bytes_ - before;
}

bool ConnectionTable::flush() {
  bool called = resume_paused();
  if (backlog_.empty()) queued_bytes_ = 0;
  pressed_ = false;
  std::swap(dirty_, flushing_);
  if (flushing_.size() >= SocketBatch::calls_min && batch_.has_ring()) write_together(flushing_);
  for (Connection* c : flushing_) {
    turn_flushed_ = true;
    note_served(*c);
    c->dirty = false;
    write(*c);
    if (c->state == State::gone || (c->state == State::closing && all_written(*c))) {
      finish(*c);
      called = true;
    } else if (c->pressed && c->state == State::open && c->output.bytes() < pressure_bytes_) {
      const bool served = turn_refilled_ < turn_refill_max;
      served ? refill(*c) : mark_dirty(*c);
      called = called || served;
    }
  }
  // Connections that had to wait are served first in the next turn.
  if (turn_refilled_ >= turn_refill_max)
    std::stable_partition(dirty_.begin(), dirty_.end(), [this](const Connection* c) {
      return c->pressed && c->output.bytes() < pressure_bytes_;
    });
  flushing_.clear();
  reap();
  return called;
}

}  // namespace meshmq::net
