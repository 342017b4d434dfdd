#pragma once
// What two nodes say to each other about a session that moves: docs/wire/session-v1.md.

#include <cstdint>
#include <string>
#include <string_view>
#include <variant>

#include "base/result.hpp"
#include "cluster/contract/shared_rows.hpp"
#include "cluster/replication/client_rows.hpp"
#include "node/contract/peer_frames.hpp"

namespace meshmq::node::wire {

/// Numbers of one asking node; an answer carries the asker's number.
using RequestId = std::uint64_t;

/// "The client is here now: give me its session" or, with clean start, "end its session".
struct TakeOver {
  static constexpr PeerFrame kind = PeerFrame::take_over;
  RequestId request = 0;
  cluster::RowStamp stamp;  ///< of the CONNECT; the newest wins
  bool clean_start = false;
  std::string client_id;
  /// A clean start ends only a session from before this time; 0: any.
  std::uint64_t void_before = 0;
};
enum class Outcome : std::uint8_t {
  none,        ///< there is no session (any more)
  superseded,  ///< a newer connection came in here
  moved,       ///< ask `node`
};
struct Answer {
  static constexpr PeerFrame kind = PeerFrame::answer;
  RequestId request = 0;
  Outcome outcome = Outcome::none;
  std::string node;
};
/// A piece of the session's image.
struct Image {
  static constexpr PeerFrame kind = PeerFrame::snapshot;
  RequestId request = 0;
  bool last = false;
  std::string bytes;
};
/// A message that reached the old home after the image was made.
struct Relay {
  static constexpr PeerFrame kind = PeerFrame::relay;
  RequestId request = 0;
  std::string bytes;
};
/// New home to old: everybody knows its routes.
struct Adopted {
  static constexpr PeerFrame kind = PeerFrame::adopted;
  RequestId request = 0;
};
/// Old home to new: nothing older will come but by bad luck; what came directly may go.
struct CaughtUp {
  static constexpr PeerFrame kind = PeerFrame::caught_up;
  RequestId request = 0;
};
/// Old home to new: nothing will come any more.
struct Over {
  static constexpr PeerFrame kind = PeerFrame::over;
  RequestId request = 0;
};
/// An operator somewhere ends this client.
struct Kick {
  static constexpr PeerFrame kind = PeerFrame::kick;
  std::string client_id;
};

/// New home to old: the image came too late, keep the session.
struct Refused {
  static constexpr PeerFrame kind = PeerFrame::refused;
  RequestId request = 0;
};

/// A node that ends asks another one to take over this session, whose client is away.
struct Offer {
  static constexpr PeerFrame kind = PeerFrame::offer;
  std::string client_id;
};

/// "Your row of this session has come when another node's was here, which says that it is newer." Sent before
/// the row is acknowledged.
struct Behind {
  static constexpr PeerFrame kind = PeerFrame::behind;
  cluster::ClientKey key = 0;
  cluster::RowStamp newer;
};

/// New home to old, behind CaughtUp: its disk has the session and all that was relayed.
struct Committed {
  static constexpr PeerFrame kind = PeerFrame::committed;
  RequestId request = 0;
};

/// A piece of one page of a long queue, which precedes the Image.
struct Backlog {
  static constexpr PeerFrame kind = PeerFrame::backlog;
  RequestId request = 0;
  bool last = false;  ///< of the page
  std::string bytes;
};
/// New owner to former: the page is committed.
struct BacklogStored {
  static constexpr PeerFrame kind = PeerFrame::backlog_stored;
  RequestId request = 0;
};

using Frame = std::variant<TakeOver, Answer, Image, Relay, Adopted, CaughtUp, Over, Kick, Refused, Offer,
                           Behind, Committed, Backlog, BacklogStored>;

std::string encode(const Frame& frame);
Result<Frame> decode(std::string_view bytes);

}  // namespace meshmq::node::wire
