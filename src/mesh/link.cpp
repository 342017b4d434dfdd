#include "mesh/link.hpp"

#include <boost/asio/post.hpp>
#include <utility>

namespace meshmq::mesh {

namespace asio = boost::asio;
using boost::system::error_code;
using cluster::LinkError;

namespace {

/// How long a link that is hung up may take to deliver what is queued.
constexpr Duration linger = std::chrono::seconds(2);
/// A control thread that is silent for this many tick times counts as hung, even if the workers respond.
constexpr int busy_tick_times_max = 4;

}  // namespace

Link::Link(std::shared_ptr<Wire> wire, erldist::RemoteIdentity peer, const MeshOptions& options,
           Duration tick_time)
    : wire_(std::move(wire)),
      peer_(std::move(peer)),
      queue_bytes_max_(options.queue_bytes_max),
      reader_(options.frame_bytes_max),
      timer_(tick_time, read_now()) {}

void Link::start(Events events, std::string rest) {
  events_ = std::move(events);
  asio::post(wire_->socket().get_executor(),
             [self = shared_from_this(), rest = std::move(rest)] { self->consume(rest); });
}

void Link::consume(std::string_view bytes) {
  if (closed_) return;
  constexpr Duration step_max = std::chrono::milliseconds(5);
  const TimePoint until = read_now().mono + step_max;
  std::string rest;
  const auto result = reader_.feed(bytes, [&](std::string_view body) {
    if (!body.empty() && !half_closed_) events_.frame(body);
    // A frame that began in an earlier read lies in the reader's buffer.
    const char* next = body.data() + body.size();
    const char* end = bytes.data() + bytes.size();
    const bool more_follow = std::less()(bytes.data(), next) && std::less()(next, end);
    if (more_follow && read_now().mono >= until) rest.assign(next, end);
    return !closed_ && rest.empty();
  });
  if (!result) return close(LinkError::malformed, result.error().message);
  if (closed_) return;
  if (rest.empty()) return read();
  asio::post(wire_->socket().get_executor(), [self = shared_from_this(), unread = std::move(rest)] {
    self->timer_.received(read_now());
    self->consume(unread);
  });
}

void Link::read() {
  // There is one read per iteration, and iterations are long when the node is busy.
  wire_->grow_if_filled();
  wire_->read([self = shared_from_this()](error_code error, std::string_view bytes) {
    if (self->closed_) return;
    if (!self->wire_->tls_error().empty())
      return self->close(LinkError::tls_failed, self->wire_->tls_error());
    if (error && self->half_closed_) return self->close(LinkError::closed, "closed by this node");
    if (error) {
      const bool eof = error == asio::error::eof || error == asio::error::connection_reset;
      return self->close(LinkError::closed, eof ? "the peer closed the connection" : error.message());
    }
    self->timer_.received(read_now());
    self->consume(bytes);
  });
}

void Link::send(std::string_view frames) {
  queued_ += frames;
  sent();
}

void Link::send_large(std::string frames) {
  if (!queued_.empty()) return send(frames);
  queued_ = std::move(frames);
  sent();
}

bool Link::is_congested(std::function<void()> relieved) {
  constexpr std::size_t congested_bytes = 512 * 1024;
  if (queued_.size() < congested_bytes) return false;
  relieved_ = std::move(relieved);
  return true;
}

void Link::sent() {
  if (closed_ || write_posted_ || queued_.empty()) return;
  if (queued_.size() > queue_bytes_max_) {
    return close(LinkError::timed_out,
                 "the peer is not reading: " + std::to_string(queued_.size()) + " bytes are queued");
  }
  if (!writing_.empty()) return;
  write_posted_ = true;
  asio::post(wire_->socket().get_executor(), [self = shared_from_this()] {
    self->write_posted_ = false;
    self->write();
  });
}

void Link::write() {
  if (closed_ || half_closed_ || !writing_.empty()) return;
  if (queued_.empty()) {
    if (hanging_up_) end_output();
    return;
  }
  writing_.swap(queued_);
  timer_.sent(read_now());
  write_from(0);
  if (relieved_) std::exchange(relieved_, nullptr)();
}

void Link::write_from(std::size_t offset) {
  // Bounds the time of encryption and of the system call.
  constexpr std::size_t write_bytes_max = 4 << 20;
  const std::string_view bytes = std::string_view(writing_).substr(offset, write_bytes_max);
  wire_->write(bytes, [self = shared_from_this(), end = offset + bytes.size()](error_code error) {
    if (self->closed_) return;
    if (error) return self->close(LinkError::closed, error.message());
    self->timer_.sent(read_now());
    if (end < self->writing_.size()) return self->write_from(end);
    self->writing_.clear();
    self->write();
  });
}

void Link::hang_up() {
  if (closed_ || hanging_up_) return;
  hanging_up_ = true;
  has_last_frames_ = !queued_.empty();
  hang_up_until_ = read_now().mono + linger;
  asio::post(wire_->socket().get_executor(), [self = shared_from_this()] { self->write(); });
}

/// The peer closes its side when it has handled the last frames. So `cluster force-leave`, which ends with
/// the link, returns only when the other node knows of its removal.
void Link::end_output() {
  if (!has_last_frames_) return close(LinkError::closed, "closed by this node");
  half_closed_ = true;
  error_code ignored;
  wire_->socket().shutdown(asio::ip::tcp::socket::shutdown_send, ignored);
}

void Link::close(LinkError error, std::string detail) {
  if (std::exchange(closed_, true)) return;
  wire_->close();
  asio::post(wire_->socket().get_executor(), [self = shared_from_this(), error, detail = std::move(detail)] {
    const auto down = std::move(self->events_.down);
    self->events_ = {};
    if (down) down(error, detail);
  });
}

/// Workers tick four times per tick time, so a peer that has failed as a whole gets no extension.
bool Link::peer_has_failed(Now now) const {
  const bool workers_respond = now.mono - heard_by_workers_->get() < timer_.tick_time() * 2 / 3;
  return workers_respond ? timer_.silence(now) >= busy_tick_times_max * timer_.tick_time() : timer_.dead(now);
}

void Link::tick(Now now, Duration earlier) {
  if (closed_) return;
  // After a stall of this thread, the peer's heartbeats may still be unread.
  if (error_code ignored; timer_.dead(now) && wire_->socket().available(ignored) != 0) timer_.received(now);
  if (peer_has_failed(now)) return close(LinkError::timed_out, "no heartbeat within node.net_ticktime");
  if (hanging_up_ && hang_up_until_ <= now.mono) return close(LinkError::closed, "closed by this node");
  if (timer_.tick_due({now.mono + earlier, now.wall}) && queued_.empty() && writing_.empty()) {
    timer_.sent(now);
    send(erldist::tick_frame);
  }
}

}  // namespace meshmq::mesh
