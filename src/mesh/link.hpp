#pragma once
// One established connection on the control thread's loop. Includes Asio, so it is internal to this module.

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "erldist/frame.hpp"
#include "mesh/dial.hpp"
#include "mesh/mesh.hpp"
#include "mesh/wire.hpp"

namespace meshmq::mesh {

/// Reads frames, gathers writes, ticks. Ends exactly once, from the loop: `down(error, detail)`.
class Link : public std::enable_shared_from_this<Link> {
 public:
  struct Events {
    /// One frame body, never empty.
    std::function<void(std::string_view body)> frame;
    std::function<void(cluster::LinkError, const std::string& detail)> down;
  };

  Link(std::shared_ptr<Wire> wire, erldist::RemoteIdentity peer, const MeshOptions& options,
       Duration tick_time);
  /// Starts reading. `rest`: bytes that arrived after the handshake.
  void start(Events events, std::string rest);

  /// Queues whole frames; they leave together at the end of the loop's turn.
  void send(std::string_view frames);
  /// The queue itself, for encoders that append; call sent() afterwards.
  std::string& output() { return queued_; }
  void sent();
  /// As send(), but takes the buffer over if nothing is queued.
  void send_large(std::string frames);
  /// Whether much is waiting to be written. If so, `relieved` is called once when that has ended.
  bool is_congested(std::function<void()> relieved);
  /// Ends after what is queued has been written.
  void hang_up();
  void close(cluster::LinkError error, std::string detail);
  /// Sends a heartbeat up to `earlier` before it is due, for an owner that calls rarely.
  void tick(Now now, Duration earlier = Duration(0));
  /// Whether no deadline is near.
  bool at_ease(Now now) const { return lively(now) && !hanging_up_; }
  const erldist::RemoteIdentity& peer() const { return peer_; }
  bool lively(Now now) const { return !closed_ && timer_.lively(now); }
  const std::shared_ptr<LastHeard>& heard_by_workers() const { return heard_by_workers_; }

 private:
  bool peer_has_failed(Now now) const;
  void read();
  /// Handles the frames, then reads on. Other events get a turn when that takes long.
  void consume(std::string_view bytes);
  void write();
  void end_output();
  void write_from(std::size_t offset);

  std::shared_ptr<Wire> wire_;
  erldist::RemoteIdentity peer_;
  std::size_t queue_bytes_max_;
  erldist::FrameReader reader_;
  erldist::TickTimer timer_;
  std::shared_ptr<LastHeard> heard_by_workers_ = std::make_shared<LastHeard>();
  Events events_;
  std::function<void()> relieved_;
  std::string queued_;
  std::string writing_;
  bool write_posted_ = false;
  bool hanging_up_ = false;
  bool has_last_frames_ = false;  ///< they were queued when the link was hung up
  bool half_closed_ = false;
  TimePoint hang_up_until_{};
  bool closed_ = false;
};

}  // namespace meshmq::mesh
