// Connections with little to read or write share their system calls.

#include <utility>

#include "net/connection/connection_table.hpp"

namespace meshmq::net {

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
