#include "net/connection/connection_table.hpp"

#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <system_error>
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

// ---------------------------------------------------------------- waiting

void ConnectionTable::wait_readable(Connection& c) {
  c.reading = true;
  if (!c.watched.read) watch(c);
}

void ConnectionTable::wait_writable(Connection& c) {
  c.writing = true;
  if (!c.watched.write) watch(c);
}

void ConnectionTable::watch(Connection& c) {
  if (watcher_.watch(c.socket.get(), c.id.value, c.watched, {c.reading, c.writing})) return;
  log_.error("Closed a connection that could not be added to the event loop: {} (fs.epoll.max_user_watches)",
             std::generic_category().message(errno));
  // In the other states it ends anyway, by its deadline at the latest.
  if (c.state != State::open && c.state != State::opening) return;
  c.state = State::gone;
  c.cause = ShutdownCause::tcp_error;
  mark_dirty(c);
}

void ConnectionTable::on_ready(std::uint32_t id, Readiness ready) {
  host_.turn();
  Connection* c = id < connections_.size() ? connections_[id].get() : nullptr;
  if (c == nullptr || c->state == State::dead) return;
  // A watch ends only when it disturbs: most pauses are over before, and cost no system call.
  if ((ready.read && !c->reading) || (ready.write && !c->writing)) watch(*c);
  if (ready.write && c->writing) on_writable(*c);
  if (ready.read && c->reading) read_soon(*c);
}

void ConnectionTable::on_writable(Connection& c) {
  c.writing = false;
  mark_dirty(c);
}

// ---------------------------------------------------------------- in

void ConnectionTable::on_readable(Connection& c) {
  note_served(c);
  c.reading = false;
  if (c.state == State::draining) return throw_away_input(c);
  if (!takes_input(c)) return;
  // The rest of a large packet is read behind its beginning.
  const bool in_place = c.transport == nullptr && c.unread.bytes().size() > carried_bytes_max;
  char* const input =
      in_place ? c.unread.buffer().prepare(input_bytes_max) : input_.get() + carried_bytes_max;
  const ssize_t size = ::recv(c.socket.get(), input, input_bytes_max, MSG_DONTWAIT);
  if (count_read(c, size < 0 ? -errno : size)) {
    const std::string_view bytes(input, static_cast<std::size_t>(size));
    if (in_place) {
      c.unread.buffer().commit(bytes.size());
      receive(c, {});
    } else if (c.transport == nullptr) {
      receive(c, behind_unread(c, input, bytes.size()));
    } else {
      feed(c, bytes);
    }
  }
  if (takes_input(c)) wait_readable(c);
}

/// `result`: bytes, or minus the errno. Returns whether there are bytes.
bool ConnectionTable::count_read(Connection& c, ssize_t result) {
  counters_.receive_calls.add();
  if (result > 0) {
    const auto size = static_cast<std::size_t>(result);
    counters_.bytes_received.add(size);
    c.traffic.bytes_received += size;
    ++c.traffic.reads;
    c.bulky = size >= SocketBatch::call_bytes_max;
    turn_read_ += size;
    turn_reads_.add(c.id);
    return true;
  }
  // A connection that takes no input any more finds its end with the next read, or has one already.
  if (result == -EAGAIN || result == -EINTR || !takes_input(c)) return false;
  end_input(c, result == 0 ? ShutdownCause::tcp_closed : ShutdownCause::tcp_error);
  return false;
}

/// A connection that reads ahead finds the end again after it has been resumed.
void ConnectionTable::end_input(Connection& c, std::uint8_t cause) {
  if (c.reads_ahead) {
    pause_reading(c.id);
    return host_.broker().input_ended(c.id, c.unread.bytes());
  }
  c.state = State::gone;
  c.cause = cause;
  mark_dirty(c);
}

/// Moves what is unread in front of the input, where that copies less than appending the input to it.
std::string_view ConnectionTable::behind_unread(Connection& c, char* input, std::size_t size) {
  const std::size_t carried = c.unread.bytes().size();
  if (carried == 0 || carried > std::min(size, carried_bytes_max)) return {input, size};
  c.unread.bytes().copy(input - carried, carried);
  c.unread.clear();
  return {input - carried, carried + size};
}

