#pragma once
// [cluster.partition_handling = pause_minority] Keeps messages in order if a move is interrupted.

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "node/sessions/moves/move_context.hpp"

namespace meshmq::node {

/// Before a node requests a session, it subscribes to the session's filters. The barriers of MoveGate then
/// ensure that each message is in the snapshot or comes here directly. Thread rule: one owner.
///
///     new owner                          owner
///     begin() -- Prepare --------------> DescribeSession: waits until the client's own messages have arrived
///     ExpectSession <-- Prepared ------- SessionDescribed
///     SessionExpected: all nodes know the routes
class MovePreparation {
 public:
  explicit MovePreparation(SessionMovesPorts& ports) : ports_(ports) {}

  /// `done` is not called if the node is lost.
  void begin(const std::string& node, const wire::TakeOver& request, std::function<void()> done);
  /// False: the frame is of another kind.
  bool frame(const std::string& node, std::string_view bytes);
  void handle(const SessionDescribed& m);
  void handle(const SessionExpected& m);
  void peer_down(const std::string& node);

 private:
  struct Pending {
    std::string node;
    wire::TakeOver request;
    std::function<void()> done;
  };

  void send(const std::string& node, PeerFrame kind, std::uint64_t request, std::string_view rest);

  SessionMovesPorts& ports_;
  std::map<wire::RequestId, Pending> pending_;
};

}  // namespace meshmq::node
