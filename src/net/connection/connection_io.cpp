#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <system_error>
#include <utility>

#include "net/connection/connection_table.hpp"

namespace meshmq::net {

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

}  // namespace meshmq::net