/// `bytes` follow what is in c.unread. Afterwards c.unread holds what is to be handled together with later
/// bytes.
void ConnectionTable::receive(Connection& c, std::string_view bytes) {
  const bool alone = c.unread.empty();
  if (!alone) {
    c.unread.buffer().append(bytes);
    bytes = c.unread.bytes();
  }
  const std::string_view rest = bytes.substr(handle(c, bytes));
  if (c.state == State::moving) return hand_over(c, rest);
  if (alone || rest.size() != bytes.size()) c.unread.assign(rest);
  if (rest.size() >= ahead_bytes_max && c.reads_ahead) pause_reading(c.id);
}

std::size_t ConnectionTable::handle(Connection& c, std::string_view bytes) {
  std::size_t done = 0;
  std::size_t window = slice_bytes;
  while (done < bytes.size() && c.state == State::open && !c.paused) {
    const std::string_view slice = bytes.substr(done, window);
    const std::size_t used = host_.broker().handle_bytes(c.id, slice, host_.turn());
    if (used == 0 && slice.size() == bytes.size() - done) break;
    window = used == 0 ? window * 8 : slice_bytes;
    done += used;
    if (write_is_due()) write_all_dirty();
  }
  return done;
}

bool ConnectionTable::resume_paused() {
  if (resumed_.empty()) return false;
  std::vector<broker::ConnId> resumed;
  std::swap(resumed, resumed_);
  for (const broker::ConnId id : resumed) {
    // It may have ended since, and even another one may have its place: that one is not harmed by a look.
    Connection* c = connections_[id.value].get();
    if (c == nullptr || !takes_input(*c)) continue;
    if (!c->unread.empty()) receive(*c, {});
    if (c->transport) feed_rest(*c);
    if (takes_input(*c)) wait_readable(*c);
  }
  return true;
}

void ConnectionTable::throw_away_input(Connection& c) {
  const ssize_t size = ::recv(c.socket.get(), input_.get(), input_bytes_max, MSG_DONTWAIT);
  if (size == 0 || (size < 0 && errno != EAGAIN && errno != EINTR)) return bury(c);
  wait_readable(c);
}

// ---------------------------------------------------------------- out

/// Writes until the queue is empty or the socket buffer is full. Closes nothing and makes no callbacks.
void ConnectionTable::write(Connection& c) {
  if (c.writing_paused && c.state == State::open) return;
  if (c.transport) return write_staged(c);
  // A connection with much to write lets the others have their turn.
  constexpr int calls_max = 4;
  for (int calls = 0; !c.output.empty() && !c.writing; ++calls) {
    if (calls == calls_max) return mark_dirty(c);
    if (!write_once(c)) return;
  }
}

/// False: no more for now.
bool ConnectionTable::write_once(Connection& c) {
  c.output.gather(gather_);
  return consume_output(c, transmit(c, gather_.parts(), gather_.part_count()), gather_.bytes());
}

/// `written`: as from transmit(). Returns whether the kernel has taken all.
bool ConnectionTable::consume_output(Connection& c, ssize_t written, std::size_t offered) {
  if (written < 0) return false;
  if (written > 0) {
    counters_.packets_sent.add(c.output.consume(pool_, static_cast<std::size_t>(written)));
    if (static_cast<std::size_t>(written) == offered) return true;
  }
  await_room(c, written > 0);
  return false;
}

/// One system call: how much the kernel has taken, 0 if it has enough. Negative: broken, nothing is to be
/// written any more.
ssize_t ConnectionTable::transmit(Connection& c, const iovec* parts, std::size_t count) {
  msghdr message{};
  message.msg_iov = const_cast<iovec*>(parts);
  message.msg_iovlen = count;
  constexpr int flags = MSG_DONTWAIT | MSG_NOSIGNAL;
  // send() spares the kernel two copies of arguments.
  const ssize_t size = count == 1 ? ::send(c.socket.get(), parts->iov_base, parts->iov_len, flags)
                                  : ::sendmsg(c.socket.get(), &message, flags);
  return count_write(c, size < 0 ? -errno : size);
}

