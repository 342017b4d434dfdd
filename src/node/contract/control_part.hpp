#pragma once
// The interface between Control and one feature of the control thread.

#include <cstdint>
#include <string>
#include <string_view>

#include "base/time.hpp"
#include "node/contract/peer_event.hpp"

namespace meshmq::node {

/// The part of the control thread that receives a frame.
enum class FrameOwner : std::uint8_t {
  nobody,
  sessions,
  calls,
  wills,
  loads,
  departures,
  flush_barriers,
  quarantine,
  replicas,
  recovery,
  stopped_members,
  group_drain,
  store_limit,
  sinks,
  profiles
};

/// Control calls all parts in the order of ControlParts. In addition, a part has `handle(message, now)` for
/// each worker message that concerns it.
///
/// An iteration of the event loop ends in three phases. The guarantees of SUBACK, CONNACK and PUBACK rest on
/// this order:
///
///     write_rows()      parts write the rows that this iteration replicates
///     Control           sends these rows; applies and acknowledges the rows of other nodes
///     answer_waiting()  parts answer the requests whose rows all nodes, or the disk, now have
class ControlPart {
 public:
  ControlPart() = default;
  ControlPart(const ControlPart&) = delete;
  ControlPart& operator=(const ControlPart&) = delete;
  virtual ~ControlPart() = default;

  /// Selects the frames that frame() receives.
  virtual FrameOwner frames() const { return FrameOwner::nobody; }
  virtual void frame(const std::string& /*node*/, std::string_view /*bytes*/, Now) {}
  /// Receives every event except PeerMessage.
  virtual void peer(const PeerEvent&, Now) {}
  /// Called at least every 100 ms.
  virtual void tick(Now) {}
  virtual void write_rows(Now) {}
  /// True: the part has more to answer in the next iteration.
  [[nodiscard]] virtual bool answer_waiting(Now) { return false; }
};

}  // namespace meshmq::node
