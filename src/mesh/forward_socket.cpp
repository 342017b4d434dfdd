#include "mesh/forward_socket.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <utility>

#include "erldist/term.hpp"

namespace meshmq::mesh {

namespace {

constexpr std::string_view forward_process = "meshmq_forward";
/// What is read at a time.
constexpr std::size_t read_bytes = 256 * 1024;

/// Empties a buffer; the memory of a flood is given back.
void recycle(std::string& buffer) {
  if (buffer.capacity() > 4 * read_bytes) std::string().swap(buffer);
  buffer.clear();
}

bool would_block() {
  return errno == EAGAIN || errno == EINTR;
}

}  // namespace

ForwardSocket::ForwardSocket(AdoptedSocket socket, const Options& options, Now now)
    : socket_(std::move(socket)),
      tick_time_(options.tick_time),
      sender_(erldist::make_pid(options.node, 2, 0, 1), forward_process),
      reader_(options.frame_bytes_max),
      ticks_(options.tick_time, now) {
  const int on = 1;
  ::setsockopt(socket_.fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
}

Duration ForwardSocket::tick(Now now) {
  if (input_.bytes().empty()) input_ = {};
  if (ticks_.dead(now)) broken_ = true;
  if (ticks_.tick_due(now) && queued() == 0) put(erldist::tick_frame, {}, now);
  return std::max(tick_time_ / 8, Duration(1));
}

// ---------------------------------------------------------------- in

void ForwardSocket::read(Now now, const Receiver& receiver) {
  if (!socket_.rest.empty()) return handle(std::exchange(socket_.rest, {}), receiver);
  // The read ends with a frame that has begun, so that nothing behind it has to move.
  const std::size_t missing = erldist::FrameReader::missing_in(input_.bytes());
  const std::size_t wanted = missing != 0 ? std::min(missing, read_bytes) : read_bytes;
  const ssize_t size = ::recv(socket_.fd, input_.prepare(wanted), wanted, MSG_DONTWAIT);
  if (size <= 0) {
    if (size == 0 || !would_block()) broken_ = true;
    return;
  }
  ticks_.received(now);
  if (socket_.heard) socket_.heard->set(now.mono);
  input_.commit(static_cast<std::size_t>(size));
  handle_input(receiver);
}

void ForwardSocket::handle_input(const Receiver& receiver) {
  std::string_view bytes = input_.bytes();
  if (socket_.channel) {
    decrypt(bytes, receiver);
  } else {
    bytes = reader_.without_partial(bytes);
    handle(bytes, receiver);
  }
  input_.consume(bytes.size());
}

void ForwardSocket::decrypt(std::string_view bytes, const Receiver& receiver) {
  thread_local std::string plain;
  const auto status = socket_.channel->receive(bytes, plain, queued_);
  handle(plain, receiver);
  recycle(plain);
  if (status != erldist::SecureChannel::Status::ready) broken_ = true;
}

void ForwardSocket::handle(std::string_view bytes, const Receiver& receiver) {
  const auto result = reader_.feed(bytes, [&](std::string_view body) {
    if (body.empty()) return true;
    const auto payload = binaries_.binary_in(body);
    if (payload) {
      receiver(*payload);
    } else {
      broken_ = true;
    }
    return !broken_;
  });
  if (!result) broken_ = true;
}

// ---------------------------------------------------------------- out

void ForwardSocket::send(Gathered payload, Now now) {
  head_.clear();
  sender_.append_head(size_in_bytes(payload), head_);
  put(head_, payload, now);
}

void ForwardSocket::put(std::string_view head, Gathered payload, Now now) {
  if (broken_) return;
  ticks_.sent(now);
  const bool has_room = queued() == 0;
  if (socket_.channel) {
    encrypt(head, payload);
    if (has_room) write();
    return;
  }
  std::size_t taken = has_room ? transmit(head, payload) : 0;
  const auto queue_rest = [&](std::string_view part) {
    const std::size_t skipped = std::min(taken, part.size());
    queued_.append(part.substr(skipped));
    taken -= skipped;
  };
  queue_rest(head);
  std::ranges::for_each(payload, queue_rest);
}

/// Joins the parts first: a record of TLS costs more than a copy.
void ForwardSocket::encrypt(std::string_view head, Gathered payload) {
  thread_local std::string frame;
  frame = head;
  for (const std::string_view part : payload) frame += part;
  if (!socket_.channel->send(frame, queued_)) broken_ = true;
  recycle(frame);
}

void ForwardSocket::write() {
  if (broken_ || queued() == 0) return;
  written_ += transmit(std::string_view(queued_).substr(written_), {});
  // What was written is cut off now and then, not on every call: the queue may be long.
  if (written_ > queued_.size() / 2) queued_.erase(0, std::exchange(written_, 0));
  if (queued_.empty()) recycle(queued_);
}

/// Returns how much the kernel has taken.
std::size_t ForwardSocket::transmit(std::string_view head, Gathered payload) {
  parts_.assign(1, {const_cast<char*>(head.data()), head.size()});
  for (const std::string_view part : payload) parts_.push_back({const_cast<char*>(part.data()), part.size()});
  msghdr message{};
  message.msg_iov = parts_.data();
  message.msg_iovlen = std::min<std::size_t>(parts_.size(), IOV_MAX);
  const ssize_t size = ::sendmsg(socket_.fd, &message, MSG_DONTWAIT | MSG_NOSIGNAL);
  if (size < 0 && !would_block()) broken_ = true;
  return size < 0 ? 0 : static_cast<std::size_t>(size);
}

}  // namespace meshmq::mesh