/// `result`: bytes, or minus the errno. Returns what transmit() does.
ssize_t ConnectionTable::count_write(Connection& c, ssize_t result) {
  counters_.send_calls.add();
  if (result >= 0) {
    counters_.bytes_sent.add(static_cast<std::size_t>(result));
    c.traffic.bytes_sent += static_cast<std::size_t>(result);
    ++c.traffic.writes;
    return result;
  }
  if (result == -EAGAIN || result == -EINTR) return 0;
  drop_output(c);
  if (c.state == State::open || c.state == State::opening) {
    c.state = State::gone;
    c.cause = ShutdownCause::tcp_error;
  }
  return -1;
}

/// The kernel has enough. `progress`: it has taken something.
void ConnectionTable::await_room(Connection& c, bool progress) {
  if (c.state == State::gone) return drop_output(c);
  if (c.state == State::closing) {
    if (!c.timed) set_deadline(c, linger_);
  } else if (c.state == State::open && c.ledger->send_timeout.count() > 0 &&
             (progress || !c.timed || c.deadline == TimePoint::max())) {
    set_deadline(c, c.ledger->send_timeout);
  }
  wait_writable(c);
}

void ConnectionTable::drop_output(Connection& c) {
  c.output.clear(pool_);
  if (c.transport) std::string().swap(c.transport->unsent);
}

void ConnectionTable::write_all_dirty() {
  queued_bytes_ = 0;
  pressed_ = false;
  take_backlog(backlog_.size());
  // The list is preserved: connections are closed in flush(), when the broker may be called.
  const std::size_t count = dirty_.size();
  for (std::size_t i = 0; i < count; ++i) {
    if (dirty_[i]->state == State::open) write(*dirty_[i]);
  }
}

// ---------------------------------------------------------------- in

void ConnectionTable::read_soon(Connection& c) {
  // A handshake takes long, and a turn may end behind each. Nobody overtakes those that are gathered.
  if (c.bulky || c.state != State::open) {
    read_gathered();
    if (c.state != State::dead) on_readable(c);
    return;
  }
  readable_.push_back(c.id);
  if (readable_.size() == SocketBatch::calls_max) read_gathered();
}

void ConnectionTable::read_gathered() {
  if (readable_.empty()) return;
  const bool together = readable_.size() >= SocketBatch::calls_min;
  for (const broker::ConnId id : readable_) {
    Connection* c = connections_[id.value].get();
    if (c == nullptr || c->state == State::dead || !c->reading) continue;
    if (!together || !takes_input(*c)) {
      on_readable(*c);
      continue;
    }
    batch_.add_receive(c->socket.get());
    batched_.push_back(c);
  }
  if (batched_.empty()) return readable_.clear();
  const std::span<const SocketCall> reads = batch_.run();
  host_.broker().expect_bytes(readable_);
  readable_.clear();
  for (std::size_t i = 0; i < reads.size(); ++i) take_read(*batched_[i], reads[i]);
  batched_.clear();
}

/// The packets of an earlier connection of the batch may have paused or closed this one.
void ConnectionTable::take_read(Connection& c, const SocketCall& read) {
  note_served(c);
  c.reading = false;
  if (count_read(c, read.result)) {
    const std::string_view bytes(read.bytes.data(), static_cast<std::size_t>(read.result));
    c.transport == nullptr ? receive(c, bytes) : feed(c, bytes);
  }
  if (takes_input(c)) wait_readable(c);
}

// ---------------------------------------------------------------- out

void ConnectionTable::write_together(std::span<Connection* const> connections) {
  for (Connection* c : connections) {
    const bool plain =
        c->state == State::open && c->transport == nullptr && !c->writing && !c->writing_paused;
    if (!plain || c->output.empty() || c->output.bytes() > SocketBatch::call_bytes_max) continue;
    c->output.gather(gather_);
    batch_.add_send(c->socket.get(), {gather_.parts(), gather_.part_count()});
    batched_.push_back(c);
    if (batch_.full()) write_batch();
  }
  write_batch();
}

void ConnectionTable::write_batch() {
  const std::span<const SocketCall> writes = batch_.run();
  for (std::size_t i = 0; i < writes.size(); ++i) {
    Connection& c = *batched_[i];
    consume_output(c, count_write(c, writes[i].result), writes[i].bytes.size());
  }
  batched_.clear();
}

}  // namespace meshmq::net
