#pragma once
// The frames of a session's move: docs/wire/session-v1.md. For fields(), see base/fields.hpp.

#include <cstdint>
#include <string>
#include <string_view>

#include "base/one_of.hpp"
#include "base/result.hpp"
#include "cluster/contract/shared_rows.hpp"
#include "cluster/replication/client_rows.hpp"
#include "node/contract/peer_frames.hpp"

namespace meshmq::node::wire {

/// Chosen by the new owner; every answer carries it.
using RequestId = std::uint64_t;

/// Requests the client's session or, with clean start, its end.
struct TakeOver {
  static constexpr PeerFrame kind = PeerFrame::take_over;
  RequestId request = 0;
  cluster::RowStamp stamp;  ///< of the CONNECT; the newest wins
  bool clean_start = false;
  std::string client_id;
  /// A clean start ends only a session from before this time; 0: any.
  std::uint64_t void_before = 0;
  /// A merge for a client that is already connected, with a will. The older will would come too late.
  bool replaces_will = false;
  static void fields(auto& io, auto& f) {
    io(f.request, f.stamp.time, f.stamp.writer, f.clean_start, f.client_id);
    if (io.has_optional(f.void_before != 0 || f.replaces_will)) io(f.void_before);
    if (io.has_optional(f.replaces_will)) io(f.replaces_will);
  }
};
enum class Outcome : std::uint8_t {
  none,        ///< there is no session (any more)
  superseded,  ///< a newer CONNECT has arrived here
  moved,       ///< ask `node`
};
struct Answer {
  static constexpr PeerFrame kind = PeerFrame::answer;
  RequestId request = 0;
  Outcome outcome = Outcome::none;
  std::string node;
  static void fields(auto& io, auto& f) { io(f.request, f.outcome, f.node); }
};
/// A piece of the session's snapshot.
struct Image {
  static constexpr PeerFrame kind = PeerFrame::snapshot;
  RequestId request = 0;
  bool last = false;
  std::string bytes;
  static void fields(auto& io, auto& f) {
    io(f.request, f.last);
    io.rest(f.bytes);
  }
};
/// A message that reached the former owner after the snapshot.
struct Relay {
  static constexpr PeerFrame kind = PeerFrame::relay;
  RequestId request = 0;
  std::string bytes;
  static void fields(auto& io, auto& f) {
    io(f.request);
    io.rest(f.bytes);
  }
};
/// New owner to former: all nodes know the new routes.
struct Adopted {
  static constexpr PeerFrame kind = PeerFrame::adopted;
  RequestId request = 0;
  static void fields(auto& io, auto& f) { io(f.request); }
};
/// Former owner to new: only stragglers follow, so buffered messages may be delivered.
struct CaughtUp {
  static constexpr PeerFrame kind = PeerFrame::caught_up;
  RequestId request = 0;
  static void fields(auto& io, auto& f) { io(f.request); }
};
/// Former owner to new: nothing more will be relayed.
struct Over {
  static constexpr PeerFrame kind = PeerFrame::over;
  RequestId request = 0;
  static void fields(auto& io, auto& f) { io(f.request); }
};
/// An operator on another node kicks this client.
struct Kick {
  static constexpr PeerFrame kind = PeerFrame::kick;
  std::string client_id;
  static void fields(auto& io, auto& f) { io(f.client_id); }
};

/// New owner to former: the snapshot came too late; keep the session.
struct Refused {
  static constexpr PeerFrame kind = PeerFrame::refused;
  RequestId request = 0;
  static void fields(auto& io, auto& f) { io(f.request); }
};

/// A stopping node asks another to take over this offline session.
struct Offer {
  static constexpr PeerFrame kind = PeerFrame::offer;
  std::string client_id;
  static void fields(auto& io, auto& f) { io(f.client_id); }
};

/// The receiver's row arrived after another node's that has a newer timestamp. Sent before the row is
/// acknowledged.
struct Behind {
  static constexpr PeerFrame kind = PeerFrame::behind;
  cluster::ClientKey key = 0;
  cluster::RowStamp newer;
  static void fields(auto& io, auto& f) { io(f.key, f.newer.time, f.newer.writer); }
};

/// New owner to former, after CaughtUp: the session and all relayed messages are committed.
struct Committed {
  static constexpr PeerFrame kind = PeerFrame::committed;
  RequestId request = 0;
  static void fields(auto& io, auto& f) { io(f.request); }
};

/// A piece of one page of a long queue, which precedes the Image.
struct Backlog {
  static constexpr PeerFrame kind = PeerFrame::backlog;
  RequestId request = 0;
  bool last = false;  ///< of the page
  std::string bytes;
  static void fields(auto& io, auto& f) {
    io(f.request, f.last);
    io.rest(f.bytes);
  }
};
/// New owner to former: the page is committed.
struct BacklogStored {
  static constexpr PeerFrame kind = PeerFrame::backlog_stored;
  RequestId request = 0;
  static void fields(auto& io, auto& f) { io(f.request); }
};

/// New owner to former: a client now waits for this session, which was offered.
struct Awaited {
  static constexpr PeerFrame kind = PeerFrame::awaited;
  RequestId request = 0;
  static void fields(auto& io, auto& f) { io(f.request); }
};

using Frame = OneOf<TakeOver, Answer, Image, Relay, Adopted, CaughtUp, Over, Kick, Refused, Offer, Behind,
                    Committed, Backlog, BacklogStored, Awaited>;

std::string encode(const Frame& frame);
Result<Frame> decode(std::string_view bytes);

}  // namespace meshmq::node::wire
